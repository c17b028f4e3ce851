import { isUtf8 } from 'node:buffer'
import { parseJson } from '@gregor/data'
import type { KafkaRecord } from '@gregor/protocol'
import { csvLine } from '../formats/csv.ts'
import { isJavaFormat } from '../formats/java.ts'
import { numberJson } from '../formats/json-text.ts'
import type { SaveFormat } from '../responses.ts'
import { type Decode, type Decoded, isDocument } from './decode.ts'

interface SavedSource {
  readonly topic: string
  readonly partition: number
  readonly format: SaveFormat
}

/** Formats a complete record as one line of a saved file. */
export function savedLine({ topic, partition, format }: SavedSource, record: KafkaRecord, decode: Decode): string {
  const { offset, timestamp } = record
  const place = { topic, partition, offset, timestamp }
  const headers = record.headers.map(({ key, value }) => ({ key, value: exactly(value) }))
  if (format === 'exact')
    return `${JSON.stringify({ ...place, key: exactly(record.key), value: exactly(record.value), headers })}\n`
  const [key, value] = [decode(record, 'key'), decode(record, 'value')]
  if (format === 'jsonl') {
    const rest = JSON.stringify({ headers, keyFormat: labelOf(key), valueFormat: labelOf(value) })
    return `${JSON.stringify(place).slice(0, -1)},"key":${jsonOf(key)},"value":${jsonOf(value)},${rest.slice(1)}\n`
  }
  const row = {
    topic,
    partition: String(partition),
    offset: String(offset),
    timestamp: timestamp < 0 ? '' : (new Date(timestamp).toJSON() ?? String(timestamp)),
    key: cellOf(key),
    value: cellOf(value),
    headers: headers.length === 0 ? '' : JSON.stringify(headers),
    key_format: labelOf(key),
    value_format: labelOf(value)
  }
  return csvLine(row, format)
}

/**
 * Uses the same notation as `gregor consume --json`, so `gregor produce --lines json` can restore the original bytes.
 */
const exactly = (data: Buffer | null) => data && (isUtf8(data) ? data.toString() : { base64: data.toString('base64') })

/** A note on a text result means that the data was forcibly decoded as text, and any invalid bytes were replaced. */
const isBinary = ({ format, note, data }: Decoded): boolean =>
  format === 'hex' || (format === 'text' && note !== undefined && (!isUtf8(data) || data.includes(0)))

function labelOf(decoded: Decoded): string {
  if (isBinary(decoded)) return 'base64'
  return decoded.isGuess ? `${decoded.format} (guess)` : decoded.format
}

const cellOf = (decoded: Decoded): string => (isBinary(decoded) ? decoded.data.toString('base64') : decoded.text)

/**
 * JSON that is nested deeper than this is saved as a string, because one such line would stop `jq` or Python from
 * reading the file.
 */
const EMBEDDED_DEPTH_MAX = 120

/** JSON is embedded verbatim, so that numbers keep all of their digits. */
function jsonOf(decoded: Decoded): string {
  const { format, data, text } = decoded
  if (format === 'null') return 'null'
  if (isBinary(decoded)) return JSON.stringify({ base64: data.toString('base64') })
  if (isJavaFormat(format) && format !== 'UUID') return numberJson(text)
  const isEmbedded = (isDocument(decoded) || /^\s*[[{]/.test(text)) && parseJson(text, EMBEDDED_DEPTH_MAX).ok
  return isEmbedded ? text.replaceAll(/[\r\n]\s*/g, '') : JSON.stringify(text)
}
