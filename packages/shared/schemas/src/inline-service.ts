import { err, ok } from '@gregor/base'
import { envelopeJson, type Payload } from '@gregor/data'
import { checkCompatibility } from './compatibility.ts'
import { formatSchema, inspectSchema } from './inspect.ts'
import { cachedCodec } from './payload-codec.ts'
import type { DecodedPayload, Outcome, SchemaService } from './types.ts'

const RESULT_SIZE_MAX = 64 << 20
const TOO_LARGE = err({
  kind: 'limit',
  message: 'The converted records are larger than 64 MiB. Convert fewer records at a time.'
} as const)
const NO_ENVELOPE = err({ kind: 'payload', message: 'The data does not match a Kafka Connect schema.' } as const)

/** Does the work on the calling thread, without a deadline. */
export function inlineSchemaService(): SchemaService {
  return {
    inspect: async (source, options) => inspectSchema(source, options),
    check: async (question) => checkCompatibility(question),
    format: async (source, format) => formatSchema(source, format),
    async decode(source, payloads, options) {
      const codec = cachedCodec(source)
      return convertEach(payloads, (payload) => (codec.ok ? codec.value.decode(payload, options) : codec))
    },
    async decodeAndCheck(source, payloads) {
      const codec = cachedCodec(source)
      return convertEach(payloads, (payload) => (codec.ok ? codec.value.decodeAndCheck(payload) : codec))
    },
    decodeEnvelopes: async (values) =>
      convertEach(values, (bytes) => {
        const text = envelopeJson(bytes)
        return text === undefined ? NO_ENVELOPE : ok(text)
      }),
    async encode(source, texts, options) {
      const codec = cachedCodec(source)
      return convertEach(texts, (text) => (codec.ok ? codec.value.encode(text, options) : codec))
    },
    close: async () => {}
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
