import { isCompressionCodec } from '../compression/codec.ts'
import { compress } from '../compression/compression.ts'
import { writeInt64 } from '../wire/int64.ts'
import { malformed } from '../wire/protocol-error.ts'
import { Reader } from '../wire/reader.ts'
import { type BatchHeader, compressionOf, computeCrc, hasLogAppendTime } from './batch.ts'
import { ATTRIBUTE, BATCH, BATCH_HEADER_BYTES, BATCH_OVERHEAD_BYTES } from './layout.ts'
import { openRecords } from './read.ts'
import { type SkimmedRecord, skimRecord } from './skim-record.ts'
import { putVarint, putVarlong, readVarint, readVarlong, varlongBytes } from './varint.ts'

/** The uncompressed records of a batch, and the position of each record. */
export interface SkimmedRecords {
  readonly bytes: Buffer
  readonly records: readonly SkimmedRecord[]
}

/** Like `recordsOf`, but does not decode the records. The list takes about 100 bytes per record. */
export function skimRecords(batch: Buffer, header: BatchHeader, decompressedBytesMax: number): SkimmedRecords {
  const records: SkimmedRecord[] = []
  const bytes = visitRecords(batch, header, decompressedBytesMax, (record) => records.push(record))
  return { bytes, records }
}

/** Calls `visit` with the uncompressed bytes and the position of each record. Returns the uncompressed bytes. */
export function visitRecords(
  batch: Buffer,
  header: BatchHeader,
  decompressedBytesMax: number,
  visit: (record: SkimmedRecord, bytes: Buffer) => void
): Buffer {
  const reader = openRecords(batch, header, decompressedBytesMax)
  for (let left = header.count; left > 0; left--) visit(skimRecord(reader), reader.buffer)
  if (reader.remaining > 0) throw malformed(`${reader.remaining} bytes follow the last record`)
  return reader.buffer
}

/** The records of a batch that compaction keeps. */
interface KeptRecords {
  /** All records of the batch, uncompressed and valid. */
  readonly bytes: Buffer
  readonly isKept: (index: number) => boolean
  /** The time after which compaction may remove the batch or its tombstones. It replaces the base timestamp (KIP-534). */
  readonly deleteHorizon: number | undefined
}

/** A timestamp delta can grow by 9 bytes, and the length of its record by one. */
const GROWTH_BYTES_MAX = 10

/**
 * Returns a batch that contains only the selected records, unchanged. The header's offsets, leader epoch and producer
 * fields are preserved. Holds no object per record, because a small batch can decompress to millions of records.
 */
export function keepRecords(batch: Buffer, header: BatchHeader, kept: KeptRecords): Buffer {
  const baseTimestamp = kept.deleteHorizon ?? header.baseTimestamp
  const { packed, count, latestDelta } = pack(header, kept, header.baseTimestamp - baseTimestamp)
  const codec = compressionOf(header.attributes)
  const left = Buffer.concat([
    batch.subarray(header.position, header.position + BATCH_HEADER_BYTES),
    isCompressionCodec(codec) ? compress(codec, packed) : packed
  ])
  left.writeInt32BE(left.length - BATCH_OVERHEAD_BYTES, BATCH.LENGTH)
  if (kept.deleteHorizon !== undefined)
    left.writeInt16BE(header.attributes | ATTRIBUTE.DELETE_HORIZON, BATCH.ATTRIBUTES)
  writeInt64(left, BATCH.BASE_TIMESTAMP, baseTimestamp)
  const maxTimestamp = hasLogAppendTime(header.attributes) ? header.maxTimestamp : header.baseTimestamp + latestDelta
  writeInt64(left, BATCH.MAX_TIMESTAMP, maxTimestamp)
  left.writeInt32BE(count, BATCH.COUNT)
  left.writeUInt32BE(computeCrc(left), BATCH.CRC)
  return left
}

/** Concatenates the kept records, adding `shift` to each timestamp delta. */
function pack(header: BatchHeader, { bytes, isKept }: KeptRecords, shift: number) {
  const packed = Buffer.allocUnsafe(bytes.length + (shift === 0 ? 0 : header.count * GROWTH_BYTES_MAX))
  const reader = new Reader(bytes)
  let [at, count, latestDelta] = [0, 0, -Infinity]
  for (let index = 0; index < header.count; index++) {
    const record = skimRecord(reader)
    if (!isKept(index)) continue
    count++
    latestDelta = Math.max(latestDelta, record.timestampDelta)
    if (shift === 0) at += bytes.copy(packed, at, record.start, record.end)
    else at = putShifted(packed, at, { bytes, record, shift })
  }
  return { packed: packed.subarray(0, at), count, latestDelta }
}

/** Returns the position after the record. */
function putShifted(
  target: Buffer,
  position: number,
  { bytes, record, shift }: { readonly bytes: Buffer; readonly record: SkimmedRecord; readonly shift: number }
): number {
  const reader = new Reader(bytes, { start: record.start })
  readVarint(reader)
  const attributes = reader.int8()
  const delta = readVarlong(reader) + shift
  let at = putVarint(target, position, 1 + varlongBytes(delta) + record.end - reader.position)
  target[at++] = attributes
  at = putVarlong(target, at, delta)
  return at + bytes.copy(target, at, reader.position, record.end)
}
