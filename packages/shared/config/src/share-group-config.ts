import { type ConfigKey, type ConfigValues, defaultValues } from './config-key.ts'
import { parseConfigValue } from './config-value.ts'
import type { shareKeys } from './keys/broker/share-keys.ts'
import { limitedShareSettings, type ShareGroupConfig, shareGroupKeys } from './keys/share-group-keys.ts'

export type ShareSettings = ConfigValues<typeof shareKeys>

const keysByName: ReadonlyMap<string, ConfigKey> = new Map<string, ConfigKey>(Object.entries(shareGroupKeys))

/** Resolves a share group's configs. Overrides are clamped to the broker's limits. Defaults come from the broker. */
export function resolveShareGroupConfig(
  overrides: ReadonlyMap<string, string>,
  broker: ShareSettings
): ShareGroupConfig {
  const own: Record<string, unknown> = {}
  for (const [name, text] of overrides) {
    const key = keysByName.get(name)
    const parsed = key && parseConfigValue(key, text)
    if (parsed?.ok === true) own[name] = parsed.value
  }
  for (const name of limitedShareSettings) {
    const value = own[`share.${name}`]
    own[`share.${name}`] =
      typeof value === 'number'
        ? Math.min(Math.max(value, broker[`group.share.min.${name}`]), broker[`group.share.max.${name}`])
        : broker[`group.share.${name}`]
  }
  return { ...defaultValues(shareGroupKeys), ...own }
}

/**
 * Whether the locks on all of a group's records survive a leader change. This is the case if the delivery count limit
 * is 1, or if the lock duration exceeds Kafka's default maximum. Losing a lock would then redeliver a message that must
 * be processed at most once, or one that takes long to process.
 */
export const keepsEveryLock = (
  config: Pick<ShareGroupConfig, 'share.delivery.count.limit' | 'share.record.lock.duration.ms'>
): boolean => config['share.delivery.count.limit'] === 1 || config['share.record.lock.duration.ms'] > 60_000

/**
 * The decompressed size up to which a broker reads the batches of a queue, a mirror or an internal topic. It must not be below the size that the broker
 * accepts from producers.
 */
export const storedBatchBytesMax = (broker: { readonly 'gregor.memory.max.bytes': number }): number =>
  Math.max(64 << 20, Math.floor(broker['gregor.memory.max.bytes'] / 8))

/**
 * Returns the name of a group config that a broker with Kafka's limits would clamp. Earlier versions of Gregor enforce
 * those limits: they accept a broker-level limit only within Kafka's range, and use Kafka's default if the limit is not
 * set.
 */
export function configBeyondKafkaLimits(
  overrides: ReadonlyMap<string, string>,
  broker: ShareSettings
): string | undefined {
  const upperLimit = (configured: number, kafka: { readonly max: number; readonly defaultValue: number }): number =>
    configured <= kafka.max ? configured : kafka.defaultValue
  const attempts = Number(overrides.get('share.delivery.count.limit'))
  const attemptsMax = upperLimit(broker['group.share.max.delivery.count.limit'], { max: 25, defaultValue: 10 })
  if (attempts < 2 || attempts > attemptsMax) return 'share.delivery.count.limit'
  const lockMs = Number(overrides.get('share.record.lock.duration.ms'))
  const lockMsMax = upperLimit(broker['group.share.max.record.lock.duration.ms'], {
    max: 3_600_000,
    defaultValue: 60_000
  })
  return lockMs > lockMsMax ? 'share.record.lock.duration.ms' : undefined
}
