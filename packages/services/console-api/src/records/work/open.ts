import type { KafkaRecord } from '@gregor/protocol'
import { schemaHeaders } from '@gregor/schemas'
import type { DatumDraft, OpenedRecord, RecordDraft } from '../answers.ts'
import { cut, datumOf, type Decode, type Decoded, decodePlain, hexText } from './decode.ts'

const valueLength = 256 << 10
const keyLength = 16 << 10
const headersMax = 100
/** The values of all headers share this, so a single stack trace is shown whole. */
const headersLength = 128 << 10
const headerKeyLength = 300

/** A record with as much text as a page shows without delay. */
export function openRecord(partition: number, record: KafkaRecord, decode: Decode, forForm: Decode): OpenedRecord {
  const headers = record.headers.slice(0, headersMax)
  return {
    partition,
    offset: String(record.offset),
    timestamp: record.timestamp,
    key: datumOf(decode(record, 'key'), keyLength, { indent: true }),
    value: datumOf(decode(record, 'value'), valueLength, { indent: true }),
    headerCount: record.headers.length,
    headers: headers.map(({ key, value }) => ({
      key: cut(key, headerKeyLength),
      value: datumOf(decodePlain(value), Math.floor(headersLength / headers.length))
    })),
    draft: draftOf(record, forForm)
  }
}

function recordBytes({ key, value, headers }: KafkaRecord): number {
  const own = (key?.length ?? 0) + (value?.length ?? 0)
  return headers.reduce((sum, header) => sum + header.key.length + (header.value?.length ?? 0), own)
}

function draftOf(record: KafkaRecord, decode: Decode): RecordDraft | null {
  if (record.headers.length > headersMax || recordBytes(record) > valueLength) return null
  const sides = { key: datumDraft(decode(record, 'key')), value: datumDraft(decode(record, 'value')) }
  if (sides.key.text.length + sides.value.text.length > valueLength) return null
  // The form names a schema by a prefix. With the header too, readers would take the prefix for data.
  const replaced: string[] = (['key', 'value'] as const)
    .filter((side) => sides[side].encoding === 'schema')
    .map((side) => schemaHeaders[side])
  const headers = record.headers.filter(({ key }) => !replaced.includes(key))
  return { ...sides, headers: headers.map(({ key, value }) => ({ key, value: datumDraft(decodePlain(value)) })) }
}

function datumDraft({ format, data, text, schemaId, message, original }: Decoded): DatumDraft {
  if (schemaId !== undefined) return { isNull: false, encoding: 'schema', text, schemaId, message, original }
  if (format === 'hex') return { isNull: false, encoding: 'hex', text: hexText(data) }
  return { isNull: format === 'null', encoding: 'text', text }
}
