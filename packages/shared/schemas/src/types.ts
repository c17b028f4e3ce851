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

/** With LENIENT, a JSON Schema may gain and lose optional properties, whether its model is open or closed. */
export type CompatibilityPolicy = 'STRICT' | 'LENIENT'

/** A schema with all that it refers to. It is plain data, so it can be sent to a worker. */
export interface SchemaSource {
  readonly type: SchemaType
  /** For Protobuf, either text or a FileDescriptorProto in base64. */
  readonly text: string
  /** Direct and indirect references, each after those that it needs. */
  readonly references: readonly ResolvedReference[]
}

export interface ResolvedReference {
  readonly name: string
  readonly text: string
}

export interface SchemaFault {
  /** `schema`: it is invalid. `payload`: the data does not fit it. `limit`: too much work. `busy`: worth a retry. */
  readonly kind: 'schema' | 'payload' | 'limit' | 'busy'
  readonly message: string
}

export type Outcome<Value> = Result<Value, SchemaFault>

export interface InspectOptions {
  readonly normalize?: boolean
  /** A registry has accepted the schema before, so only what makes it unreadable is refused. */
  readonly stored?: boolean
}

export interface SchemaFacts {
  /** The text to store and to answer with. */
  readonly text: string
  /** Equal for schemas of the same type and content, however they are written. The references are no part of it. */
  readonly fingerprint: string
  /** For Avro, the fingerprint of the schema with its references written out. Otherwise the same as `fingerprint`. */
  readonly resolvedFingerprint: string
  /** The full name of the Avro type or the first Protobuf message, or the title of a JSON Schema. */
  readonly recordName: string | undefined
  /** Protobuf: the full name of each message by its indexes, joined with dots (`0`, `1.0`). */
  readonly messageNames: ReadonlyMap<string, string>
}

export interface CompatibilityQuestion {
  readonly level: CompatibilityLevel
  readonly policy?: CompatibilityPolicy | undefined
  readonly candidate: SchemaSource
  /** Oldest first. Levels that are not transitive look only at the last one. */
  readonly earlier: readonly { readonly version: number; readonly schema: SchemaSource }[]
}

export interface Verdict {
  readonly compatible: boolean
  /** Why it is not compatible, and what to do. */
  readonly messages: readonly string[]
  /** Changes that pass, but can break readers. */
  readonly warnings: readonly string[]
}

/** `text`: Protobuf as text. `serialized`: Protobuf in base64. `resolved`: Avro with its references written out. */
export type SchemaFormat = 'text' | 'serialized' | 'resolved'

export interface Payload {
  /** Without prefix and message indexes. */
  readonly bytes: Uint8Array
  /** Protobuf only: which message it is. The default is the first. */
  readonly indexes?: readonly number[] | undefined
}

export interface DecodeOptions {
  /** Avro's own JSON wraps the value of a union, as in `{"string":"a"}`. That is the default; `plain` gives `"a"`. */
  readonly unions?: 'wrapped' | 'plain'
  /**
   * Departs from the standard JSON forms so that the text means only this value: Avro's decimals are numbers, a plain union
   * names its branch if the value alone does not, and Protobuf shows unknown fields. An Avro string must be UTF-8.
   */
  readonly exact?: boolean
}

/** A decoded payload with what is needed to write it again. */
export interface DecodedPayload {
  readonly text: string
  /** Protobuf only: the full name of the message, unless it is the first. */
  readonly message: string | undefined
  /** Whether the text encodes to the same bytes. Writers may differ in the order of a map, for example. */
  readonly isReversible: boolean
}

export interface EncodeOptions {
  /** Protobuf only: the name of the message. The default is the first. */
  readonly message?: string | undefined
  /** The interface is defined to use Avro's JSON encoding, so a string of one or two digits is the bytes of a decimal. */
  readonly isStandardJson?: boolean | undefined
}

/** Work on schemas of clients, away from the event loop. */
export interface SchemaService {
  inspect(source: SchemaSource, options?: InspectOptions): Promise<Outcome<SchemaFacts>>
  check(question: CompatibilityQuestion): Promise<Outcome<Verdict>>
  /** A format that the type of the schema lacks leaves the text as it is. */
  format(source: SchemaSource, format: SchemaFormat): Promise<Outcome<string>>
  /** Gives a JSON text for each payload. */
  decode(source: SchemaSource, payloads: readonly Payload[], options?: DecodeOptions): Promise<Outcome<string>[]>
  /** Decodes with plain unions and `exact`, and checks the way back. */
  decodeAndCheck(source: SchemaSource, payloads: readonly Payload[]): Promise<Outcome<DecodedPayload>[]>
  /** Gives a payload for each JSON text. Avro's unions may be wrapped or plain. */
  encode(source: SchemaSource, texts: readonly string[], options?: EncodeOptions): Promise<Outcome<Payload>[]>
  close(): Promise<void>
}
