import type { Language } from '../language.ts'
import { payloadJson } from '../refusal.ts'
import { canReadAvro } from './can-read.ts'
import { decodeAvro } from './decode.ts'
import { encodeAvro } from './encode.ts'
import type { AvroSchema } from './model.ts'
import { parseAvro } from './parse.ts'
import { printAvro } from './print.ts'

export const avro: Language<AvroSchema> = {
  parse: parseAvro,
  describe: (schema, { normalize = false }) => ({
    text: printAvro(schema, { normalize }),
    content: printAvro(schema, { normalize: true }),
    resolvedContent: printAvro(schema, { normalize: true, resolve: true }),
    recordName: 'name' in schema.root ? schema.root.name : undefined
  }),
  format: (schema, format) => (format === 'resolved' ? printAvro(schema, { resolve: true }) : undefined),
  canRead: canReadAvro,
  codec: ({ root }) => ({
    decode: ({ bytes }, options) => decodeAvro(root, bytes, options),
    encode: (text, options) => ({ bytes: encodeAvro(root, payloadJson(text), options) })
  })
}
