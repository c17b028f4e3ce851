import type { Budget } from './refusal.ts'
import type { CompatibilityPolicy, DecodeOptions, EncodeOptions, Payload, SchemaFormat, SchemaSource } from './types.ts'

/** A few bytes of a payload can stand for any amount of JSON. */
export const JSON_LENGTH_MAX = 16 << 20
export const TOO_MUCH_JSON = 'The data is larger than 16 MiB as JSON.'

/** What Avro, JSON Schema and Protobuf each provide. All functions throw a `Refusal` for bad input. */
export interface Language<Schema> {
  /** Without `strict`, only what makes the schema unreadable is refused. */
  parse(source: SchemaSource, strict: boolean): Schema
  describe(schema: Schema, normalize: boolean): Description
  /** Undefined if the language lacks the format. */
  format?(schema: Schema, format: SchemaFormat): string | undefined
  /** What keeps `reader` from reading all data of `writer`. */
  canRead(reader: Schema, writer: Schema, comparison: Comparison): readonly Finding[]
  codec(schema: Schema): Codec
}

interface Description {
  readonly text: string
  /** A text that is equal for schemas with the same content. */
  readonly content: string
  readonly resolvedContent?: string
  readonly recordName: string | undefined
  readonly messageNames?: ReadonlyMap<string, string>
}

export interface Comparison {
  /** What messages call the two schemas, such as "the new schema" and "version 3". */
  readonly readerName: string
  readonly writerName: string
  readonly readerIsNew: boolean
  readonly policy: CompatibilityPolicy
  readonly budget: Budget
}

export interface Finding {
  /** The name that other registries give to this kind of change, since people search for it. */
  readonly code: string
  /** Says what differs and what to do. */
  readonly text: string
  readonly isWarning?: true
}

export interface Codec {
  decode(payload: Payload, options: DecodeOptions): string
  encode(text: string, options: EncodeOptions): Payload
  /** Gives the bytes of `encode` for a text of `decode`, where that can be done with less work. */
  reencode?(text: string): Payload
  /** The name that `encode` needs for the message of a payload, unless that is the default. */
  messageOf?(payload: Payload): string | undefined
}
