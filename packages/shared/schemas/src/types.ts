import type { Result } from '@gregor/base'

export const schemaTypes = ['JSON', 'PROTOBUF', 'AVRO'] as const
export type SchemaType = (typeof schemaTypes)[number]

export const compatibilityLevels = [
  'NONE',
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE'
] as const
export type CompatibilityLevel = (typeof compatibilityLevels)[number]

/** LENIENT allows adding or removing optional JSON Schema properties in both open and closed content models. */
export type CompatibilityPolicy = 'STRICT' | 'LENIENT'

/** A schema with all its references. It is plain data, so it can be sent to a worker. */
export interface SchemaSource {
  readonly type: SchemaType
  /** For Protobuf, either text or a FileDescriptorProto in base64. */
  readonly text: string
  /** Direct and transitive references, in dependency order. */
  readonly references: readonly ResolvedReference[]
}

export interface ResolvedReference {
  readonly name: string
  readonly text: string
}

export interface SchemaFault {
  /** The cause: an invalid `schema`, a mismatched `payload`, an exceeded `limit`, or a `busy` worker (retry later). */
  readonly kind: 'schema' | 'payload' | 'limit' | 'busy'
  readonly message: string
}

export type Outcome<Value> = Result<Value, SchemaFault>

export interface InspectOptions {
  readonly normalize?: boolean
  /** True if the sender does not count Protobuf map entries in its message indexes. It is ignored for a descriptor. */
  readonly skipsMapEntries?: boolean
  /** True if a registry has already accepted the schema. Such a schema is rejected only if it cannot be parsed. */
  readonly stored?: boolean
}

export interface SchemaFacts {
  /** The text to store and return to clients. */
  readonly text: string
  /** Schemas with the same type and content have the same fingerprint. Formatting and references are ignored. */
  readonly fingerprint: string
  /** For Avro, the fingerprint with references inlined. Otherwise the same as `fingerprint`. */
  readonly resolvedFingerprint: string
  /** Protobuf only: identifies the schema across its source text and the forms that protoc compiles it to. */
  readonly compiled?: CompiledForm | undefined
  /** The full name of the type (Avro), the full name of the first message (Protobuf), or the title (JSON Schema). */
  readonly recordName: string | undefined
  /** Protobuf only: the full name of each message, keyed by its dot-separated indexes (`0`, `1.0`). */
  readonly messageNames: ReadonlyMap<string, string>
}

export interface CompiledForm {
  /** Ignores how maps, options, defaults and type names are spelled. */
  readonly fingerprint: string
  /**
   * The fingerprints of what serializers send. The first omits options with source retention, which protoc removes. The
   * last also omits the options from `import option` files, which cannot be decoded without references.
   */
  readonly reduced: readonly string[]
  /** For a descriptor, the fingerprint without `export`, `local` and `import option`, which earlier releases dropped. */
  readonly legacy: string | undefined
  /** Whether all type names are fully qualified. Otherwise the schema is not the output of a compiler. */
  readonly isQualified: boolean
  /** Equal for two forms of a schema if message indexes have the same meaning in both. */
  readonly indexLayout: string
  /** The `import option` files that have no reference. */
  readonly missingImports: readonly string[]
}

export interface CompatibilityQuestion {
  readonly level: CompatibilityLevel
  readonly policy?: CompatibilityPolicy | undefined
  readonly candidate: SchemaSource
  /** Earlier versions, oldest first. Non-transitive levels check only the last one. */
  readonly earlier: readonly { readonly version: number; readonly schema: SchemaSource }[]
}

export interface Verdict {
  readonly compatible: boolean
  /** Why the schema is incompatible, and how to fix it. */
  readonly messages: readonly string[]
  /** Changes that are allowed but can break readers. */
  readonly warnings: readonly string[]
}

/** The formats are Protobuf source (`text`), base64 Protobuf (`serialized`) and inlined Avro (`resolved`). */
export type SchemaFormat = 'text' | 'serialized' | 'resolved'

export interface Payload {
  /** The encoded data, without the schema id prefix and message indexes. */
  readonly bytes: Uint8Array
  /** Protobuf only: the message indexes. Defaults to the first message. */
  readonly indexes?: readonly number[] | undefined
}

export interface DecodeOptions {
  /** By default, union values are wrapped as in Avro's JSON encoding (`{"string":"a"}`). `plain` gives `"a"`. */
  readonly unions?: 'wrapped' | 'plain'
  /**
   * Deviates from the standard JSON forms to make the text unambiguous. Avro decimals are printed as numbers, union
   * values name their branch where necessary, and Protobuf messages include unknown fields. Avro strings must be valid
   * UTF-8.
   */
  readonly exact?: boolean
  /**
   * Prints the same type in the same way for every schema type, for readers that convert the JSON to typed columns.
   * Times are ISO 8601 strings, bytes are base64, decimals and 64-bit integers are numbers, unions are not wrapped, and
   * fields have their declared names.
   */
  readonly typed?: boolean
}

export interface DecodedPayload {
  readonly text: string
  /** Protobuf only: the full name of the message, or undefined for the first message in the schema. */
  readonly message: string | undefined
  /** Whether encoding the text reproduces the original bytes. This can be false if map entries were reordered. */
  readonly isReversible: boolean
}

export interface EncodeOptions {
  /** Protobuf only: the message name. Defaults to the first message. */
  readonly message?: string | undefined
  /**
   * True if the API uses Avro's JSON encoding, in which a string of one or two digits represents a decimal's raw bytes.
   */
  readonly isStandardJson?: boolean | undefined
}

/** Processes client-supplied schemas without blocking the event loop. */
export interface SchemaService {
  inspect(source: SchemaSource, options?: InspectOptions): Promise<Outcome<SchemaFacts>>
  check(question: CompatibilityQuestion): Promise<Outcome<Verdict>>
  /** Returns the text unchanged if the schema type does not support the format. */
  format(source: SchemaSource, format: SchemaFormat): Promise<Outcome<string>>
  decode(source: SchemaSource, payloads: readonly Payload[], options?: DecodeOptions): Promise<Outcome<string>[]>
  /**
   * Decodes the payloads with unwrapped unions and with the `exact` option set. Then checks whether re-encoding each
   * result produces the original bytes.
   */
  decodeAndCheck(source: SchemaSource, payloads: readonly Payload[]): Promise<Outcome<DecodedPayload>[]>
  /** Returns a payload for each JSON text. Avro unions may be wrapped or unwrapped. */
  encode(source: SchemaSource, texts: readonly string[], options?: EncodeOptions): Promise<Outcome<Payload>[]>
  close(): Promise<void>
}
