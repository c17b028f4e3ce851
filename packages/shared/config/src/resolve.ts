import type { ConfigKey } from './config-key.ts'
import { defaultConfigText, normalizeConfigText, parseConfigValue } from './config-value.ts'
import { allBrokerKeys } from './keys/broker-keys.ts'
import { brokerKey, inheritedNames, parseScopedName } from './listener-keys.ts'
import { ConfigSource, type BrokerConfigSources } from './sources.ts'
import { convertSynonym, synonymsOf } from './synonyms.ts'
import { defaultTopicConfig, topicKeys, type TopicConfigValues } from './keys/topic-keys.ts'

const topicKeyList: readonly ConfigKey[] = Object.values(topicKeys)

/** Where a broker's keys are set, what counts first. */
const brokerPlaces = [
  { place: 'dynamic', source: ConfigSource.dynamicBroker },
  { place: 'dynamicDefault', source: ConfigSource.dynamicDefaultBroker },
  { place: 'static', source: ConfigSource.staticBroker }
] as const satisfies readonly { readonly place: keyof BrokerConfigSources; readonly source: ConfigSource }[]

/** One place that sets a key, under its name there. */
export interface ConfigSynonym {
  readonly name: string
  readonly value: string
  readonly source: ConfigSource
}

/** The value in force of a key, and the places that set it, the one in force first. */
export interface ConfigEntry {
  readonly key: ConfigKey
  readonly name: string
  /** Undefined = has no value (Kafka's null). */
  readonly value: string | undefined
  readonly source: ConfigSource
  /** Not complete: see `brokerSynonyms`. */
  readonly synonyms: readonly ConfigSynonym[]
}

/** A topic's value of one key: its own, else the broker's under any of its synonyms, else the default. */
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
 * A broker's value of one key: its own dynamic one, the cluster-wide dynamic one, its file's, the default. A key of one listener has
 * the broker's value when it is not set.
 */
export function resolveBrokerEntry(name: string, sources: BrokerConfigSources): ConfigEntry | undefined {
  const key = brokerKey(name)
  if (key === undefined) return undefined
  const synonyms = brokerSynonyms(name, sources)
  return entry(key, synonyms)
}

/** The keys that are set for single listeners, by their full names. */
export function listenerKeysIn(sources: BrokerConfigSources): readonly string[] {
  const names = brokerPlaces.flatMap(({ place }) => [...sources[place].keys()])
  return [...new Set(names)].filter((name) => parseScopedName(name) !== undefined)
}

/** A group's value of one key: its own, else the broker's, else the default. */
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

/** A metrics subscription's value of one key: its own, else the default. */
export function resolveClientMetricsEntry(key: ConfigKey, overrides: ReadonlyMap<string, string>): ConfigEntry {
  const synonyms = ownSetting(key, overrides, ConfigSource.clientMetrics)
  return entry(key, synonyms)
}

/** All values of a topic, typed. For each topic once per change of its config, not per request. */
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

/** What the broker says of a topic key, in the key's unit: by the first synonym that is set anywhere. */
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

/** What the topic, group or subscription itself says. */
function ownSetting(key: ConfigKey, overrides: ReadonlyMap<string, string>, source: ConfigSource): ConfigSynonym[] {
  const text = overrides.get(key.name)
  return text === undefined ? [] : [{ name: key.name, value: shown(key, text), source }]
}

/**
 * The places that set a broker key, by any of its synonyms, from the first on that has its own name. So a
 * `log.retention.hours` shows behind a `log.retention.ms`, and does not show alone: that is how Kafka tells it.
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

/** Values of older versions, and those of config files, are stored as they were typed. */
const shown = (key: ConfigKey, text: string): string => normalizeConfigText(key, text) ?? text
