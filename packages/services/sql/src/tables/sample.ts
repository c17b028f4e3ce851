import { type ClientContext, Consumer, type FetchPosition, logPlace, offsetsAt, retry } from '@gregor/client'
import { headerOf } from '@gregor/protocol'
import { skimBatch } from './decode/record-decoder.ts'
import { schemaHeaderNames } from './decode/schema-decoder.ts'

const SAMPLE_BYTES_MAX = 4 << 20
/**
 * The sample starts with this many of each partition's newest records, so that large older records cannot use up its
 * size limit.
 */
const NEWEST_RECORDS = 8
const FETCH_BYTES_MAX = 256 << 10
/** The sample stops growing after this many bytes were fetched, even if they contained only tombstones. */
const SEARCH_BYTES_MAX = 64 << 20

export interface PartitionRange {
  readonly topic: string
  readonly partition: number
  readonly start: number
  /** The last stable offset. */
  readonly end: number
  /** The offsets that a scan leaves out. */
  readonly skipped?: ReadonlySet<number> | undefined
}

export interface SampledValue {
  readonly partition: number
  readonly value: Buffer
  readonly schemaHeader: Buffer | null | undefined
}

export function rangesOf(context: ClientContext, topic: string, partitions: number): Promise<PartitionRange[]> {
  const places = Array.from({ length: partitions }, (_, partition) => ({ topic, partition }))
  return retry(context, async () => {
    const [starts, ends] = await Promise.all([
      offsetsAt(context.cluster, places, logPlace.earliest),
      offsetsAt(context.cluster, places, logPlace.latest, { readCommitted: true })
    ])
    return places.map((place, index) => ({ ...place, start: starts[index]!.offset, end: ends[index]!.offset }))
  })
}

/**
 * Returns about `count` values from the ends of the partitions, ordered by partition and offset. Offsets may belong to
 * tombstones, transaction markers or compacted records, so the search goes further back until it has enough values.
 */
export async function sampleValues(
  context: ClientContext,
  ranges: readonly PartitionRange[],
  count: number,
  isUseful: (value: Buffer) => boolean = () => true
): Promise<SampledValue[]> {
  const sample: (SampledValue & Omit<FetchPosition, 'topic'>)[] = []
  let [keptBytes, fetchedBytes] = [0, 0]
  let unread = ranges.filter(({ start, end }) => start < end)
  for (let round = 0; unread.length > 0 && sample.length < count; round++) {
    const share = Math.ceil((count - sample.length) / unread.length)
    const span = round === 0 ? Math.min(share, NEWEST_RECORDS) : share * 4 ** (round - 1)
    const ends = new Map(unread.map(({ partition, end }) => [partition, end]))
    const starts = unread.map((range) => ({ ...range, offset: Math.max(range.start, range.end - span) }))
    const options = { readCommitted: true, fetchBytesMax: FETCH_BYTES_MAX }
    const consumer = new Consumer(context, { ...options, endOf: ({ partition }) => ends.get(partition)! })
    for await (const { place, records } of consumer.readToEnd(starts)) {
      for (const header of records.batches) {
        const { bytes, records: skimmed } = skimBatch(place, records.bytes, header)
        for (const record of skimmed) {
          const offset = header.baseOffset + record.offsetDelta
          const isWanted = record.valueBytes >= 0 && offset >= records.fromOffset && offset < ends.get(place.partition)!
          if (!isWanted || keptBytes >= SAMPLE_BYTES_MAX) continue
          const value = Buffer.from(bytes.subarray(record.valueStart, record.valueStart + record.valueBytes))
          if (!isUseful(value)) continue
          const schemaHeader = headerOf(bytes, record, schemaHeaderNames.value)
          sample.push({
            partition: place.partition,
            offset,
            value,
            schemaHeader: schemaHeader && Buffer.from(schemaHeader)
          })
          keptBytes += value.length
        }
      }
      fetchedBytes += records.bytes.length
      if (keptBytes >= SAMPLE_BYTES_MAX) break
    }
    context.stopping.throwIfAborted()
    if (keptBytes >= SAMPLE_BYTES_MAX || fetchedBytes >= SEARCH_BYTES_MAX) break
    unread = starts.filter(({ start, offset }) => start < offset).map((range) => ({ ...range, end: range.offset }))
  }
  return sample.sort((a, b) => a.partition - b.partition || a.offset - b.offset)
}
