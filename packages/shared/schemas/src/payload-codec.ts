import { limitedJsonOf, type Payload, type Schema, type SchemaType, type TypedValue } from '@gregor/data'
import type { Reader } from './language.ts'
import { languages } from './languages.ts'
import { attempt } from './refusal.ts'
import type { DecodedPayload, DecodeOptions, Dialect, EncodeOptions, Outcome, SchemaSource } from './types.ts'

export interface PayloadCodec {
  readonly type: SchemaType
  /** `message` selects a Protobuf message by its indexes or its name. The default is the first message. */
  schemaOf(message?: readonly number[] | string): Outcome<Schema>
  /** Throws a RecordError if the payload does not match. A JSON Schema's payload is returned without a schema. */
  readonly read: (payload: Payload) => TypedValue
  /** Returns JSON that `encode` accepts. The dialect has no effect on it. */
  decode(payload: Payload, options?: DecodeOptions): Outcome<string>
  decodeAndCheck(payload: Payload): Outcome<DecodedPayload>
  encode(text: string, options?: EncodeOptions): Outcome<Payload>
}

export function compileCodec(
  source: SchemaSource,
  { dialect = 'full' }: { readonly dialect?: Dialect | undefined } = {}
): Outcome<PayloadCodec> {
  const language = languages[source.type]
  return attempt<PayloadCodec>(() => {
    const codec = language.codec(language.parse(source, false))
    let [reader, exact]: (Reader | undefined)[] = []
    function print(payload: Payload): string {
      const { schema, value } = (exact ??= codec.reader('exact')).read(payload)
      return limitedJsonOf(schema, value)
    }
    function decodeAndCheck(payload: Payload): DecodedPayload {
      const text = print(payload)
      const message = codec.messageOf?.(payload)
      const again = attempt(() => codec.reencode?.(text) ?? codec.encode(text, { message }))
      return { text, message, isReversible: again.ok && Buffer.compare(again.value.bytes, payload.bytes) === 0 }
    }
    return {
      type: source.type,
      schemaOf: (message) => attempt(() => (reader ??= codec.reader(dialect)).schemaOf(message)),
      read: (payload) => (reader ??= codec.reader(dialect)).read(payload),
      decode: (payload, options) =>
        attempt(() => (options?.isStandardJson ? codec.standardJson(payload) : print(payload))),
      decodeAndCheck: (payload) => attempt(() => decodeAndCheck(payload)),
      encode: (text, options = {}) => attempt(() => codec.encode(text, options))
    }
  })
}

const CACHED_CODECS_MAX = 200
const CACHED_TEXT_LENGTH_MAX = 2 << 20
const cached = { codecs: new Map<string, Outcome<PayloadCodec>>(), textLength: 0 }

/** Compiles a schema once for a worker that receives its source with every task. The cache is cleared when it is full. */
export function cachedCodec(source: SchemaSource): Outcome<PayloadCodec> {
  const key = JSON.stringify(source)
  if (!cached.codecs.has(key)) {
    if (cached.codecs.size >= CACHED_CODECS_MAX || (cached.textLength += key.length) > CACHED_TEXT_LENGTH_MAX) {
      cached.codecs.clear()
      cached.textLength = key.length
    }
    cached.codecs.set(key, compileCodec(source))
  }
  return cached.codecs.get(key)!
}
