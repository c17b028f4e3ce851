import {
  BATCH_HEADER_BYTES,
  ErrorCode,
  headerOf,
  ProtocolError,
  Reader,
  recordCountOf,
  type SkimmedRecord,
  skimRecord
} from '@gregor/protocol'
import { readPayload, readSchemaTag, schemaHeaders, type SchemaTag } from '@gregor/schemas'

export type Field = 'key' | 'value'

/** What the key or value of a record says about its schema. */
export class Claim {
  readonly tag: SchemaTag | undefined
  readonly #data: Buffer
  readonly #header: Buffer | undefined

  constructor(data: Buffer, header: Buffer | undefined) {
    this.tag = readSchemaTag(data, header)
    this.#data = data
    this.#header = header
  }

  /** Which message of a Protobuf schema it is, as in `1.0`. */
  get messageIndexes(): string | undefined {
    return readPayload('PROTOBUF', this.#data, this.#header)?.indexes?.join('.')
  }
}

/** A record is read in one turn of the event loop, and millions of empty headers compress to almost nothing. */
const HEADERS_MAX = 100_000
const headerNames = { key: Buffer.from(schemaHeaders.key), value: Buffer.from(schemaHeaders.value) }

/** The records of an uncompressed batch. Throws a ProtocolError at one that is malformed. */
export function* recordsIn(batch: Buffer): Generator<SkimmedRecord> {
  const reader = new Reader(batch)
  reader.position = BATCH_HEADER_BYTES
  for (let left = recordCountOf(batch); left > 0; left--) yield skimRecord(reader, HEADERS_MAX)
  if (reader.remaining > 0) throw new ProtocolError(ErrorCode.INVALID_RECORD, 'trailing bytes after the last record')
}

/** Undefined where the field is null: a tombstone has no schema. */
export function claimOf(batch: Buffer, record: SkimmedRecord, field: Field): Claim | undefined {
  const start = field === 'key' ? record.keyStart : record.valueStart
  const length = field === 'key' ? record.keyBytes : record.valueBytes
  if (length === -1) return undefined
  return new Claim(batch.subarray(start, start + length), headerOf(batch, record, headerNames[field]) ?? undefined)
}
