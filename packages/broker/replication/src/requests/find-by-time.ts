import { type Offset, TimestampMs } from '@gregor/base'
import type { PartitionLog, TimestampedOffset } from '@gregor/log'
import { OffsetSpec } from '../types.ts'
import { type ColdRecordsOf, noTierAdvice } from './cold-records.ts'

interface Wanted {
  /** Milliseconds, or `OffsetSpec.maxTimestamp`. */
  readonly timestamp: number
  readonly upTo: Offset
}

/** Finds a record by timestamp, in tiered storage and in the local log. */
export async function findByTime(
  log: PartitionLog,
  coldRecordsOf: ColdRecordsOf | undefined,
  wanted: Wanted
): Promise<TimestampedOffset | undefined> {
  const isMax = wanted.timestamp === OffsetSpec.maxTimestamp
  const timestampMs = TimestampMs(wanted.timestamp)
  // If a segment moves to tiered storage in the meantime, the second lookup finds it.
  const local = await (isMax ? log.maxTimestampOffset(wanted.upTo) : log.offsetForTimestamp(timestampMs, wanted.upTo))
  if (log.localStartOffset === log.logStartOffset) return local
  const records = coldRecordsOf?.(log)
  if (records === undefined) throw new Error(noTierAdvice)
  const cold = await (isMax ? records.maxTimestampOffset() : records.offsetForTimestamp(timestampMs))
  if (cold === undefined || local === undefined) return cold ?? local
  return isMax && local.timestampMs > cold.timestampMs ? local : cold
}
