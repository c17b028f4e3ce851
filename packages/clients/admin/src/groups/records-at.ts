import { type Connection, type FetchedRecords, type FetchPosition, fetchRecords } from '@gregor/client'
import { ErrorCode, type KafkaRecord, recordsOf } from '@gregor/protocol'

/** Markers of transactions may come before the first record, and each may take a read. */
const READS_MAX = 3
const DECOMPRESSED_BYTES_MAX = 2 << 20

/** The first batch at or after an offset. 'end' = only markers of transactions follow; undefined = it cannot be read. */
export async function recordsAt(
  leader: Connection,
  position: FetchPosition
): Promise<FetchedRecords | 'end' | undefined> {
  let { offset } = position
  for (let read = 0; read < READS_MAX; read++) {
    // One partition at a time: in a fetch of several, only the first may return a batch larger than the limit.
    const [fetched] = await fetchRecords(leader, [{ ...position, offset }], { waitMs: 0, bytesMax: 1024 })
    if (fetched?.errorCode !== ErrorCode.NONE) return undefined
    if (fetched.records.batches.length > 0) return fetched.records
    if (fetched.nextOffset >= fetched.highWatermark) return 'end'
    offset = fetched.nextOffset
  }
  return undefined
}

/** The first of some records. Undefined when its batch is too large to unpack: this may run inside a broker. */
export function firstRecord({ bytes, batches, fromOffset }: FetchedRecords): KafkaRecord | undefined {
  try {
    for (const { position: at } of batches)
      for (const record of recordsOf(bytes, { at, decompressedBytesMax: DECOMPRESSED_BYTES_MAX }))
        if (record.offset >= fromOffset) return record
  } catch {
    // The header of the batch still tells its time.
  }
  return undefined
}

/** The timestamp of the first of some records to the second, for which few batches need unpacking; negative when it has none. */
export function firstTimestamp(records: FetchedRecords): number {
  const { baseTimestamp, maxTimestamp } = records.batches[0]!
  if (Math.abs(maxTimestamp - baseTimestamp) < 1000) return maxTimestamp
  return firstRecord(records)?.timestamp ?? maxTimestamp
}
