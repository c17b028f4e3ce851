import { checkCompatibility } from './compatibility.ts'
import { formatSchema, inspectSchema } from './inspect.ts'
import { compileCodec, type PayloadCodec } from './payload-codec.ts'
import type { Outcome, SchemaService, SchemaSource } from './types.ts'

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
      return payloads.map((payload) => (codec.ok ? codec.value.decode(payload, options) : codec))
    },
    async encode(source, texts, options) {
      const codec = codecs.get(source)
      return texts.map((text) => (codec.ok ? codec.value.encode(text, options) : codec))
    },
    close: async () => codecs.clear()
  }
}

/** Starts over when it is full: a codec is soon compiled again. */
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
