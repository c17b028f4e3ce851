import { asError } from '@gregor/base'
import { sentence } from '@gregor/base/format'
import { BucketError, type Culprit } from '@gregor/s3'
import { openS3Bucket } from '@gregor/s3/client'
import type { ConnectorContext } from '../../../kit/index.ts'
import { SettingError } from '../../../transports/index.ts'
import type { Target } from '../ports.ts'
import { endpointOf, prefixOf } from '../s3-keys.ts'

const TIMEOUT_MS = 30_000
const READ_BYTES = 4 * 1024 * 1024
const PATH_STYLE = 's3.path.style.access.enabled'
const ACCESS_KEY = 'aws.access.key.id'

/** The key to which a problem belongs, and the advice that follows the problem's description. */
const remedies: Partial<Record<Culprit, (error: BucketError) => readonly [key: string, advice?: string]>> = {
  bucket: () => ['s3.bucket.name', 'Create it, or correct s3.bucket.name'],
  endpoint: () => ['store.url', `Check store.url, s3.region and ${PATH_STYLE}`],
  region: ({ region }) => ['s3.region', `Set s3.region=${region}, and set store.url to the URL of that region`],
  pathStyle: () => ['store.url', `Check store.url and ${PATH_STYLE}`],
  timeoutMs: () => ['store.url', 'Check its health and the network'],
  credentials: () => [ACCESS_KEY, `Check ${ACCESS_KEY} and its secret`],
  credentialSource: () => [ACCESS_KEY],
  permissions: () => [ACCESS_KEY, `Grant s3:PutObject, s3:GetObject and s3:ListBucket to ${ACCESS_KEY}`],
  encryptionKey: () => [
    ACCESS_KEY,
    `Grant kms:GenerateDataKey and kms:Decrypt on the bucket's key to ${ACCESS_KEY}, and check that the key is enabled`
  ],
  quota: () => ['s3.bucket.name', 'Raise its quota']
}

function explain(error: unknown): never {
  if (!(error instanceof BucketError)) throw asError(error)
  const [key, advice] = (error.culprit && remedies[error.culprit]?.(error)) ?? ['store.url']
  throw new SettingError(key, sentence(advice === undefined ? error.message : `${error.message}. ${advice}`))
}

/** Fails if the bucket cannot be listed. */
export async function openS3Target({ config, guard }: ConnectorContext): Promise<Target> {
  let address: Promise<string> | undefined
  const bucket = openS3Bucket({
    bucket: config.string('s3.bucket.name'),
    endpoint: endpointOf(config),
    region: config.optional('s3.region'),
    pathStyle: config.optional(PATH_STYLE) === undefined ? undefined : config.boolean(PATH_STYLE),
    credentials: { accessKeyId: config.string(ACCESS_KEY), secretAccessKey: config.string('aws.secret.access.key') },
    timeoutMs: TIMEOUT_MS,
    // All requests go to the same host.
    resolve: (host, port) => (address ??= guard.address(host, port))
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
