import { isCompressionCodec } from '../compression/codec.ts'
import { compress } from '../compression/compression.ts'
import { writeInt64 } from '../wire/int64.ts'
import { malformed } from '../wire/protocol-error.ts'
import { Reader } from '../wire/reader.ts'
import { type BatchHeader, compressionOf, computeCrc, hasLogAppendTime } from './batch.ts'
import { ATTRIBUTE, BATCH, BATCH_HEADER_BYTES, BATCH_OVERHEAD_BYTES } from './layout.ts'
import { openRecords } from './read.ts'
import { type SkimmedRecord, skimRecord } from './skim-record.ts'
import { putVarint, putVarlong, readVarint, readVarlong, varintBytes, varlongBytes } from './varint.ts'

/** The uncompressed records of a batch, and the position of each record. */
export interface SkimmedRecords {
  readonly bytes: Buffer
  readonly records: readonly SkimmedRecord[]
}

/** Like `recordsOf`, but does not decode the records. Intended for processing millions of records. */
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

/**
 * Returns a batch that contains only the selected records, unchanged. The header's offsets, leader epoch and producer
 * fields are preserved. `deleteHorizon` is the time after which compaction may remove the batch or its tombstones. It
 * is stored in place of the base timestamp (KIP-534).
 */
export function keepRecords(
  batch: Buffer,
  header: BatchHeader,
  kept: SkimmedRecords & { readonly deleteHorizon: number | undefined }
): Buffer {
  const baseTimestamp = kept.deleteHorizon ?? header.baseTimestamp
  const packed = pack(kept, header.baseTimestamp - baseTimestamp)
  const codec = compressionOf(header.attributes)
  const left = Buffer.concat([
    batch.subarray(header.position, header.position + BATCH_HEADER_BYTES),
    isCompressionCodec(codec) ? compress(codec, packed) : packed
  ])
  left.writeInt32BE(left.length - BATCH_OVERHEAD_BYTES, BATCH.LENGTH)
  if (kept.deleteHorizon !== undefined)
    left.writeInt16BE(header.attributes | ATTRIBUTE.DELETE_HORIZON, BATCH.ATTRIBUTES)
  writeInt64(left, BATCH.BASE_TIMESTAMP, baseTimestamp)
  writeInt64(left, BATCH.MAX_TIMESTAMP, maxTimestampOf(header, kept.records))
  left.writeInt32BE(kept.records.length, BATCH.COUNT)
  left.writeUInt32BE(computeCrc(left), BATCH.CRC)
  return left
}

function maxTimestampOf(header: BatchHeader, records: readonly SkimmedRecord[]): number {
  if (hasLogAppendTime(header.attributes)) return header.maxTimestamp
  let latest = -Infinity
  for (const { timestampDelta } of records) latest = Math.max(latest, timestampDelta)
  return header.baseTimestamp + latest
}

/** Concatenates the records, adding `shift` to each timestamp delta. */
function pack({ bytes, records }: SkimmedRecords, shift: number): Buffer {
  if (shift !== 0) return Buffer.concat(records.map((record) => shiftTimestamp(bytes, record, shift)))
  const runs: Buffer[] = []
  for (let first = 0; first < records.length;) {
    let next = first + 1
    while (next < records.length && records[next]!.start === records[next - 1]!.end) next++
    runs.push(bytes.subarray(records[first]!.start, records[next - 1]!.end))
    first = next
  }
  return Buffer.concat(runs)
}

function shiftTimestamp(bytes: Buffer, { start, end }: SkimmedRecord, shift: number): Buffer {
  const reader = new Reader(bytes, { start })
  readVarint(reader)
  const attributes = reader.int8()
  const delta = readVarlong(reader) + shift
  const rest = bytes.subarray(reader.position, end)
  const length = 1 + varlongBytes(delta) + rest.length
  const shifted = Buffer.allocUnsafe(varintBytes(length) + length)
  let at = putVarint(shifted, 0, length)
  shifted[at++] = attributes
  at = putVarlong(shifted, at, delta)
  rest.copy(shifted, at)
  return shifted
}
