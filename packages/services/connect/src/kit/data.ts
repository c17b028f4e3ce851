import type { JsonNumber } from '@gregor/data'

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
}

export interface Field {
  readonly name: string
  readonly schema: Schema
}

export interface StructSchema extends SchemaBase {
  readonly type: 'struct'
  readonly fields: readonly Field[]
}

/**
 * Kafka Connect's schema. Reuse one object for equal schemas, because the code that uses schemas caches its results by
 * object identity.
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

/** The names of Kafka Connect's logical types. */
export const logicalTypes = {
  date: 'org.apache.kafka.connect.data.Date',
  decimal: 'org.apache.kafka.connect.data.Decimal',
  time: 'org.apache.kafka.connect.data.Time',
  timestamp: 'org.apache.kafka.connect.data.Timestamp'
} as const

export interface Header {
  readonly key: string
  readonly value: Uint8Array | null
}

export interface ConnectRecord {
  readonly topic: string
  /** If a source omits it, the partition is chosen by the key. */
  readonly partition?: number
  readonly timestamp?: number
  readonly keySchema: Schema | null
  readonly key: Value
  readonly valueSchema: Schema | null
  readonly value: Value
  readonly headers?: readonly Header[]
}

export interface KafkaOffset {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

export interface SinkRecord extends ConnectRecord {
  /** Where the record was read. Unlike `topic`, this is not changed by transforms. */
  readonly origin: KafkaOffset
}
