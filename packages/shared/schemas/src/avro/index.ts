import { bufferOf, JSON_LENGTH_MAX, jsonPrinter } from '@gregor/data'
import type { Language, Reader, ReaderDialect } from '../language.ts'
import { payloadJson, payloadMismatch } from '../refusal.ts'
import { ByteReader } from './binary.ts'
import { canReadAvro } from './can-read.ts'
import { encodeAvro } from './encode.ts'
import type { AvroSchema, AvroType } from './model.ts'
import { parseAvro } from './parse.ts'
import { printAvro } from './print.ts'
import { avroReader } from './read.ts'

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
  codec({ root }) {
    let standard: Reader | undefined
    return {
      reader: (dialect) => payloadReader(root, dialect),
      standardJson(payload) {
        const { schema, value } = (standard ??= payloadReader(root, 'standard')).read(payload)
        return standardJsonOf(schema, value)
      },
      encode: (text, options) => ({ bytes: encodeAvro(root, payloadJson(text), options) })
    }
  }
}

/** Avro's JSON encoding has one character for each byte. */
const standardJsonOf = jsonPrinter({
  lengthMax: JSON_LENGTH_MAX,
  logical: ({ type }) =>
    type === 'bytes' ? (value) => JSON.stringify(bufferOf(value as Uint8Array).toString('latin1')) : undefined
})

function payloadReader(root: AvroType, dialect: ReaderDialect): Reader {
  const { schema, read } = avroReader(root, dialect)
  return {
    schemaOf: () => schema,
    read({ bytes }) {
      const input = new ByteReader(bytes)
      const value = read(input)
      return input.left === 0 ? { schema, value } : payloadMismatch('The data is longer than its schema describes.')
    }
  }
}
