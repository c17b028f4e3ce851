import { type Connection, type FetchedRecords, type FetchPosition, fetchRecords } from '@gregor/client'
import { ErrorCode, type KafkaRecord, recordsOf } from '@gregor/protocol'

/** The first record may be preceded by transaction markers, and each marker may require a separate read. */
const READS_MAX = 3
const DECOMPRESSED_BYTES_MAX = 2 << 20

/** Reads the first batch at an offset. Returns 'end' if only transaction markers remain, or undefined on failure. */
export async function recordsAt(
  leader: Connection,
  position: FetchPosition
): Promise<FetchedRecords | 'end' | undefined> {
  let { offset } = position
  for (let read = 0; read < READS_MAX; read++) {
    // Fetch one partition at a time, because only the first partition in a fetch may exceed the size limit.
    const [fetched] = await fetchRecords(leader, [{ ...position, offset }], { waitMs: 0, bytesMax: 1024 })
    if (fetched?.errorCode !== ErrorCode.NONE) return undefined
    if (fetched.records.batches.length > 0) return fetched.records
    if (fetched.nextOffset >= fetched.highWatermark) return 'end'
    offset = fetched.nextOffset
  }
  return undefined
}

/**
 * Returns undefined if the batch is too large to decompress. The decompressed size is limited because this code may run
 * inside a broker.
 */
export function firstRecord({ bytes, batches, fromOffset }: FetchedRecords): KafkaRecord | undefined {
  try {
    for (const { position: at } of batches)
      for (const record of recordsOf(bytes, { at, decompressedBytesMax: DECOMPRESSED_BYTES_MAX }))
        if (record.offset >= fromOffset) return record
  } catch {
    // The caller can still use the timestamp in the batch header.
  }
  return undefined
}

/**
 * Returns a negative number if the record has no timestamp. The result may be off by up to a second, which avoids
 * decompressing most batches.
 */
export function firstTimestamp(records: FetchedRecords): number {
  const { baseTimestamp, maxTimestamp } = records.batches[0]!
  if (Math.abs(maxTimestamp - baseTimestamp) < 1000) return maxTimestamp
  return firstRecord(records)?.timestamp ?? maxTimestamp
}
