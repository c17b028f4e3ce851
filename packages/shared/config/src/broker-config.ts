import { formatConfigValue, isDefaultConfig, parseConfigValue } from './config-value.ts'
import { defaultBrokerConfig, type BrokerConfigValues, type BrokerKeyName } from './keys/broker-keys.ts'
import { isTierPluginKey } from './keys/broker/ignored-keys.ts'
import { brokerKey, nearestBrokerKey } from './listener-keys.ts'

/** A node's static config: the entries in its file, and the typed value of every key. */
export interface BrokerConfig {
  readonly values: BrokerConfigValues
  /** The raw text of each key that the file sets. */
  readonly explicit: ReadonlyMap<string, string>
}

export interface ConfigProblem {
  readonly key: string
  readonly value: string
  /** A description such as "a whole number from 1 to 10". */
  readonly allowed: string
}

/** An unknown config key, together with the most similar known key. */
export interface UnknownKey {
  readonly key: string
  readonly nearest: string | undefined
}

export interface ParsedBrokerConfig {
  /** Invalid values are replaced with their defaults here. The node must not start unless `problems` is empty. */
  readonly config: BrokerConfig
  readonly problems: readonly ConfigProblem[]
  readonly unknown: readonly UnknownKey[]
}

/** Parses and validates `server.properties`. The server checks for required keys and most conflicts between keys. */
export function parseBrokerConfig(entries: ReadonlyMap<string, string>): ParsedBrokerConfig {
  const values: Record<string, unknown> = { ...defaultBrokerConfig }
  const problems: ConfigProblem[] = []
  const unknown: UnknownKey[] = []
  for (const [name, text] of entries) {
    const key = brokerKey(name)
    if (key === undefined) {
      if (!isTierPluginKey(name)) unknown.push({ key: name, nearest: nearestBrokerKey(name) })
      continue
    }
    const parsed = key.whileRunning === true && !isDefaultConfig(key, text) ? notInFile : parseConfigValue(key, text)
    if (parsed.ok) values[name] = parsed.value
    else problems.push({ key: name, value: text, allowed: parsed.allowed })
  }
  const typed = values as unknown as BrokerConfigValues
  if (problems.length === 0) problems.push(...defaultsBeyondLimits(typed))
  return { config: { values: typed, explicit: withBothIds(entries) }, problems, unknown }
}

/**
 * Kafka does not start if a group default is outside its limits. Gregor checks only these two defaults, because earlier
 * releases accept any value for the others.
 */
function* defaultsBeyondLimits(values: BrokerConfigValues): Generator<ConfigProblem> {
  const problem = (key: BrokerKeyName, bound: string, limit: BrokerKeyName): ConfigProblem => ({
    key,
    value: formatConfigValue(values[key]),
    allowed: `${bound} ${limit} (${formatConfigValue(values[limit])})`
  })
  if (values['group.streams.num.warmup.replicas'] > values['group.streams.max.warmup.replicas'])
    yield problem('group.streams.num.warmup.replicas', 'at most', 'group.streams.max.warmup.replicas')
  if (values['group.streams.task.offset.interval.ms'] < values['group.streams.min.task.offset.interval.ms'])
    yield problem('group.streams.task.offset.interval.ms', 'at least', 'group.streams.min.task.offset.interval.ms')
}

/** The error for keys that can only be set on a running cluster. */
const notInFile = {
  ok: false,
  allowed: 'no value in a config file, because it can only be set while the cluster is running'
} as const

/** broker.id and node.id are two names for the same number. As in Kafka, both are reported if either is set. */
function withBothIds(entries: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const id = entries.get('node.id') ?? entries.get('broker.id')
  return id === undefined ? entries : new Map([['node.id', id], ['broker.id', id], ...entries])
}
