import { err } from '@gregor/base'
import type { Payload } from '@gregor/data'
import { checkCompatibility } from './compatibility.ts'
import { formatSchema, inspectSchema } from './inspect.ts'
import { compileCodec, type PayloadCodec } from './payload-codec.ts'
import type { DecodedPayload, Outcome, SchemaService, SchemaSource } from './types.ts'

const RESULT_SIZE_MAX = 64 << 20
const TOO_LARGE = err({
  kind: 'limit',
  message: 'The converted records are larger than 64 MiB. Convert fewer records at a time.'
} as const)
const CACHED_CODECS_MAX = 200
const CACHED_TEXT_LENGTH_MAX = 2 << 20

/** Does the work on the calling thread, without a deadline. */
export function inlineSchemaService(): SchemaService {
  const codecs = new CodecCache()
  return {
    inspect: async (source, options) => inspectSchema(source, options),
    check: async (question) => checkCompatibility(question),
    format: async (source, format) => formatSchema(source, format),
    async decode(source, payloads, options) {
      const codec = codecs.get(source)
      return convertEach(payloads, (payload) => (codec.ok ? codec.value.decode(payload, options) : codec))
    },
    async decodeAndCheck(source, payloads) {
      const codec = codecs.get(source)
      return convertEach(payloads, (payload) => (codec.ok ? codec.value.decodeAndCheck(payload) : codec))
    },
    async encode(source, texts, options) {
      const codec = codecs.get(source)
      return convertEach(texts, (text) => (codec.ok ? codec.value.encode(text, options) : codec))
    },
    close: async () => codecs.clear()
  }
}

/** Limits the total result size. Small inputs can produce large results, and the broker must buffer them. */
function convertEach<Item, Value extends string | Payload | DecodedPayload>(
  items: readonly Item[],
  convert: (item: Item) => Outcome<Value>
): Outcome<Value>[] {
  let size = 0
  return items.map((item) => {
    if (size > RESULT_SIZE_MAX) return TOO_LARGE
    const outcome = convert(item)
    const result: string | Payload | DecodedPayload = outcome.ok ? outcome.value : outcome.error.message
    size += typeof result === 'string' ? result.length : ('text' in result ? result.text : result.bytes).length
    return outcome
  })
}

/** The cache is cleared when it is full, because codecs are cheap to recompile. */
class CodecCache {
  readonly #codecs = new Map<string, Outcome<PayloadCodec>>()
  #textLength = 0

  get(source: SchemaSource): Outcome<PayloadCodec> {
    const key = JSON.stringify(source)
    const cached = this.#codecs.get(key)
    if (cached !== undefined) return cached
    if (this.#codecs.size >= CACHED_CODECS_MAX || this.#textLength + key.length > CACHED_TEXT_LENGTH_MAX) this.clear()
    const codec = compileCodec(source)
    this.#codecs.set(key, codec)
    this.#textLength += key.length
    return codec
  }

  clear(): void {
    this.#codecs.clear()
    this.#textLength = 0
  }
}
