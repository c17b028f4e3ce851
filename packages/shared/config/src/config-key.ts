export type ConfigType = 'boolean' | 'short' | 'int' | 'long' | 'double' | 'string' | 'list' | 'class' | 'password'

/**
 * The definition of a config key. Parsing, validation, DescribeConfigs and `docs/reference/config-*.md` all use it.
 * Names, defaults and units match Kafka's. If a key does not exist in Kafka, its documentation says so.
 */
export interface ConfigKey<Value = unknown> {
  readonly name: string
  readonly type: ConfigType
  readonly defaultValue: Value
  /** One to three sentences. Include the unit, unless the key's name ends with it. */
  readonly doc: string
  /** The inclusive bounds of a number. */
  readonly min?: number
  readonly max?: number
  /** An additional value that is allowed despite being outside the bounds, such as -1 for "use the default". */
  readonly also?: number
  /** The allowed values of a string, or of each member of a list. */
  readonly allowed?: readonly string[]
  /** The pattern that a string or list must match, along with a description of that pattern. */
  readonly form?: { readonly pattern: RegExp; readonly words: string }
  /** Can be changed without a restart. */
  readonly dynamic?: boolean
  /**
   * The key can be changed for a single listener on a single broker without a restart. This is done by adding the
   * `listener.name.NAME.` prefix to the key (KIP-226).
   */
  readonly dynamicForListener?: boolean
  /** Marks a config that triggers a temporary action. It can only be set dynamically, and only for a single broker. */
  readonly whileRunning?: boolean
  /** Marks a Kafka key that is accepted but has no effect. Its documentation says why. Setting it logs a warning. */
  readonly ignored?: boolean
  /** Names the missing Kafka feature and suggests an alternative. If this is set, the key accepts only its default. */
  readonly unsupported?: string
  /** True for keys that exist only in Gregor. */
  readonly own?: boolean
  /**
   * Whether the key can also be set per listener, as in `listener.name.external.ssl.client.auth` (KIP-103). With
   * 'mechanism', it can also be set per SASL mechanism of a listener, as in
   * `listener.name.external.plain.sasl.jaas.config` (KIP-86).
   */
  readonly scope?: 'listener' | 'mechanism'
  /** For a topic config: the broker config that sets its default (Kafka's synonym). */
  readonly brokerDefault?: string
}

/** A config key definition without its name. The name is the key's property name in the table. */
type Unnamed<Value> = Omit<ConfigKey<Value>, 'name'>
type Table = Readonly<Record<string, Unnamed<unknown>>>

export function configKeys<Rows extends Table>(
  rows: Rows
): { readonly [Name in keyof Rows]: Rows[Name] extends Unnamed<infer Value> ? ConfigKey<Value> : never }
export function configKeys(rows: Table): Readonly<Record<string, ConfigKey>> {
  return Object.fromEntries(Object.entries(rows).map(([name, key]) => [name, { name, ...key }]))
}

export type ConfigValues<Keys extends Readonly<Record<string, ConfigKey>>> = {
  readonly [Name in keyof Keys]: Keys[Name] extends ConfigKey<infer Value> ? Value : never
}

export function defaultValues<Keys extends Readonly<Record<string, ConfigKey>>>(keys: Keys): ConfigValues<Keys> {
  return Object.fromEntries(Object.values(keys).map((key) => [key.name, key.defaultValue])) as ConfigValues<Keys>
}

/** Kafka's Integer.MAX_VALUE, which means "no limit". */
export const INT_MAX = 2 ** 31 - 1

/** Kafka's Long.MAX_VALUE, which means "no limit", rounded to the nearest double. */
export const LONG_MAX = 2 ** 63

type Spec<Value> = Omit<Unnamed<Value>, 'type' | 'defaultValue'> & { readonly defaultValue: Value }
export const booleanKey = (spec: Spec<boolean>): Unnamed<boolean> => ({ type: 'boolean', ...spec })
export const shortKey = (spec: Spec<number>): Unnamed<number> => ({ type: 'short', ...spec })
export const intKey = (spec: Spec<number>): Unnamed<number> => ({ type: 'int', ...spec })
export const longKey = (spec: Spec<number>): Unnamed<number> => ({ type: 'long', ...spec })
export const doubleKey = (spec: Spec<number>): Unnamed<number> => ({ type: 'double', ...spec })
export const stringKey = (spec: Spec<string>): Unnamed<string> => ({ type: 'string', ...spec })
export const passwordKey = (spec: Spec<string>): Unnamed<string> => ({ type: 'password', ...spec })
export const listKey = (spec: Spec<readonly string[]>): Unnamed<readonly string[]> => ({ type: 'list', ...spec })

/** Defines a key that has no value unless it is set (Kafka's null default). */
export function optional<Value>(key: Unnamed<Value>): Unnamed<Value | undefined> {
  return { ...key, defaultValue: undefined }
}
