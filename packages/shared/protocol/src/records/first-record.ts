import type { BatchHeader } from './batch.ts'
import { openBatch } from './read.ts'
import type { KafkaRecord } from './record.ts'

/** This code may run inside a broker. */
const limits = { bytesMax: 2 << 20, headersMax: 10_000 }

/** Returns a batch's first record at or after `offset`, or undefined if there is none. */
export function firstRecordFrom(
  bytes: Buffer,
  batch: BatchHeader,
  offset: number
): KafkaRecord | 'unreadable' | undefined {
  try {
    for (const record of openBatch(bytes, batch, limits).records) if (record.offset >= offset) return record
    return undefined
  } catch {
    return 'unreadable'
  }
}

/**
 * Returns the timestamp of a batch's first record at or after `offset`. Returns undefined if compaction has removed all
 * such records. The result may be off by up to a second, which avoids decompressing most batches.
 */
export function firstTimestampFrom(bytes: Buffer, batch: BatchHeader, offset: number): number | undefined {
  const { baseOffset, lastOffset, count, baseTimestamp, maxTimestamp } = batch
  if (count === 0 || lastOffset < offset) return undefined
  const hasRecord = baseOffset >= offset || count > offset - baseOffset
  if (hasRecord && Math.abs(maxTimestamp - baseTimestamp) < 1000) return maxTimestamp
  const record = firstRecordFrom(bytes, batch, offset)
  return record === 'unreadable' ? maxTimestamp : record?.timestamp
}
