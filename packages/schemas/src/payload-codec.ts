import { languages } from './languages.ts'
import { attempt } from './refusal.ts'
import type { DecodeOptions, EncodeOptions, Outcome, Payload, SchemaSource } from './types.ts'

/** Converts between the payloads of one schema and JSON texts. */
export interface PayloadCodec {
  decode(payload: Payload, options?: DecodeOptions): Outcome<string>
  encode(text: string, options?: EncodeOptions): Outcome<Payload>
}

export function compileCodec(source: SchemaSource): Outcome<PayloadCodec> {
  const language = languages[source.type]
  return attempt<PayloadCodec>(() => {
    const codec = language.codec(language.parse(source, false))
    return {
      decode: (payload, options = {}) => attempt(() => codec.decode(payload, options)),
      encode: (text, options = {}) => attempt(() => codec.encode(text, options))
    }
  })
}
