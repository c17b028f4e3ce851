import { invariant } from '@gregor/base'
import { CompressionCodec } from '../compression/codec.ts'
import { compress } from '../compression/compression.ts'
import { computeCrc, setBaseOffset, setLeaderEpoch } from './batch.ts'
import {
  ATTRIBUTE,
  BATCH,
  BATCH_HEADER_BYTES,
  BATCH_OVERHEAD_BYTES,
  MAGIC_V2,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  NO_SEQUENCE
} from './layout.ts'
import type { NewRecord } from './record.ts'
import { putVarint, putVarlong, varintBytes, varlongBytes } from './varint.ts'

/** The batch header fields that are not derived from the records. */
export interface BatchOptions {
  /** Defaults to 0, because the log assigns offsets. */
  readonly baseOffset?: number
  /** Defaults to -1, because the leader sets it. */
  readonly leaderEpoch?: number
  readonly compression?: CompressionCodec
  readonly producerId?: number
  readonly producerEpoch?: number
  readonly baseSequence?: number
  readonly transactional?: boolean
  readonly control?: boolean
  /** If set, all records get this timestamp instead of their own. */
  readonly logAppendTime?: number
  /** After this time, compaction may remove an end marker or a batch that contains only tombstones (KIP-534). */
  readonly deleteHorizon?: number
}

export interface NewBatch extends BatchOptions {
  /** Must not be empty. */
  readonly records: readonly NewRecord[]
}

/** The header fields that summarize the records. */
interface RecordsSummary {
  readonly count: number
  readonly lastOffsetDelta: number
  readonly baseTimestamp: number
  readonly maxTimestamp: number
}

/** Builds a batch that is ready to append. Used for the broker's own records, and by tools and tests. */
export function buildRecordBatch({ records, ...options }: NewBatch): Buffer {
  invariant(records.length > 0, 'a record batch must have at least one record')
  // Record timestamps are encoded relative to this value. If the batch has a delete horizon, the horizon is used as the
  // base timestamp.
  const baseTimestamp = options.deleteHorizon ?? records[0]!.timestamp
  return finishBatch(encodeRecords(records, baseTimestamp), {
    ...options,
    count: records.length,
    lastOffsetDelta: records.at(-1)!.offsetDelta ?? records.length - 1,
    baseTimestamp,
    maxTimestamp: latest(records)
  })
}

/** Builds a batch that occupies one offset but has no records, like those that compaction leaves behind. */
export function buildEmptyBatch(options: BatchOptions): Buffer {
  const summary = { count: 0, lastOffsetDelta: 0, baseTimestamp: -1, maxTimestamp: -1 }
  return putHeader(Buffer.alloc(BATCH_HEADER_BYTES), { ...options, ...summary })
}

/** Compresses the records and fills in the header. `plain` starts with the space reserved for the header. */
export function finishBatch(plain: Buffer, batch: BatchOptions & RecordsSummary): Buffer {
  const { compression = CompressionCodec.NONE } = batch
  if (compression === CompressionCodec.NONE) return putHeader(plain, batch)
  const compressed = compress(compression, plain.subarray(BATCH_HEADER_BYTES))
  return putHeader(Buffer.concat([plain.subarray(0, BATCH_HEADER_BYTES), compressed]), batch)
}

/** Reserves space for the header and encodes the records after it. */
function encodeRecords(records: readonly NewRecord[], baseTimestamp: number): Buffer {
  const lengths: number[] = []
  let bytes = BATCH_HEADER_BYTES
  for (const [index, record] of records.entries()) {
    const length = recordBytes(record, deltaOf(record, index, baseTimestamp))
    lengths.push(length)
    bytes += varintBytes(length) + length
  }
  const buffer = Buffer.allocUnsafe(bytes)
  let at: number = BATCH_HEADER_BYTES
  for (const [index, record] of records.entries()) {
    at = putVarint(buffer, at, lengths[index]!)
    at = putRecord(buffer, at, record, deltaOf(record, index, baseTimestamp))
  }
  invariant(at === bytes, 'the encoded records must match their computed size', { at, bytes })
  return buffer
}

/** A record's offset and timestamp relative to its batch header. */
interface RecordDelta {
  readonly offset: number
  readonly timestamp: number
}

