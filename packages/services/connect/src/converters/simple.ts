import { isUtf8 } from 'node:buffer'
import { bufferOf, EnvelopeReader, parseJson, RecordError, type Schema, type TypedValue } from '@gregor/data'
import { javaText } from '../values/java-text.ts'
import type { Converter, Part } from './converter.ts'

const optionalString: Schema = { type: 'string', optional: true }
const optionalBytes: Schema = { type: 'bytes', optional: true }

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

/**
 * A key such as `123` or `null` is treated as text. Otherwise the keys of one topic would have different types, and
 * `1.0` and `1` would be the same row in a table.
 */
const jsonStarts = { key: /^\s*[[{"]/, value: /^\s*[[{"\-\dtfn]/ }

/** Returns a function that reads data as JSON with a schema, plain JSON, text or bytes, whichever fits first. */
export function formatDetector(part: Part): (data: Uint8Array) => TypedValue {
  const envelopes = new EnvelopeReader()
  return (data) => {
    const bytes = bufferOf(data)
    const enveloped = envelopes.read(bytes)
    if (enveloped !== undefined) return enveloped
    if (bytes.includes(0) || !isUtf8(bytes)) return { schema: optionalBytes, value: bytes }
    const text = bytes.toString()
    const json = jsonStarts[part].test(text) ? parseJson(text.replace(/^\uFEFF/, '')) : undefined
    return json?.ok ? { schema: null, value: json.value } : { schema: optionalString, value: text }
  }
}
