import type { Config, ConfigKey, ConnectRecord, Plugin, Problem } from '../kit/index.ts'

/** Returns null to drop the record. The result keeps the record's other members, such as `origin`. */
export type Transform = (record: ConnectRecord) => ConnectRecord | null

/**
 * Describes a transform or a predicate. Key names omit the alias prefix in `keys`, in the config and in reported
 * problems.
 */
export interface Definition<Step> {
  readonly className: string
  readonly keys: readonly Omit<ConfigKey, 'group'>[]
  readonly check?: (config: Config, plugin: Plugin) => Problem[]
  /** The names of the fields that the transform hides or renames, by config key. */
  readonly namedFields?: (config: Config) => Readonly<Record<string, readonly string[]>>
  /** Whether the transform keeps values from leaving the connector. */
  readonly hidesValues?: (config: Config) => boolean
  /** Set if the result is not a form of the row, but something that the row describes. */
  readonly replacesRow?: true
  /** `keyFields` names the fields of which the connector's config makes one the whole key. */
  readonly open: (config: Config, keyFields?: readonly string[]) => Step
}

export const replaceNullKey = {
  name: 'replace.null.with.default',
  type: 'BOOLEAN',
  default: 'false',
  doc: 'Whether a null is replaced with the default value of the field.'
} as const

export const similarFieldsKey = {
  name: 'similar.fields',
  type: 'LIST',
  doc: 'Fields that may pass, although their names resemble that of a hidden field which the record lacks.'
} as const
