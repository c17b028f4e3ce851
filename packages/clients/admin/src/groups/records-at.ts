import { type Connection, type FetchedRecords, type FetchPosition, fetchRecords } from '@gregor/client'
import { ErrorCode, firstRecordFrom, firstTimestampFrom, type KafkaRecord } from '@gregor/protocol'

/** The sizes of successive reads. Markers and aborted batches may precede the first record. */
const READ_BYTES = [1024, 16 << 10, 256 << 10, ...Array<number>(16).fill(1 << 20)]

/**
 * Reads the first batch that has a record at or after an offset. Returns 'end' if no record remains, or undefined on
 * failure. With `readCommitted`, aborted records are skipped, and the log ends at `stableOffset`.
 */
export async function recordsAt(
  leader: Connection,
  position: FetchPosition,
  readCommitted?: { readonly stableOffset: number }
): Promise<FetchedRecords | 'end' | undefined> {
  let { offset } = position
  for (const bytesMax of READ_BYTES) {
    const options = { waitMs: 0, bytesMax, readCommitted: readCommitted !== undefined }
    // Fetch one partition at a time, because only the first partition in a fetch may exceed the size limit.
    const [fetched] = await fetchRecords(leader, [{ ...position, offset }], options)
    if (fetched?.errorCode !== ErrorCode.NONE) return undefined
    if (timestampIn(fetched.records) !== undefined) return fetched.records
    if (fetched.nextOffset >= (readCommitted?.stableOffset ?? fetched.highWatermark)) return 'end'
    if (fetched.nextOffset === offset) return undefined
    offset = fetched.nextOffset
  }
  return undefined
}

/** Returns undefined if the batch is too large to decompress. */
export function firstRecord({ bytes, batches, fromOffset }: FetchedRecords): KafkaRecord | undefined {
  for (const batch of batches) {
    const record = firstRecordFrom(bytes, batch, fromOffset)
    if (record !== undefined) return record === 'unreadable' ? undefined : record
  }
  return undefined
}

/** Returns a negative number if the record has no timestamp. The result may be off by up to a second. */
export const firstTimestamp = (records: FetchedRecords): number => timestampIn(records) ?? -1

function timestampIn({ bytes, batches, fromOffset }: FetchedRecords): number | undefined {
  for (const batch of batches) {
    const timestamp = firstTimestampFrom(bytes, batch, fromOffset)
    if (timestamp !== undefined) return timestamp
  }
  return undefined
}
