import { isUtf8 } from 'node:buffer'
import { bufferOf, isJsonObject, type Json, parseJson, type TypedValue } from '@gregor/data'
import type { Part } from './converter.ts'
import { isEnvelope, JsonDecoder } from './json/decoder.ts'
import { optionalBytes, optionalString } from './simple.ts'

/**
 * A key such as `123` or `null` is treated as text. Otherwise the keys of one topic would have different types, and
 * `1.0` and `1` would be the same row in a table.
 */
const jsonStarts = { key: /^\s*[[{"]/, value: /^\s*[[{"\-\dtfn]/ }

/**
 * An application's own object may also have the members `schema` and `payload`, but its `schema` is unlikely to look
 * like a Kafka Connect schema.
 */
const looksLikeSchema = (json: Json | undefined): boolean =>
  json === null ||
  (isJsonObject(json) &&
    typeof json.get('type') === 'string' &&
    (json.has('optional') || json.get('type') === 'struct'))

/** Returns a function that reads data as JSON with a schema, plain JSON, text or bytes, whichever fits first. */
export function formatDetector(part: Part): (topic: string, data: Uint8Array) => TypedValue {
  // A column that was set to NULL must not be decoded as its default value.
  const decoder = new JsonDecoder(false)
  return (topic, data) => {
    const bytes = bufferOf(data)
    const repeated = decoder.readRepeated(topic, bytes)
    if (repeated !== undefined) return repeated
    if (bytes.includes(0) || !isUtf8(bytes)) return { schema: optionalBytes, value: bytes }
    const text = bytes.toString()
    const json = jsonStarts[part].test(text) ? parseJson(text.replace(/^\uFEFF/, '')) : undefined
    if (!json?.ok) return { schema: optionalString, value: text }
    if (isEnvelope(json.value) && looksLikeSchema(json.value.get('schema'))) return decoder.readEnvelope(json.value)
    return { schema: null, value: json.value }
  }
}
