import type { KafkaRecord } from '@gregor/protocol'
import type { DatumDraft, OpenedRecord, RecordDraft } from '../responses.ts'
import { cut, datumOf, type Decode, decodeAs, type Decoded, decodePlain, hexText } from './decode.ts'

const VALUE_LENGTH = 256 << 10
const KEY_LENGTH = 16 << 10
const HEADERS_MAX = 100
/** All header values share this budget, so that a single large header, such as a stack trace, can be shown in full. */
const HEADERS_LENGTH = 128 << 10
const HEADER_KEY_LENGTH = 300

/** Renders a record. Truncates the text so that the page stays responsive. */
export function openRecord(partition: number, record: KafkaRecord, decode: Decode, forForm: Decode): OpenedRecord {
  const headers = record.headers.slice(0, HEADERS_MAX)
  return {
    partition,
    offset: String(record.offset),
    timestamp: record.timestamp,
    key: datumOf(decode(record, 'key'), KEY_LENGTH, { indent: true }),
    value: datumOf(decode(record, 'value'), VALUE_LENGTH, { indent: true }),
    headerCount: record.headers.length,
    headers: headers.map(({ key, value }) => ({
      key: cut(key, HEADER_KEY_LENGTH),
      value: datumOf(decodeAs(value), Math.floor(HEADERS_LENGTH / headers.length))
    })),
    draft: draftOf(partition, record, forForm)
  }
}

export function recordBytes({ key, value, headers }: KafkaRecord): number {
  const own = (key?.length ?? 0) + (value?.length ?? 0)
  return headers.reduce((sum, header) => sum + header.key.length + (header.value?.length ?? 0), own)
}

function draftOf(partition: number, record: KafkaRecord, decode: Decode): RecordDraft | null {
  if (record.headers.length > HEADERS_MAX || recordBytes(record) > VALUE_LENGTH) return null
  if (record.headers.some(({ rawKey }) => rawKey !== undefined)) return null
  const sides = { key: datumDraft(decode(record, 'key')), value: datumDraft(decode(record, 'value')) }
  if (sides.key.text.length + sides.value.text.length > VALUE_LENGTH) return null
  const headers = record.headers.map(({ key, value }) => ({ key, value: datumDraft(decodePlain(value)) }))
  return { partition, ...sides, headers }
}

function datumDraft({ format, data, text, schemaId, message, original, prefix }: Decoded): DatumDraft {
  if (schemaId !== undefined) return { isNull: false, encoding: 'schema', text, schemaId, message, original, prefix }
  if (format === 'null') return { isNull: true, encoding: 'text', text }
  return format === 'text' || format === 'Connect JSON'
    ? { isNull: false, encoding: 'text', text: data.toString() }
    : { isNull: false, encoding: 'hex', text: hexText(data) }
}
