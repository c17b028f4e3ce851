import type { ConfigKey } from './config-key.ts'
import { defaultConfigText, normalizeConfigText, parseConfigValue } from './config-value.ts'
import { allBrokerKeys } from './keys/broker-keys.ts'
import { brokerKey, inheritedNames, parseScopedName } from './listener-keys.ts'
import { ConfigSource, type BrokerConfigSources } from './sources.ts'
import { convertSynonym, synonymsOf } from './synonyms.ts'
import { defaultTopicConfig, topicKeys, type TopicConfigValues } from './keys/topic-keys.ts'

const topicKeyList: readonly ConfigKey[] = Object.values(topicKeys)

/** The sources of a broker's config values, in order of precedence. */
const brokerPlaces = [
  { place: 'dynamic', source: ConfigSource.dynamicBroker },
  { place: 'dynamicDefault', source: ConfigSource.dynamicDefaultBroker },
  { place: 'static', source: ConfigSource.staticBroker }
] as const satisfies readonly { readonly place: keyof BrokerConfigSources; readonly source: ConfigSource }[]

/** A config source that sets a key, together with the name that the key has in that source. */
export interface ConfigSynonym {
  readonly name: string
  readonly value: string
  readonly source: ConfigSource
}

/** A key's effective value, and the sources that set the key. The sources are in order of precedence. */
export interface ConfigEntry {
  readonly key: ConfigKey
  readonly name: string
  /** Undefined if the key has no value (Kafka's null). */
  readonly value: string | undefined
  readonly source: ConfigSource
  /** This list may omit the source of the effective value. See `brokerSynonyms`. */
  readonly synonyms: readonly ConfigSynonym[]
}

/** Resolves a topic key. The topic's override wins, then the broker's value (any synonym), then the default. */
export function resolveTopicEntry(
  key: ConfigKey,
  overrides: ReadonlyMap<string, string>,
  sources: BrokerConfigSources
): ConfigEntry {
  const inherited = key.brokerDefault === undefined ? [] : brokerSynonyms(key.brokerDefault, sources)
  const synonyms = [...ownSetting(key, overrides, ConfigSource.topic), ...inherited]
  const given = synonyms[0] ?? brokerSetting(key, sources)
  return {
    ...entry(key, synonyms),
    value: given?.value ?? defaultConfigText(key),
    source: given?.source ?? ConfigSource.default
  }
}

/**
 * Resolves a broker config. The order of precedence is the per-broker dynamic value, the cluster-wide dynamic value,
 * the file and the default. If a listener config is not set, the broker-wide value is used.
 */
export function resolveBrokerEntry(name: string, sources: BrokerConfigSources): ConfigEntry | undefined {
  const key = brokerKey(name)
  if (key === undefined) return undefined
  return entry(key, brokerSynonyms(name, sources))
}

/** Returns the full names of the keys that are set for individual listeners. */
export function listenerKeysIn(sources: BrokerConfigSources): readonly string[] {
  const names = brokerPlaces.flatMap(({ place }) => [...sources[place].keys()])
  return [...new Set(names)].filter((name) => parseScopedName(name) !== undefined)
}

/** Resolves a group config. The order of precedence is the group's override, the broker's value and the default. */
export function resolveGroupEntry(
  key: ConfigKey,
  overrides: ReadonlyMap<string, string>,
  sources: BrokerConfigSources
): ConfigEntry {
  const inherited =
    key.brokerDefault === undefined ? defaultSynonym(key.name, key) : brokerSynonyms(key.brokerDefault, sources)
  const synonyms = [...ownSetting(key, overrides, ConfigSource.group), ...inherited]
  return entry(key, synonyms)
}

/** Returns a metrics subscription's override for a key, or else the key's default. */
export function resolveClientMetricsEntry(key: ConfigKey, overrides: ReadonlyMap<string, string>): ConfigEntry {
  return entry(key, ownSetting(key, overrides, ConfigSource.clientMetrics))
}

/** Resolves all typed values of a topic. Call it once per config change, not per request. */
export function resolveTopicConfig(
  overrides: ReadonlyMap<string, string>,
  sources: BrokerConfigSources
): TopicConfigValues {
  const values: Record<string, unknown> = { ...defaultTopicConfig }
  for (const key of topicKeyList) {
    const text = overrides.get(key.name) ?? brokerSetting(key, sources)?.value
    const parsed = text === undefined ? undefined : parseConfigValue(key, text)
    if (parsed?.ok) values[key.name] = parsed.value
  }
  return values as unknown as TopicConfigValues
}

function entry(key: ConfigKey, synonyms: readonly ConfigSynonym[]): ConfigEntry {
  const { value, source } = synonyms[0] ?? { value: defaultConfigText(key), source: ConfigSource.default }
  return { key, name: key.name, value, source, synonyms }
}

/** Returns the broker-level value of a topic config, in the topic config's unit. Uses the first synonym that is set. */
function brokerSetting(
  key: ConfigKey,
  sources: BrokerConfigSources
): Pick<ConfigSynonym, 'value' | 'source'> | undefined {
  if (key.brokerDefault === undefined) return undefined
  for (const synonym of synonymsOf(key.brokerDefault)) {
    for (const { place, source } of brokerPlaces) {
      const text = sources[place].get(synonym.name)
      if (text !== undefined) return { value: shown(key, convertSynonym(synonym, text)), source }
    }
  }
  return undefined
}

/** Returns the override that is set on the topic, group or subscription itself. */
function ownSetting(key: ConfigKey, overrides: ReadonlyMap<string, string>, source: ConfigSource): ConfigSynonym[] {
  const text = overrides.get(key.name)
  return text === undefined ? [] : [{ name: key.name, value: shown(key, text), source }]
}

/**
 * Returns the sources that set a broker key under any of its synonyms. The list starts with the first source that uses
 * the key's own name. For example, the synonyms of `log.retention.ms` include `log.retention.hours` only if
 * `log.retention.ms` is also set. This matches Kafka.
 */
function brokerSynonyms(name: string, sources: BrokerConfigSources): ConfigSynonym[] {
  const names = inheritedNames(name).flatMap((inherited) => synonymsOf(inherited))
  const keys = names.flatMap((synonym) => brokerKey(synonym.name) ?? [])
  const set = brokerPlaces.flatMap(({ place, source }) =>
    keys.flatMap((key) => {
      const text = sources[place].get(key.name)
      return text === undefined ? [] : [{ name: key.name, value: shown(key, text), source }]
    })
  )
  const own = keys.filter((key) => allBrokerKeys.has(key.name))
  const all = [...set, ...own.flatMap((key) => defaultSynonym(key.name, key))]
  const first = all.findIndex((synonym) => synonym.name === name)
  return first === -1 ? [] : all.slice(first)
}

function defaultSynonym(name: string, key: ConfigKey): ConfigSynonym[] {
  const value = defaultConfigText(key)
  return value === undefined ? [] : [{ name, value, source: ConfigSource.default }]
}

/** Normalizes a value for display, because config files and older versions store values without normalization. */
const shown = (key: ConfigKey, text: string): string => normalizeConfigText(key, text) ?? text