function deltaOf({ offsetDelta, timestamp }: NewRecord, index: number, baseTimestamp: number): RecordDelta {
  return { offset: offsetDelta ?? index, timestamp: timestamp - baseTimestamp }
}

/** Returns the value of a record's length prefix. */
export function recordBytes({ key, value, headers = [] }: NewRecord, delta: RecordDelta): number {
  let bytes = 1 + varlongBytes(delta.timestamp) + varintBytes(delta.offset) + sizedBytes(key) + sizedBytes(value)
  bytes += varintBytes(headers.length)
  for (const header of headers) {
    const keyBytes = header.rawKey?.length ?? Buffer.byteLength(header.key)
    bytes += varintBytes(keyBytes) + keyBytes + sizedBytes(header.value)
  }
  return bytes
}

const sizedBytes = (value: Uint8Array | null): number => (value === null ? 1 : varintBytes(value.length) + value.length)

/** Writes everything that follows a record's length prefix. Returns the end position. */
export function putRecord(
  buffer: Buffer,
  start: number,
  { key, value, headers = [] }: NewRecord,
  delta: RecordDelta
): number {
  buffer[start] = 0
  let at = putVarlong(buffer, start + 1, delta.timestamp)
  at = putVarint(buffer, at, delta.offset)
  at = putBytes(buffer, at, key)
  at = putBytes(buffer, at, value)
  at = putVarint(buffer, at, headers.length)
  for (const header of headers) {
    at = putBytes(buffer, at, header.rawKey ?? Buffer.from(header.key))
    at = putBytes(buffer, at, header.value)
  }
  return at
}

function putBytes(buffer: Buffer, at: number, value: Uint8Array | null): number {
  if (value === null) return putVarint(buffer, at, -1)
  const start = putVarint(buffer, at, value.length)
  buffer.set(value, start)
  return start + value.length
}

function putHeader(buffer: Buffer, batch: BatchOptions & RecordsSummary): Buffer {
  const { producerId = NO_PRODUCER_ID, producerEpoch = NO_PRODUCER_EPOCH } = batch
  setBaseOffset(buffer, 0, batch.baseOffset ?? 0)
  buffer.writeInt32BE(buffer.length - BATCH_OVERHEAD_BYTES, BATCH.LENGTH)
  setLeaderEpoch(buffer, 0, batch.leaderEpoch ?? -1)
  buffer.writeInt8(MAGIC_V2, BATCH.MAGIC)
  buffer.writeInt16BE(attributesFor(batch), BATCH.ATTRIBUTES)
  buffer.writeInt32BE(batch.lastOffsetDelta, BATCH.LAST_OFFSET_DELTA)
  buffer.writeBigInt64BE(BigInt(batch.baseTimestamp), BATCH.BASE_TIMESTAMP)
  buffer.writeBigInt64BE(BigInt(batch.logAppendTime ?? batch.maxTimestamp), BATCH.MAX_TIMESTAMP)
  buffer.writeBigInt64BE(BigInt(producerId), BATCH.PRODUCER_ID)
  buffer.writeInt16BE(producerEpoch, BATCH.PRODUCER_EPOCH)
  buffer.writeInt32BE(batch.baseSequence ?? NO_SEQUENCE, BATCH.BASE_SEQUENCE)
  buffer.writeInt32BE(batch.count, BATCH.COUNT)
  buffer.writeUInt32BE(computeCrc(buffer), BATCH.CRC)
  return buffer
}

function attributesFor(options: BatchOptions): number {
  const { compression = CompressionCodec.NONE, transactional, control, logAppendTime, deleteHorizon } = options
  return (
    compression |
    (transactional ? ATTRIBUTE.TRANSACTIONAL : 0) |
    (control ? ATTRIBUTE.CONTROL : 0) |
    (logAppendTime === undefined ? 0 : ATTRIBUTE.LOG_APPEND_TIME) |
    (deleteHorizon === undefined ? 0 : ATTRIBUTE.DELETE_HORIZON)
  )
}

function latest(records: readonly NewRecord[]): number {
  let timestamp = records[0]!.timestamp
  for (const record of records) timestamp = Math.max(timestamp, record.timestamp)
  return timestamp
}
