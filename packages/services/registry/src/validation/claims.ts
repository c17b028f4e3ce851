import { readPayload, readSchemaTag, schemaHeaders, type SchemaTag } from '@gregor/data'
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

export type Field = 'key' | 'value'

export class Claim {
  readonly tag: SchemaTag | undefined
  readonly #data: Buffer
  readonly #header: Buffer | undefined

  constructor(data: Buffer, header: Buffer | undefined) {
    this.tag = readSchemaTag(data, header)
    this.#data = data
    this.#header = header
  }

  /** The message indexes within a Protobuf schema, such as `1.0`. */
  get messageIndexes(): string | undefined {
    return readPayload('PROTOBUF', this.#data, this.#header)?.indexes?.join('.')
  }
}

/** A tiny batch can hold millions of empty headers. Limit them, because parsing does not yield to the event loop. */
const HEADERS_MAX = 100_000
const headerNames = { key: Buffer.from(schemaHeaders.key), value: Buffer.from(schemaHeaders.value) }

/** Iterates over the records of an uncompressed batch. Throws a ProtocolError on a malformed record. */
export function* recordsIn(batch: Buffer): Generator<SkimmedRecord> {
  const reader = new Reader(batch)
  reader.position = BATCH_HEADER_BYTES
  for (let left = recordCountOf(batch); left > 0; left--) yield skimRecord(reader, HEADERS_MAX)
  if (reader.remaining > 0) throw new ProtocolError(ErrorCode.INVALID_RECORD, 'trailing bytes after the last record')
}

/** Returns undefined if the field is null, because a tombstone has no schema. */
export function claimOf(batch: Buffer, record: SkimmedRecord, field: Field): Claim | undefined {
  const start = field === 'key' ? record.keyStart : record.valueStart
  const length = field === 'key' ? record.keyBytes : record.valueBytes
  if (length === -1) return undefined
  return new Claim(batch.subarray(start, start + length), headerOf(batch, record, headerNames[field]) ?? undefined)
}
