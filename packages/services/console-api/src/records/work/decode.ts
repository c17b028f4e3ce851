import { isUtf8 } from 'node:buffer'
import { type Result, tryParseJson } from '@gregor/base'
import { envelopeJson, schemaHeaderOf } from '@gregor/data'
import type { KafkaRecord } from '@gregor/protocol'
import { guessBinary, readBinary } from '../formats/binary.ts'
import { isJavaFormat } from '../formats/java.ts'
import { hasControls } from '../formats/json-text.ts'
import type { Datum, DatumDraft, DatumFormat, ReadAs } from '../responses.ts'
import { indentJson } from './indent-json.ts'

export type Side = 'key' | 'value'

/** Bytes and their decoded text. JSON is treated as plain text until the data is displayed. */
export interface Decoded extends Pick<Datum, 'schemaId' | 'note' | 'isGuess'> {
  readonly format: Exclude<DatumFormat, 'JSON'>
  readonly data: Buffer
  /** Empty for the hex format. Hex text is generated on demand, and only for the part that is needed. */
  readonly text: string
  readonly message?: string | undefined
  /** The payload in base64. Set only if encoding `text` would not reproduce the original bytes. */
  readonly original?: string | undefined
  readonly prefix?: DatumDraft['prefix']
}

/** Returns undefined if the data has no schema id. Returns an error if the data does not match the schema. */
export type DecodeBySchema = (data: Buffer, header: Buffer | undefined) => Result<Decoded, string> | undefined

export type Decode = (record: KafkaRecord, side: Side) => Decoded

/** Detects the format in this order: null, schema, Kafka Connect's JSON, UTF-8, a guessed binary format, hex. */
export function createDecoder(readAs: Readonly<Record<Side, ReadAs>>, bySchema: DecodeBySchema): Decode {
  return (record, side) => {
    const data = record[side]
    if (data === null || readAs[side] !== 'auto') return decodeAs(data, readAs[side])
    const decoded = bySchema(data, schemaHeaderOf(record, side))
    if (decoded !== undefined) return decoded.ok ? decoded.value : { ...decodeAs(data), note: decoded.error }
    const text = envelopeJson(data)
    return text === undefined ? decodeAs(data) : { format: 'Connect JSON', data, text }
  }
}

const nothing: Decoded = { format: 'null', data: Buffer.alloc(0), text: '' }

/** Decodes data that has no schema. */
export function decodeAs(data: Buffer | null, readAs: ReadAs = 'auto'): Decoded {
  if (data === null) return nothing
  if (readAs === 'text' || readAs === 'hex') return decodePlain(data, readAs)
  if (readAs !== 'auto') {
    const text = readBinary(readAs, data)
    return text.ok
      ? { format: readAs, data, text: text.value }
      : { ...decodePlain(data), note: `not ${readAs}: ${text.error}` }
  }
  const plain = decodePlain(data)
  // The bytes of a number can be valid UTF-8, but they then usually include control characters.
  const guess = plain.format === 'hex' || (data.length <= 8 && hasControls(plain.text)) ? guessBinary(data) : undefined
  return guess === undefined ? plain : { ...guess, data, isGuess: true }
}

/** Decodes data as text or hex. */
export function decodePlain(data: Buffer | null, readAs: 'auto' | 'text' | 'hex' = 'auto'): Decoded {
  if (data === null) return nothing
  if (readAs === 'hex') return { format: 'hex', data, text: '' }
  const note = whyNotText(data)
  if (note !== undefined && readAs === 'auto') return { format: 'hex', data, text: '', note }
  return { format: 'text', data, text: data.toString(), note }
}

function whyNotText(data: Buffer): string | undefined {
  if (!isUtf8(data)) return 'not UTF-8'
  // Small binary numbers are often valid UTF-8. To rule them out, data that contains a NUL byte is not treated as text.
  return data.includes(0) ? 'has zero bytes' : undefined
}

/** Formats bytes in hex, for example `00 1f a0`. */
export const hexText = (data: Buffer): string => data.toString('hex').replaceAll(/..(?!$)/g, '$& ')

/** Renders the decoded data, truncated to `lengthMax` characters. */
export function datumOf(decoded: Decoded, lengthMax: number, { indent = false } = {}): Datum {
  const { data, schemaId, note, isGuess } = decoded
  const format = decoded.format === 'text' && isJson(decoded.text) ? 'JSON' : decoded.format
  const start =
    format === 'hex' ? hexText(data.subarray(0, Math.ceil(lengthMax / 3) + 1)) : decoded.text.slice(0, lengthMax + 1)
  const text = indent && (format === 'JSON' || isDocument(decoded)) ? indentJson(start, lengthMax) : start
  const isCut = Math.max(start.length, text.length) > lengthMax
  return { format, isGuess, text: cut(text, lengthMax), isCut, bytes: data.length, schemaId, note }
}

/** Whether the text is JSON that a decoder produced. */
export const isDocument = ({ format }: Decoded): boolean =>
  format !== 'null' && format !== 'text' && format !== 'hex' && !isJavaFormat(format)

/** Truncates without splitting a surrogate pair. */
export const cut = (text: string, lengthMax: number): string => text.slice(0, lengthMax).replace(/[\ud800-\udbff]$/, '')

/** Text above this length is classified as JSON by its brackets alone, because parsing it would use too much memory. */
const PARSED_LENGTH_MAX = 1 << 20

function isJson(text: string): boolean {
  const trimmed = text.trim()
  if (!['{}', '[]'].includes(`${trimmed.at(0)}${trimmed.at(-1)}`)) return false
  return text.length > PARSED_LENGTH_MAX || tryParseJson(text) !== undefined
}
