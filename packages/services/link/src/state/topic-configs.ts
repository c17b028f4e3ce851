import { allTopicKeys, checkTopicConfigs, ConfigSource, resolveTopicEntry } from '@gregor/config'
import { isCopiedConfig, type Link } from '@gregor/metadata'

export interface SourceConfig {
  readonly name: string
  readonly value: string | null
  readonly configSource: number
}

/** These configs decide which records a topic accepts and keeps, so they are copied even if a broker default sets them. */
const inheritedConfig =
  /^(cleanup\.policy|retention\.|delete\.retention\.ms|m(in|ax)\.compaction\.lag\.ms|max\.message\.bytes|message\.timestamp\.|compression\.type)/
/** Kafka 4.0 removed these configs, together with the record formats that they applied to (KIP-724). */
const obsoleteConfigs = new Set(['message.format.version', 'message.downconversion.enable'])
/** KIP-937 replaced this config with one limit for each direction. */
const timestampDifference = 'message.timestamp.difference.max.ms'
const timestampLimits = ['message.timestamp.before.max.ms', 'message.timestamp.after.max.ms']

export interface MirrorConfigs {
  readonly configs: Record<string, string>
  /** For each config that Gregor does not accept, the reason. */
  readonly rejections: readonly string[]
}

/**
 * Returns a function that converts the source's description of a topic to the overrides of its mirror. A value that the
 * source inherits from its brokers becomes an override if this cluster's default is different.
 */
export function configConverter(
  link: Pick<Link, 'keepsRecords' | 'schemas'>,
  brokerSettings: ReadonlyMap<string, string>
): (described: readonly SourceConfig[]) => MirrorConfigs {
  const none = new Map<string, string>()
  const sources = { dynamic: none, dynamicDefault: none, static: brokerSettings }
  const defaults = new Map(
    Array.from(allTopicKeys, ([name, key]) => [name, resolveTopicEntry(key, none, sources).value])
  )
  return (described) => {
    const configs: Record<string, string> = {}
    const rejections: string[] = []
    for (const { name, value, configSource } of withTimestampLimits(described)) {
      const isOverride = configSource === ConfigSource.topic
      if (value === null || obsoleteConfigs.has(name) || !isCopiedConfig(name, link)) continue
      if (!isOverride && (value === defaults.get(name) || !defaults.has(name) || !inheritedConfig.test(name))) continue
      const checked = checkTopicConfigs(new Map([[name, value]]))
      const normalized = checked.ok ? checked.value.values.get(name) : undefined
      if (!checked.ok) rejections.push(checked.error.message)
      else if (normalized !== undefined && (isOverride || normalized !== defaults.get(name))) configs[name] = normalized
    }
    return { configs, rejections }
  }
}

/**
 * Kafka 3.6 to 3.9 have both the old timestamp difference config and the two newer limits. If a limit is left at its
 * default, the old config applies instead.
 */
function withTimestampLimits(described: readonly SourceConfig[]): readonly SourceConfig[] {
  const old = described.find(({ name }) => name === timestampDifference)
  if (old === undefined) return described
  const limits = timestampLimits.map(
    (name) =>
      described.find((config) => config.name === name && config.configSource !== ConfigSource.default) ?? {
        ...old,
        name
      }
  )
  return [...described.filter(({ name }) => name !== old.name && !timestampLimits.includes(name)), ...limits]
}
