import { BATCH, buildRecordBatch, CompressionCodec, computeCrc } from '@gregor/protocol'
import type { PartitionLog } from '../../src/index.ts'
import { epoch } from './logs.ts'

interface Shape {
  /** Replaces the largest timestamp in the header. */
  readonly declaredMs?: number
  readonly count?: number
  readonly valueBytes?: number
  readonly compression?: CompressionCodec
}

/** Appends a batch with one record per timestamp, and skips the leader's check as release 0.3.0 did. */
export function appendUnchecked(log: PartitionLog, timestamps: readonly number[], shape: Shape = {}): void {
  const { declaredMs, count, valueBytes = 10, compression = CompressionCodec.NONE } = shape
  const records = timestamps.map((timestamp) => ({ key: null, value: Buffer.alloc(valueBytes), timestamp }))
  const batch = buildRecordBatch({ records, compression })
  if (declaredMs !== undefined) batch.writeBigInt64BE(BigInt(declaredMs), BATCH.MAX_TIMESTAMP)
  if (count !== undefined) batch.writeInt32BE(count, BATCH.COUNT)
  batch.writeUInt32BE(computeCrc(batch), BATCH.CRC)
  const appended = log.appendAsLeader(batch, { leaderEpoch: epoch(Math.max(log.lastEpoch, 0)), origin: 'coordinator' })
  if (!appended.ok) throw new Error(appended.error.message)
}
