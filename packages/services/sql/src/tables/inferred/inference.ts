import type { Fractions, NumberProfile } from './numbers.ts'

export type Count =
  | 'boolean'
  | 'number'
  | 'string'
  | 'array'
  | 'object'
  /** Numbers that no numeric type holds. */
  | 'huge'
  /** The strings that are `nonFiniteNames`, the timestamps, and among those the ones that TIMESTAMP or TIMESTAMP_NS lacks. */
  | 'nonFinite'
  | 'time'
  | 'nanos'
  | 'distant'
  /** Only for whole values: all of them, and those that are not JSON. */
  | 'record'
  | 'invalid'

export type Kind = 'boolean' | 'number' | 'string' | 'time' | 'array' | 'object' | 'mixed' | 'text'

/** A summary of the values that a field has had. A continuous query stores it, so it is plain JSON. */
export interface Profile {
  readonly counts: Partial<Record<Count, number>>
  /** Once the kind is settled, values of other kinds are bad, however many there are. */
  kind?: Kind | undefined
  numbers?: NumberProfile
  items?: Profile
  /** Each key is a dot and the field's name. Without the dot, names like `1` would lose their order. */
  fields?: Record<string, Profile>
  /** Replaces `fields` in a map. */
  values?: Profile
}

/** The choices that the values leave open, as one query needs them. See `fitTables`. */
export interface Choices {
  readonly fractions?: Fractions | undefined
  readonly dropsNanos?: boolean | undefined
  /** The types of fields that were always null, by their lowercase names. The default is JSON. */
  readonly nullTypes?: Readonly<Record<string, string>> | undefined
}

/** Everything that the columns of a table without a schema follow from. */
export interface Inference extends Choices {
  readonly profile: Profile
  /** Whether the records have more fields than a table can have columns. */
  readonly lacksFields?: boolean | undefined
}
