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

/** What a batch says of itself, besides its records. */
export interface BatchOptions {
  /** Default 0: the log assigns offsets. */
  readonly baseOffset?: number
  /** Default -1: the leader sets it. */
  readonly leaderEpoch?: number
  readonly compression?: CompressionCodec
  readonly producerId?: number
  readonly producerEpoch?: number
  readonly baseSequence?: number
  readonly transactional?: boolean
  readonly control?: boolean
  /** Gives all records this time in place of their own. */
  readonly logAppendTime?: number
  /** When compaction may remove the batch, which is an end marker or holds tombstones only (KIP-534). */
  readonly deleteHorizon?: number
}

export interface NewBatch extends BatchOptions {
  /** At least one. */
  readonly records: readonly NewRecord[]
}

/** What the header says of the records. */
interface RecordsSummary {
  readonly count: number
  readonly lastOffsetDelta: number
  readonly baseTimestamp: number
  readonly maxTimestamp: number
}

/** A whole record batch, ready to append. For records that the broker itself writes, and for tools and tests. */
export function buildRecordBatch({ records, ...options }: NewBatch): Buffer {
  invariant(records.length > 0, 'a record batch has at least one record')
  // What the timestamps of the records are told by. A delete horizon takes its place.
  const baseTimestamp = options.deleteHorizon ?? records[0]!.timestamp
  return finishBatch(encodeRecords(records, baseTimestamp), {
    ...options,
    count: records.length,
    lastOffsetDelta: records.at(-1)!.offsetDelta ?? records.length - 1,
    baseTimestamp,
    maxTimestamp: latest(records)
  })
}

/** Compresses the records that follow the room for the header, and fills that in. */
export function finishBatch(plain: Buffer, batch: BatchOptions & RecordsSummary): Buffer {
  const { compression = CompressionCodec.NONE } = batch
  if (compression === CompressionCodec.NONE) return putHeader(plain, batch)
  const compressed = compress(compression, plain.subarray(BATCH_HEADER_BYTES))
  return putHeader(Buffer.concat([plain.subarray(0, BATCH_HEADER_BYTES), compressed]), batch)
}

/** Room for the header, then the records. */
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
  invariant(at === bytes, 'the encoded records match their computed size', { at, bytes })
  return buffer
}

/** What a record says of itself by the header of its batch. */
interface RecordDelta {
  readonly offset: number
  readonly timestamp: number
}

function deltaOf({ offsetDelta, timestamp }: NewRecord, index: number, baseTimestamp: number): RecordDelta {
  return { offset: offsetDelta ?? index, timestamp: timestamp - baseTimestamp }
}

/** The length of a record, which stands before it. */
export function recordBytes({ key, value, headers = [] }: NewRecord, delta: RecordDelta): number {
  let bytes = 1 + varlongBytes(delta.timestamp) + varintBytes(delta.offset) + sizedBytes(key) + sizedBytes(value)
  bytes += varintBytes(headers.length)
  for (const header of headers) {
    const keyBytes = Buffer.byteLength(header.key)
    bytes += varintBytes(keyBytes) + keyBytes + sizedBytes(header.value)
  }
  return bytes
}

const sizedBytes = (value: Uint8Array | null): number => (value === null ? 1 : varintBytes(value.length) + value.length)

/** Writes what follows the length; returns where it ended. */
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
    at = putBytes(buffer, at, Buffer.from(header.key))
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

function attributesFor({
  compression = CompressionCodec.NONE,
  transactional,
  control,
  logAppendTime,
  deleteHorizon
}: BatchOptions): number {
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
