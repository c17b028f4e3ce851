import { isDefaultConfig, parseConfigValue } from './config-value.ts'
import { defaultBrokerConfig, type BrokerConfigValues } from './keys/broker-keys.ts'
import { brokerKey, nearestBrokerKey } from './listener-keys.ts'

/** A node's static config: what its file sets, and the typed value of every key. */
export interface BrokerConfig {
  readonly values: BrokerConfigValues
  /** Texts as the file has them, of the keys that it sets. */
  readonly explicit: ReadonlyMap<string, string>
}

/** A value that a key cannot have. */
export interface ConfigProblem {
  readonly key: string
  readonly value: string
  /** In words: "a whole number from 1 to 10". */
  readonly allowed: string
}

/** A key that nobody knows, with the known one that it most resembles. */
export interface UnknownKey {
  readonly key: string
  readonly nearest: string | undefined
}

export interface ParsedBrokerConfig {
  /** Bad values are left at their defaults: do not start with `problems`. */
  readonly config: BrokerConfig
  readonly problems: readonly ConfigProblem[]
  readonly unknown: readonly UnknownKey[]
}

/** Types and checks the entries of a `server.properties`. Required keys and relations between keys are the server's to check. */
export function parseBrokerConfig(entries: ReadonlyMap<string, string>): ParsedBrokerConfig {
  const values: Record<string, unknown> = { ...defaultBrokerConfig }
  const problems: ConfigProblem[] = []
  const unknown: UnknownKey[] = []
  for (const [name, text] of entries) {
    const key = brokerKey(name)
    if (key === undefined) {
      unknown.push({ key: name, nearest: nearestBrokerKey(name) })
      continue
    }
    const parsed = key.whileRunning === true && !isDefaultConfig(key, text) ? notInFile : parseConfigValue(key, text)
    if (parsed.ok) values[name] = parsed.value
    else problems.push({ key: name, value: text, allowed: parsed.allowed })
  }
  const typed = values as unknown as BrokerConfigValues
  return { config: { values: typed, explicit: withBothIds(entries) }, problems, unknown }
}

/** Of keys that are wishes to a running cluster. */
const notInFile = {
  ok: false,
  allowed: 'no value in a config file, because it can only be set while the cluster is running'
} as const

/** broker.id and node.id are two names of one number: as in Kafka, both are told when one is set. */
function withBothIds(entries: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const id = entries.get('node.id') ?? entries.get('broker.id')
  return id === undefined ? entries : new Map([['node.id', id], ['broker.id', id], ...entries])
}
