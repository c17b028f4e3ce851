import type { JsonNumber } from '../json/value.ts'

export type PrimitiveType =
  | 'int8'
  | 'int16'
  | 'int32'
  | 'int64'
  | 'float32'
  | 'float64'
  | 'boolean'
  | 'string'
  | 'bytes'

interface SchemaBase {
  readonly optional: boolean
  /** The name of a struct or of a logical type, such as `org.apache.kafka.connect.data.Decimal`. */
  readonly name?: string
  readonly version?: number
  readonly doc?: string
  readonly parameters?: Readonly<Record<string, string>>
  readonly default?: Value
  /** A logical type that Kafka Connect has no name for. Use `logicalOf`, which also knows the names. */
  readonly logical?: Logical
  /** For a branch of an Avro union: returns its name if a value with this JSON could be mistaken for another branch. */
  readonly branchName?: (json: string) => string | undefined
  /** For an Avro enum: its symbols, and the symbol that replaces any other. */
  readonly symbols?: { readonly known: readonly string[]; readonly fallback: string | undefined }
}

export interface Field {
  readonly name: string
  readonly schema: Schema
  readonly aliases?: readonly string[]
  /** Whether a reader's field also matches a name in another case, if nothing else matches. */
  readonly ignoresCase?: boolean
  /** The field number in Protobuf. */
  readonly number?: number
  /** The value of the field in data that lacks it. Undefined if the field must be present. */
  readonly default?: Value | undefined
  /** Whether JSON leaves the field out if it is null. */
  readonly omitsNull?: boolean
}

export interface StructSchema extends SchemaBase {
  readonly type: 'struct'
  /** All uses of a named type share this array. In a recursive type, a field leads back to it. */
  readonly fields: readonly Field[]
  /** A union has a field for each branch, and only one of them is not null. */
  readonly isUnion?: boolean
  /** Whether a JSON object may have members that are not fields. */
  readonly isOpen?: boolean
  /** In a reader that has only some fields of a Protobuf message, the numbers of all of them. */
  readonly numbers?: readonly number[]
}

/**
 * Kafka Connect's schema, with what else Avro, Protobuf and JSON Schema can say about a type. Reuse one object for equal
 * schemas, because the code that uses schemas caches its results by object identity.
 */
export type Schema =
  | (SchemaBase & { readonly type: PrimitiveType })
  | (SchemaBase & { readonly type: 'array'; readonly items: Schema })
  | (SchemaBase & { readonly type: 'map'; readonly keys: Schema; readonly values: Schema })
  | StructSchema

/**
 * With a schema, a struct is an array in the order of its fields, and an int64 is a number or a bigint. A logical type
 * has its physical value, such as days for a date, and the bytes of the unscaled integer for a decimal.
 * Without a schema, an object is a Map, and a number that was read from JSON is a JsonNumber.
 */
export type Value =
  | null
  | boolean
  | number
  | bigint
  | string
  | Uint8Array
  | JsonNumber
  | readonly Value[]
  | ReadonlyMap<Value, Value>

/** Absent fields, nulls and empty records take no space, so the size of the data does not limit their number. */
export const FREE_VALUES_MAX = 4 << 20

export interface TypedValue {
  readonly schema: Schema | null
  readonly value: Value
}

/** The number `unscaled` / 10 ** `scale`. */
export interface Decimal {
  readonly unscaled: bigint
  readonly scale: number
}

/** Converts between a physical value and its meaning. */
interface Stored<Meaning, Written = Meaning> {
  /** Returns undefined if the value has no such meaning, as with the decimal "NaN" or a date without a year. */
  read(value: Value): Meaning | undefined
  write(meaning: Written): Value
}

export interface DecimalLogical extends Stored<Decimal> {
  readonly kind: 'decimal'
  readonly precision?: number | undefined
  /** Undefined if each value has its own scale. */
  readonly scale?: number | undefined
}

/** Describes an integer that counts units since 1970-01-01 or, for a time, since midnight. */
export interface Temporal {
  readonly kind: 'date' | 'time' | 'timestamp'
  /** The length of one unit in nanoseconds. */
  readonly nanos: bigint
}

export interface TimeLogical extends Temporal, Stored<number | bigint, bigint> {
  /** False for the reading of a clock in an unknown time zone. */
  readonly isInstant: boolean
  /** For a reader: the unit of an integer that was written without one, if it is not `nanos`. Null refuses it. */
  readonly plainNanos?: bigint | null
  /** For a reader with a limited range: whether it can store the count. */
  readonly holds?: (count: number | bigint) => boolean
}

/** What a value means. `json` is a string that holds JSON text, and the wide integers have the type int64. */
export type Logical = DecimalLogical | TimeLogical | { readonly kind: 'json' } | { readonly kind: 'uint64' | 'int128' }

/** The schema of a value that can be anything. */
export const anySchema: Schema = { type: 'string', optional: true, logical: { kind: 'json' } }

/**
 * Thrown if a record can never be processed because of its content, for example a value that violates a constraint. A
 * connector treats any other error as a failure of the target, and sends no record to the dead letter topic for it.
 */
export class RecordError extends Error {
  override readonly name = 'RecordError'
}
