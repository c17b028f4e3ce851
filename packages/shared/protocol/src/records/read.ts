import { isUtf8 } from 'node:buffer'
import { isCompressionCodec } from '../compression/codec.ts'
import { decompress } from '../compression/compression.ts'
import { ErrorCode } from '../errors.ts'
import { ProtocolError } from '../wire/protocol-error.ts'
import { Reader } from '../wire/reader.ts'
import {
  attributesOf,
  type BatchHeader,
  compressionOf,
  hasLogAppendTime,
  hasValidCrc,
  readBatchHeader
} from './batch.ts'
import { BATCH_HEADER_BYTES, RECORD_BYTES_MIN } from './layout.ts'
import type { KafkaRecord, RecordHeader } from './record.ts'
import { readVarint, readVarlong } from './varint.ts'

/** The decompressed size up to which a broker reads a stored batch. At the default memory limit, it accepts less. */
export const UNPACKED_BYTES_MAX = 64 * 1024 * 1024

/**
 * Yields the records of the batch at `at`, decompressing them if necessary. Use this only for tools, compaction,
 * conversions and the replay of internal topics. The produce and fetch paths never build such objects. Throws a
 * ProtocolError with CORRUPT_MESSAGE if the batch is invalid, or with MESSAGE_TOO_LARGE if it decompresses to more than
 * `decompressedBytesMax`. A broker must set `skipsHeaders` for what clients have written, because a small batch can
 * hold millions of headers, and each takes about a hundred bytes as an object.
 */
export function* recordsOf(
  buffer: Buffer,
  options: { readonly at?: number; readonly decompressedBytesMax: number; readonly skipsHeaders?: boolean }
): Generator<KafkaRecord> {
  const header = readBatchHeader(buffer, options.at)
  yield* readRecords(
    openRecords(buffer, header, options.decompressedBytesMax),
    header,
    options.skipsHeaders ? 'skip' : Infinity
  )
}

/** Like `recordsOf`, for callers that track their memory. `bytes` is the uncompressed size of the records. */
export function openBatch(
  buffer: Buffer,
  header: BatchHeader,
  { bytesMax, headersMax }: { readonly bytesMax: number; readonly headersMax: number }
): { readonly bytes: number; readonly records: Generator<KafkaRecord> } {
  const reader = openRecords(buffer, header, bytesMax)
  return { bytes: reader.remaining, records: readRecords(reader, header, headersMax) }
}

/** Decodes one record of a decompressed batch. A record that is copied does not keep the batch in memory. */
export function recordAt(
  records: Buffer,
  { start, end }: { readonly start: number; readonly end: number },
  header: BatchHeader,
  { copies }: { readonly copies: boolean }
): KafkaRecord {
  const bytes = records.subarray(start, end)
  return readRecord(new Reader(copies ? Buffer.from(bytes) : bytes), header, Infinity)
}

type HeadersMax = number | 'skip'

function* readRecords(reader: Reader, header: BatchHeader, headersMax: HeadersMax): Generator<KafkaRecord> {
  for (let left = header.count; left > 0; left--) yield readRecord(reader, header, headersMax)
  if (reader.remaining > 0) throw corrupt(header, `${reader.remaining} bytes follow the last record`)
}

/** All decoding of a batch's records starts here, so this is where the checksum is verified. */
export function openRecords(buffer: Buffer, header: BatchHeader, bytesMax: number): Reader {
  if (!hasValidCrc(buffer, header.position)) throw corrupt(header, 'it does not match its checksum')
  const codec = compressionOf(attributesOf(buffer, header.position))
  if (!isCompressionCodec(codec)) throw corrupt(header, `unknown compression type ${codec}`)
  const compressed = buffer.subarray(header.position + BATCH_HEADER_BYTES, header.position + header.sizeBytes)
  const reader = new Reader(decompress(codec, compressed, bytesMax))
  if (header.count < 0 || header.count * RECORD_BYTES_MIN > reader.remaining) {
    throw corrupt(header, `${header.count} records do not fit in ${reader.remaining} bytes`)
  }
  return reader
}

function readRecord(reader: Reader, header: BatchHeader, headersMax: HeadersMax): KafkaRecord {
  try {
    return parseRecord(reader, header, headersMax)
  } catch (cause) {
    throw corrupt(header, 'a record cannot be read', cause)
  }
}

function parseRecord(reader: Reader, header: BatchHeader, headersMax: HeadersMax): KafkaRecord {
  const length = readVarint(reader)
  const end = reader.position + length
  reader.int8() // record attributes, currently unused
  const timestampDelta = readVarlong(reader)
  const offset = header.baseOffset + readVarint(reader)
  const timestamp = hasLogAppendTime(header.attributes) ? header.maxTimestamp : header.baseTimestamp + timestampDelta
  const key = readBytes(reader)
  const value = readBytes(reader)
  const headers = headersMax === 'skip' ? skipHeaders(reader, end) : readHeaders(reader, headersMax)
  if (reader.position !== end) throw corrupt(header, `record at offset ${offset} does not match its declared length`)
  return { offset, timestamp, key, value, headers }
}

const NO_HEADERS: readonly RecordHeader[] = []

function skipHeaders(reader: Reader, end: number): readonly RecordHeader[] {
  if (end <= reader.position || end > reader.end) throw new RangeError('the headers do not fit')
  reader.position = end
  return NO_HEADERS
}

function readHeaders(reader: Reader, countMax: number): readonly RecordHeader[] {
  const count = readVarint(reader)
  if (count === 0) return NO_HEADERS
  if (count < 0 || count * 2 > reader.remaining)
    throw new RangeError(`${count} headers do not fit in ${reader.remaining} bytes`)
  if (count > countMax) throw new ProtocolError(ErrorCode.CORRUPT_MESSAGE, `a record has more than ${countMax} headers`)
  const headers: RecordHeader[] = []
  for (let left = count; left > 0; left--) {
    const key = readBytes(reader)
    if (key === null) throw new RangeError('a header key is null')
    const header = { key: key.toString('utf8'), value: readBytes(reader) }
    headers.push(header.key.includes('\ufffd') && !isUtf8(key) ? { ...header, rawKey: key } : header)
  }
  return headers
}

function readBytes(reader: Reader): Buffer | null {
  const length = readVarint(reader)
  if (length === -1) return null
  if (length < 0) throw new RangeError(`length ${length}`)
  return reader.view(length)
}

function corrupt(header: BatchHeader, what: string, cause?: unknown): ProtocolError {
  if (cause instanceof ProtocolError && cause.code === ErrorCode.CORRUPT_MESSAGE) return cause
  const message = `record batch at offset ${header.baseOffset}: ${what}`
  return new ProtocolError(ErrorCode.CORRUPT_MESSAGE, message, cause === undefined ? undefined : { cause })
}
