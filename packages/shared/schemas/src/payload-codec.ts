import type { Payload } from '@gregor/data'
import type { Codec } from './language.ts'
import { languages } from './languages.ts'
import { attempt } from './refusal.ts'
import type { DecodedPayload, DecodeOptions, EncodeOptions, Outcome, SchemaSource } from './types.ts'

export interface PayloadCodec {
  decode(payload: Payload, options?: DecodeOptions): Outcome<string>
  decodeAndCheck(payload: Payload, unions?: DecodeOptions['unions']): Outcome<DecodedPayload>
  encode(text: string, options?: EncodeOptions): Outcome<Payload>
}

export function compileCodec(source: SchemaSource): Outcome<PayloadCodec> {
  const language = languages[source.type]
  return attempt<PayloadCodec>(() => {
    const codec = language.codec(language.parse(source, false))
    return {
      decode: (payload, options = {}) => attempt(() => codec.decode(payload, options)),
      decodeAndCheck: (payload, unions = 'plain') => attempt(() => decodeAndCheck(codec, payload, unions)),
      encode: (text, options = {}) => attempt(() => codec.encode(text, options))
    }
  })
}

function decodeAndCheck(codec: Codec, payload: Payload, unions: 'wrapped' | 'plain'): DecodedPayload {
  const text = codec.decode(payload, { unions, exact: true })
  const message = codec.messageOf?.(payload)
  const again = attempt(() => codec.reencode?.(text) ?? codec.encode(text, { message }))
  return { text, message, isReversible: again.ok && Buffer.compare(again.value.bytes, payload.bytes) === 0 }
}
