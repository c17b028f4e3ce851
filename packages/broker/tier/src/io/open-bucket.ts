import { asError } from '@gregor/base'
import type { BrokerConfigValues } from '@gregor/config'
import { BucketError, type Culprit } from '@gregor/s3'
import { type CredentialSource, openS3Bucket, type S3Bucket } from '@gregor/s3/client'

const GRANTEE = "the brokers' credentials"

/** The error's message, with advice that names the broker's config keys. */
const explanations: Record<Culprit, (error: BucketError, settings: BrokerConfigValues) => string> = {
  bucket: ({ message }) => `${message}. Create it, or correct gregor.tier.bucket`,
  endpoint: ({ message }) => `${message}. Check gregor.tier.endpoint, gregor.tier.region and gregor.tier.path.style`,
  region: ({ message, region }) =>
    `${message}. Set gregor.tier.region=${region}, and set gregor.tier.endpoint to the URL of that region`,
  pathStyle: ({ message }) => `${message}: check gregor.tier.endpoint and gregor.tier.path.style`,
  timeoutMs: ({ message }) => `${message}. Check its health and the network, or raise gregor.tier.timeout.ms`,
  credentials: ({ message }) =>
    `${message}. Check gregor.tier.access.key.id and its secret, or the role selected by gregor.tier.credentials`,
  credentialSource: ({ cause }, settings) =>
    `there are no credentials for the bucket (gregor.tier.credentials=${settings['gregor.tier.credentials']}): ${asError(explained(cause, settings)).message}`,
  environment: () =>
    'set gregor.tier.access.key.id and gregor.tier.secret.access.key, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment. ' +
    'To use an AWS role, set gregor.tier.credentials to web-identity, container or instance',
  permissions: ({ message }) =>
    `${message}. Grant s3:PutObject, s3:GetObject, s3:DeleteObject and s3:ListBucket to ${GRANTEE}`,
  encryptionKey: ({ message }) =>
    `${message}. Grant kms:GenerateDataKey and kms:Decrypt on the bucket's key to ${GRANTEE}, and check that the key is enabled`,
  quota: ({ message }) => `${message}. Raise its quota, or shorten the retention of tiered topics`
}

function explained(error: unknown, settings: BrokerConfigValues): unknown {
  if (!(error instanceof BucketError) || error.culprit === undefined) return error
  return new BucketError(error.reason, explanations[error.culprit](error, settings))
}

/** Opens the bucket of tiered storage. Assumes that the settings were validated as part of the node's config. */
export function openTierBucket(settings: BrokerConfigValues, environment: CredentialSource['environment']): S3Bucket {
  const accessKeyId = settings['gregor.tier.access.key.id']
  const source = settings['gregor.tier.credentials'] as CredentialSource['source']
  const bucket = openS3Bucket({
    bucket: settings['gregor.tier.bucket']!,
    endpoint: settings['gregor.tier.endpoint']!,
    region: settings['gregor.tier.region'],
    pathStyle: settings['gregor.tier.path.style'],
    timeoutMs: settings['gregor.tier.timeout.ms'],
    credentials:
      source === 'keys' && accessKeyId !== undefined
        ? { accessKeyId, secretAccessKey: settings['gregor.tier.secret.access.key']! }
        : { source, environment }
  })
  const explain = (error: unknown): never => {
    throw explained(error, settings)
  }
  return {
    put: (key, body, options) => bucket.put(key, body, options).catch(explain),
    get: (key, range) => bucket.get(key, range).catch(explain),
    list: (prefix, after) => bucket.list(prefix, after).catch(explain),
    delete: (key) => bucket.delete(key).catch(explain),
    get stall() {
      return bucket.stall
    },
    close: () => bucket.close()
  }
}
