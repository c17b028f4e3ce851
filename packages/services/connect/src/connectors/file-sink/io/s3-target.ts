import { asError } from '@gregor/base'
import { BucketError, type BucketFault, ConditionRefusedError } from '@gregor/tier/bucket'
import { openS3Bucket } from '@gregor/tier/io/s3-bucket'
import type { ConnectorContext } from '../../../kit/index.ts'
import { SettingError } from '../../../transports/index.ts'
import type { Target } from '../ports.ts'
import { endpointOf, prefixOf } from '../s3-keys.ts'

const TIMEOUT_MS = 30_000
const READ_BYTES = 4 * 1024 * 1024

/** The bucket client's error messages refer to tiered storage. These replacements adapt them to the connector. */
const rewordings: readonly (readonly [string, string])[] = [
  [', or raise gregor.tier.timeout.ms', ''],
  [', or shorten the retention of tiered topics', ''],
  [', or the role selected by gregor.tier.credentials', ''],
  [' (gregor.tier.credentials=keys)', ''],
  [', s3:DeleteObject', ''],
  ["the brokers' credentials", 'aws.access.key.id'],
  ['gregor.tier.bucket', 's3.bucket.name'],
  ['gregor.tier.endpoint', 'store.url'],
  ['gregor.tier.region', 's3.region'],
  ['gregor.tier.path.style', 's3.path.style.access.enabled'],
  ['gregor.tier.access.key.id', 'aws.access.key.id']
]

const keysOfFaults: Partial<Record<BucketFault, string>> = {
  forbidden: 'aws.access.key.id',
  'no-bucket': 's3.bucket.name'
}

function reworded(error: unknown): never {
  if (!(error instanceof BucketError)) throw asError(error)
  const message = rewordings.reduce((text, [from, to]) => text.replaceAll(from, to), error.message)
  throw new SettingError(keysOfFaults[error.fault] ?? 'store.url', `${message.replace(/^the /, 'The ')}.`)
}

/** Fails if the bucket cannot be listed. */
export async function openS3Target({ config, guard }: ConnectorContext): Promise<Target> {
  const region = config.optional('s3.region')
  const pathStyle = 's3.path.style.access.enabled'

  let address: Promise<string> | undefined
  const bucket = openS3Bucket(
    {
      'gregor.tier.bucket': config.string('s3.bucket.name'),
      'gregor.tier.endpoint': endpointOf(config),
      'gregor.tier.region': region,
      'gregor.tier.path.style': config.optional(pathStyle) === undefined ? undefined : config.boolean(pathStyle),
      // With these keys and an empty environment, the client has no other source of credentials.
      'gregor.tier.credentials': 'keys',
      'gregor.tier.access.key.id': config.string('aws.access.key.id'),
      'gregor.tier.secret.access.key': config.string('aws.secret.access.key'),
      'gregor.tier.timeout.ms': TIMEOUT_MS
    },
    // All requests go to the same host.
    { environment: {}, resolve: (host, port) => (address ??= guard.address(host, port)) }
  )
  const prefix = prefixOf(config)
  // This only tests access. The sink writes no key with this prefix, so the response is small.
  await bucket.list(`${prefix}+`).catch((error: unknown) => {
    bucket.close()
    reworded(error)
  })
  let isConditional = true

  async function put(key: string, file: Parameters<Target['create']>[1]): Promise<boolean> {
    const ifAbsent = isConditional
    try {
      await bucket.put(key, file, { ifAbsent })
      return true
    } catch (error) {
      if (error instanceof BucketError && error.fault === 'exists') return false
      if (!(ifAbsent && error instanceof ConditionRefusedError)) return reworded(error)
      // The store does not support conditional writes. A previous task that is still running may then overwrite the
      // file, but only with a file that covers the same offsets.
      isConditional = false
      return put(key, file)
    }
  }

  return {
    concurrency: 4,
    async sizeOf(path) {
      const { objects } = await bucket.list(prefix + path).catch(reworded)
      return objects.find(({ key }) => key === prefix + path)?.sizeBytes
    },
    async *read(path, sizeBytes) {
      for (let position = 0; position < sizeBytes; position += READ_BYTES) {
        yield await bucket
          .get(prefix + path, { position, length: Math.min(READ_BYTES, sizeBytes - position) })
          .catch(reworded)
      }
    },
    create: (path, file) => put(prefix + path, file),
    close: () => Promise.resolve(bucket.close())
  }
}
