import { addressText, asError, entryOf } from '@gregor/base'
import { sentence } from '@gregor/base/format'
import { BucketError, type Culprit } from '@gregor/s3'
import { openS3Bucket, type S3Options } from '@gregor/s3/client'
import type { ConnectorContext } from '../../../kit/index.ts'
import { SettingError } from '../../../transports/index.ts'
import type { Target } from '../ports.ts'
import { ACCESS_KEY, ENCRYPTION, EXTERNAL_ID, KMS_KEY, ROLE, SECRET_KEY, SESSION_NAME } from '../s3-access-keys.ts'
import { endpointOf, prefixOf } from '../s3-keys.ts'

const TIMEOUT_MS = 30_000
const READ_BYTES = 4 * 1024 * 1024
const PATH_STYLE = 's3.path.style.access.enabled'

type Remedy = readonly [key: string, advice?: string]

/** The config key that chooses the credentials, and their name in messages. */
type Grantee = readonly [key: string, name: string]

/** The key to which a problem belongs, and the advice that follows the problem's description. */
const remedies: Partial<Record<Culprit, (error: BucketError, grantee: Grantee) => Remedy>> = {
  bucket: () => ['s3.bucket.name', 'Create it, or correct s3.bucket.name'],
  endpoint: () => ['store.url', `Check store.url, s3.region and ${PATH_STYLE}`],
  region: ({ region }) => ['s3.region', `Set s3.region=${region}, and set store.url to the URL of that region`],
  pathStyle: () => ['store.url', `Check store.url and ${PATH_STYLE}`],
  timeoutMs: () => ['store.url', 'Check its health and the network'],
  credentials: (_, [key, name]) => [key, `Check ${name === ACCESS_KEY ? `${name} and its secret` : name}`],
  credentialSource: (_, [key]) => [key],
  permissions: (_, [key, name]) => [key, `Grant s3:PutObject, s3:GetObject and s3:ListBucket to ${name}`],
  encryptionKey: (_, [key, name]) => [
    key,
    `Grant kms:GenerateDataKey and kms:Decrypt on the key (${KMS_KEY}, or the bucket's) to ${name}, and check that the key is enabled`
  ],
  quota: () => ['s3.bucket.name', 'Raise its quota']
}

function explainFor(grantee: Grantee, error: unknown): never {
  if (!(error instanceof BucketError)) throw asError(error)
  const [key, advice] = (error.culprit && remedies[error.culprit]?.(error, grantee)) ?? ['store.url']
  throw new SettingError(key, sentence(advice === undefined ? error.message : `${error.message}. ${advice}`))
}

function accessOf({ config, guard }: ConnectorContext): Pick<S3Options, 'credentials' | 'role' | 'encryption'> {
  const [accessKeyId, arn, algorithm] = [ACCESS_KEY, ROLE, ENCRYPTION].map((key) => config.optional(key))
  const credentials = accessKeyId ? { accessKeyId, secretAccessKey: config.string(SECRET_KEY) } : guard.awsCredentials
  if (credentials === undefined)
    throw new SettingError(
      ACCESS_KEY,
      `Set ${ACCESS_KEY} and ${SECRET_KEY}. Connectors may use the broker's own credentials only if connect.s3.credentials is set on the brokers.`
    )
  const store = endpointOf(config)
  // A store other than AWS has its token service at its own address.
  const endpoint =
    ('source' in credentials ? credentials.environment['AWS_ENDPOINT_URL_STS'] : undefined) ??
    (/\.amazonaws\.com(?:\.cn)?$/.test(new URL(store).hostname) ? undefined : store)
  const session = { sessionName: config.string(SESSION_NAME), externalId: config.optional(EXTERNAL_ID), endpoint }
  return {
    credentials,
    role: arn ? { arn, ...session } : undefined,
    encryption: algorithm ? { algorithm, kmsKeyId: config.optional(KMS_KEY) } : undefined
  }
}

/** Fails if the bucket cannot be listed. */
export async function openS3Target(context: ConnectorContext): Promise<Target> {
  const { config, guard } = context
  const access = accessOf(context)
  const own = 'source' in access.credentials ? "the broker's credentials (connect.s3.credentials)" : ACCESS_KEY
  const explain = (error: unknown): never =>
    explainFor(access.role ? [ROLE, `the role ${access.role.arn}`] : [ACCESS_KEY, own], error)
  const addresses = new Map<string, Promise<string>>()
  const bucket = openS3Bucket({
    ...access,
    bucket: config.string('s3.bucket.name'),
    endpoint: endpointOf(config),
    region: config.optional('s3.region'),
    pathStyle: config.optional(PATH_STYLE) === undefined ? undefined : config.boolean(PATH_STYLE),
    timeoutMs: TIMEOUT_MS,
    resolve: (host, port) => entryOf(addresses, addressText({ host, port }), () => guard.address(host, port))
  })
  const prefix = prefixOf(config)
  // This only tests access. The sink writes no key with this prefix, so the response is small.
  await bucket.list(`${prefix}+`).catch((error: unknown) => {
    bucket.close()
    explain(error)
  })
  let isConditional = true

  async function put(key: string, file: Parameters<Target['create']>[1]): Promise<boolean> {
    const ifAbsent = isConditional
    try {
      await bucket.put(key, file, { ifAbsent })
      return true
    } catch (error) {
      const reason = error instanceof BucketError ? error.reason : undefined
      if (reason === 'exists') return false
      if (!(ifAbsent && reason === 'condition-refused')) return explain(error)
      // The store does not support conditional writes. A previous task that is still running may then overwrite the
      // file, but only with a file that covers the same offsets.
      isConditional = false
      return put(key, file)
    }
  }

  return {
    concurrency: 4,
    async sizeOf(path) {
      const { objects } = await bucket.list(prefix + path).catch(explain)
      return objects.find(({ key }) => key === prefix + path)?.sizeBytes
    },
    async *read(path, sizeBytes) {
      for (let position = 0; position < sizeBytes; position += READ_BYTES) {
        yield await bucket
          .get(prefix + path, { position, length: Math.min(READ_BYTES, sizeBytes - position) })
          .catch(explain)
      }
    },
    create: (path, file) => put(prefix + path, file),
    close: () => Promise.resolve(bucket.close())
  }
}
