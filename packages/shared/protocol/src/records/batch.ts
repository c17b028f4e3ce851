import { combineCrc32c, COMBINED_BYTES_MIN, crc32cOfRange } from '../crc32c.ts'
import { readInt16BE, readInt32BE, readUInt32BE } from '../wire/big-endian.ts'
import { readInt64, writeInt64 } from '../wire/int64.ts'
import { ATTRIBUTE, BATCH, BATCH_HEADER_BYTES, BATCH_OVERHEAD_BYTES } from './layout.ts'

/**
 * These functions read a batch's fields in place. `at` is the start of the batch, and 61 bytes must be available. An
 * int64 beyond 2^53 is rounded, but `validateProduceBatch` rejects batches that contain such values.
 */
export const baseOffsetOf = (buffer: Buffer, at = 0): number => readInt64(buffer, at + BATCH.BASE_OFFSET)
export const leaderEpochOf = (buffer: Buffer, at = 0): number => readInt32BE(buffer, at + BATCH.LEADER_EPOCH)
export const magicOf = (buffer: Buffer, at = 0): number => buffer.readInt8(at + BATCH.MAGIC)
export const crcOf = (buffer: Buffer, at = 0): number => readUInt32BE(buffer, at + BATCH.CRC)
export const attributesOf = (buffer: Buffer, at = 0): number => readInt16BE(buffer, at + BATCH.ATTRIBUTES)
export const lastOffsetDeltaOf = (buffer: Buffer, at = 0): number => readInt32BE(buffer, at + BATCH.LAST_OFFSET_DELTA)
const baseTimestampOf = (buffer: Buffer, at = 0): number => readInt64(buffer, at + BATCH.BASE_TIMESTAMP)
export const maxTimestampOf = (buffer: Buffer, at = 0): number => readInt64(buffer, at + BATCH.MAX_TIMESTAMP)
export const producerIdOf = (buffer: Buffer, at = 0): number => readInt64(buffer, at + BATCH.PRODUCER_ID)
export const producerEpochOf = (buffer: Buffer, at = 0): number => readInt16BE(buffer, at + BATCH.PRODUCER_EPOCH)
export const baseSequenceOf = (buffer: Buffer, at = 0): number => readInt32BE(buffer, at + BATCH.BASE_SEQUENCE)
export const recordCountOf = (buffer: Buffer, at = 0): number => readInt32BE(buffer, at + BATCH.COUNT)

export const lastOffsetOf = (buffer: Buffer, at = 0): number => baseOffsetOf(buffer, at) + lastOffsetDeltaOf(buffer, at)

/** The total size of the batch according to its length field. Only the first 12 bytes need to be available. */
export const batchBytesOf = (buffer: Buffer, at = 0): number =>
  readInt32BE(buffer, at + BATCH.LENGTH) + BATCH_OVERHEAD_BYTES

export const compressionOf = (attributes: number): number => attributes & ATTRIBUTE.COMPRESSION_MASK
export const isTransactional = (attributes: number): boolean => (attributes & ATTRIBUTE.TRANSACTIONAL) !== 0
export const isControl = (attributes: number): boolean => (attributes & ATTRIBUTE.CONTROL) !== 0
export const hasLogAppendTime = (attributes: number): boolean => (attributes & ATTRIBUTE.LOG_APPEND_TIME) !== 0

/** Whether the base timestamp field holds the delete horizon, after which compaction may remove data (KIP-534). */
export const hasDeleteHorizon = (attributes: number): boolean => (attributes & ATTRIBUTE.DELETE_HORIZON) !== 0

/** All fields of a batch header, for callers that need most of them. This allocates one object per batch. */
export interface BatchHeader {
  /** The batch's position in its buffer, and its size. */
  readonly position: number
  readonly sizeBytes: number
  readonly baseOffset: number
  readonly lastOffset: number
  readonly leaderEpoch: number
  readonly attributes: number
  readonly baseTimestamp: number
  readonly maxTimestamp: number
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly count: number
}

export function readBatchHeader(buffer: Buffer, at = 0): BatchHeader {
  const baseOffset = baseOffsetOf(buffer, at)
  return {
    position: at,
    sizeBytes: batchBytesOf(buffer, at),
    baseOffset,
    lastOffset: baseOffset + lastOffsetDeltaOf(buffer, at),
    leaderEpoch: leaderEpochOf(buffer, at),
    attributes: attributesOf(buffer, at),
    baseTimestamp: baseTimestampOf(buffer, at),
    maxTimestamp: maxTimestampOf(buffer, at),
    producerId: producerIdOf(buffer, at),
    producerEpoch: producerEpochOf(buffer, at),
    baseSequence: baseSequenceOf(buffer, at),
    count: recordCountOf(buffer, at)
  }
}

/** Whether the buffer contains a complete batch with a valid length at `at`. */
export function hasWholeBatch(buffer: Buffer, at: number): boolean {
  if (buffer.length - at < BATCH_HEADER_BYTES) return false
  const bytes = batchBytesOf(buffer, at)
  return bytes >= BATCH_HEADER_BYTES && bytes <= buffer.length - at
}

/** Yields the headers of the complete batches in `records`, in order. Stops before a truncated batch. */
export function* batchesOf(records: Buffer): Generator<BatchHeader> {
  for (let at = 0; hasWholeBatch(records, at); at += batchBytesOf(records, at)) yield readBatchHeader(records, at)
}

export function computeCrc(buffer: Buffer, at = 0): number {
  return crc32cOfRange(buffer, at + BATCH.ATTRIBUTES, at + batchBytesOf(buffer, at))
}

export const hasValidCrc = (buffer: Buffer, at = 0): boolean => computeCrc(buffer, at) === crcOf(buffer, at)

/**
 * Computes the CRC-32C of consecutive complete batches. `before` is the checksum of the preceding bytes. For a large
 * batch, the stored CRC is used instead of reading the records, so the stored CRC must be valid.
 */
export function crcOfBatches(batches: Buffer, before = 0): number {
  let crc = before
  /** The checksum so far covers the bytes before this position. */
  let covered = 0
  for (let at = 0; at < batches.length;) {
    const end = at + batchBytesOf(batches, at)
    if (end - at >= COMBINED_BYTES_MIN) {
      const attributesAt = at + BATCH.ATTRIBUTES
      crc = combineCrc32c(crc32cOfRange(batches, covered, attributesAt, crc), crcOf(batches, at), end - attributesAt)
      covered = end
    }
    at = end
  }
  return crc32cOfRange(batches, covered, batches.length, crc)
}

/** Sets the base offset, which is not covered by the CRC. */
export function setBaseOffset(buffer: Buffer, at: number, offset: number): void {
  writeInt64(buffer, at + BATCH.BASE_OFFSET, offset)
}

/** Sets the partition leader epoch, which is not covered by the CRC. */
export function setLeaderEpoch(buffer: Buffer, at: number, epoch: number): void {
  buffer.writeInt32BE(epoch, at + BATCH.LEADER_EPOCH)
}

/** Sets the timestamp of all records to the append time (message.timestamp.type=LogAppendTime) and updates the CRC. */
export function setLogAppendTime(buffer: Buffer, at: number, timestamp: number): void {
  buffer.writeInt16BE(attributesOf(buffer, at) | ATTRIBUTE.LOG_APPEND_TIME, at + BATCH.ATTRIBUTES)
  writeInt64(buffer, at + BATCH.MAX_TIMESTAMP, timestamp)
  buffer.writeUInt32BE(computeCrc(buffer, at), at + BATCH.CRC)
}
