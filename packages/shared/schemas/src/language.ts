import type { Payload, Schema, TypedValue } from '@gregor/data'
import type { Budget } from './refusal.ts'
import type {
  CompatibilityPolicy,
  CompiledForm,
  Dialect,
  EncodeOptions,
  InspectOptions,
  SchemaFormat,
  SchemaSource
} from './types.ts'

export const TOO_MUCH_JSON = 'The data is larger than 16 MiB as JSON.'

/** Avro, JSON Schema and Protobuf implement this interface. All functions throw a `Refusal` for invalid input. */
export interface Language<Schema> {
  /** Unless `strict` is set, a schema is rejected only if it cannot be parsed. */
  parse(source: SchemaSource, strict: boolean): Schema
  describe(schema: Schema, options: InspectOptions): Description
  /** Returns undefined if the language does not support the format. */
  format?(schema: Schema, format: SchemaFormat): string | undefined
  /** Returns the reasons why `reader` cannot read some of the data that `writer` allows. */
  canRead(reader: Schema, writer: Schema, comparison: Comparison): readonly Finding[]
  codec(schema: Schema): Codec
}

interface Description {
  readonly text: string
  /** A canonical string. Two schemas with the same content have the same string. */
  readonly content: string
  readonly resolvedContent?: string
  readonly compiled?: CompiledForm
  readonly recordName: string | undefined
  readonly messageNames?: ReadonlyMap<string, string>
}

export interface Comparison {
  /** The names that error messages use for the two schemas, such as "the new schema" and "version 3". */
  readonly readerName: string
  readonly writerName: string
  readonly readerIsNew: boolean
  readonly policy: CompatibilityPolicy
  readonly budget: Budget
}

export interface Finding {
  /** The code that other registries use for this kind of change. Users often search for these codes. */
  readonly code: string
  /** Describes the difference and how to fix it. */
  readonly text: string
  readonly isWarning?: true
}

/** `exact` is the full model, but loses nothing of the payload. `standard` describes the standard JSON of Avro. */
export type ReaderDialect = Dialect | 'exact' | 'standard'

export const isConnect = (dialect: ReaderDialect): boolean => dialect === 'connect' || dialect === 'confluent'

export interface Reader {
  /** `message` selects a Protobuf message by its indexes or its name. */
  schemaOf(message?: readonly number[] | string): Schema
  read(payload: Payload): TypedValue
}

export interface Codec {
  reader(dialect: ReaderDialect): Reader
  standardJson(payload: Payload): string
  encode(text: string, options: EncodeOptions): Payload
  /** A faster equivalent of `encode` for text that was decoded. */
  reencode?(text: string): Payload
  /** Returns the message name to pass to `encode` for this payload, or undefined for the default message. */
  messageOf?(payload: Payload): string | undefined
}
