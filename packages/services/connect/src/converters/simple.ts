import { bufferOf, RecordError, type Schema } from '@gregor/data'
import { javaText } from '../values/java-text.ts'
import type { Converter } from './converter.ts'

export const optionalString: Schema = { type: 'string', optional: true }
export const optionalBytes: Schema = { type: 'bytes', optional: true }

export const stringConverter: Converter = {
  encode: (_topic, schema, value) => (value === null ? null : Buffer.from(javaText(schema, value))),
  decode: (_topic, bytes) => ({ schema: optionalString, value: bytes && bufferOf(bytes).toString() })
}

export const bytesConverter: Converter = {
  encode(_topic, schema, value) {
    if ((schema?.type ?? 'bytes') === 'bytes' && (value === null || value instanceof Uint8Array)) return value
    throw new RecordError('The bytes converter can write only bytes. Use the JSON or string converter.')
  },
  decode: (_topic, bytes) => ({ schema: optionalBytes, value: bytes })
}
