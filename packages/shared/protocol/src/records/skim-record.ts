import { malformed } from '../wire/protocol-error.ts'
import { Reader } from '../wire/reader.ts'
import { readVarint, readVarlong } from './varint.ts'

/** The position of a record within the uncompressed records of its batch. */
export interface SkimmedRecord {
  /** The position of the record's length field. */
  readonly start: number
  readonly end: number
  /** The value of the length field, which does not count the field itself. */
  readonly length: number
  readonly timestampDelta: number
  readonly offsetDelta: number
  readonly keyStart: number
  /** -1 if the key is null. */
  readonly keyBytes: number
  readonly valueStart: number
  /** -1 if the value is null. */
  readonly valueBytes: number
  readonly headerCount: number
}

/** Skips over one record without decoding its key, value or headers. */
export function skimRecord(reader: Reader, headersMax = Infinity): SkimmedRecord {
  const start = reader.position
  const length = readVarint(reader)
  const end = reader.position + length
  if (length < 0 || end > reader.end) throw malformed(`it has a length of ${length} bytes`)
  reader.int8() // record attributes, currently unused
  const timestampDelta = readVarlong(reader)
  const offsetDelta = readVarint(reader)
  const keyBytes = skipBytes(reader, -1)
  const keyStart = reader.position - Math.max(keyBytes, 0)
  const valueBytes = skipBytes(reader, -1)
  const valueStart = reader.position - Math.max(valueBytes, 0)
  const headers = readVarint(reader)
  if (headers < 0 || headers > headersMax) throw malformed(`it has ${headers} headers`)
  for (let left = headers; left > 0; left--) {
    skipBytes(reader, 0)
    skipBytes(reader, -1)
  }
  if (reader.position !== end)
    throw malformed(`its length is ${length} bytes, which does not match the size of its fields`)
  return {
    start,
    end,
    length,
    timestampDelta,
    offsetDelta,
    keyStart,
    keyBytes,
    valueStart,
    valueBytes,
    headerCount: headers
  }
}

/** Returns the value of the last header with this name, if any. `records` is the buffer that contains the record. */
export function headerOf(records: Buffer, record: SkimmedRecord, name: Buffer): Buffer | null | undefined {
  const start = record.valueStart + Math.max(record.valueBytes, 0)
  if (record.end - start < name.length) return undefined
  const reader = new Reader(records)
  reader.position = start
  let value: Buffer | null | undefined
  for (let left = readVarint(reader); left > 0; left--) {
    const keyBytes = skipBytes(reader, 0)
    const isNamed = keyBytes === name.length && name.compare(records, reader.position - keyBytes, reader.position) === 0
    const valueBytes = skipBytes(reader, -1)
    if (isNamed) value = valueBytes === -1 ? null : records.subarray(reader.position - valueBytes, reader.position)
  }
  return value
}

/** Returns the length, which is -1 for null. */
function skipBytes(reader: Reader, lengthMin: -1 | 0): number {
  const length = readVarint(reader)
  if (length < lengthMin || length > reader.remaining) throw malformed(`a field has a length of ${length} bytes`)
  if (length > 0) reader.position += length
  return length
}
