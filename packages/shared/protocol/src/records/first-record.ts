import type { BatchHeader } from './batch.ts'
import { recordsOf } from './read.ts'
import type { KafkaRecord } from './record.ts'

/** The decompressed size is limited because this code may run inside a broker. */
const DECOMPRESSED_BYTES_MAX = 2 << 20

/** Returns a batch's first record at or after `offset`, or undefined if there is none. */
export function firstRecordFrom(
  bytes: Buffer,
  batch: BatchHeader,
  offset: number
): KafkaRecord | 'unreadable' | undefined {
  try {
    for (const record of recordsOf(bytes, { at: batch.position, decompressedBytesMax: DECOMPRESSED_BYTES_MAX }))
      if (record.offset >= offset) return record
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
