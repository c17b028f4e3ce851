import {
  type ClientContext,
  Consumer,
  type FetchPosition,
  type Isolation,
  partitionText,
  type TopicPartition
} from '@gregor/client'

/** The number of offsets that are searched grows by this factor in each round. */
const GROWTH = 4

export interface RecordMark {
  readonly offset: number
  readonly timestamp: number
}

/** Reads the given ranges, and calls `found` for each record that a consumer would get. */
export type RangeReader = (
  ranges: readonly (FetchPosition & { readonly end: number })[],
  found: (place: TopicPartition, record: RecordMark) => void
) => Promise<void>

export const rangeReader =
  (context: ClientContext, isolation: Isolation): RangeReader =>
  async (ranges, found) => {
    const ends = new Map(ranges.map((range) => [partitionText(range), range.end]))
    const endOf = (place: TopicPartition): number => ends.get(partitionText(place))!
    // Retention may delete records during the search.
    const outOfRange = ({ offset }: FetchPosition, log: { start: number; end: number }): number =>
      offset < log.start ? log.start : Infinity
    for await (const { place, records } of new Consumer(context, { ...isolation, endOf, outOfRange }).readToEnd(
      ranges
    )) {
      const end = endOf(place)
      for (const record of records) {
        if (record.offset >= end) break
        found(place, record)
      }
    }
  }

interface Search {
  readonly starts: readonly FetchPosition[]
  readonly ends: readonly FetchPosition[]
  readonly count: number
  /** Whether `count` applies to each partition. Otherwise, it applies to all partitions together. */
  readonly inEachPartition: boolean
}

/**
 * Returns the offsets from which a consumer gets exactly the last records. Subtracting from the end offset would not
 * work, because compaction, transaction markers and aborted transactions leave offsets without a record.
 */
export async function startOfLast(read: RangeReader, search: Search): Promise<FetchPosition[]> {
  const tails = await tailsOf(read, search)
  const counts = search.inEachPartition ? tails.map(({ length }) => length) : newestCounts(tails, search.count)
  return search.ends.map((end, at) => ({ ...end, offset: tails[at]![counts[at]! - 1]?.offset ?? end.offset }))
}

/** Finds up to `count` records at the end of each partition, last record first. */
async function tailsOf(read: RangeReader, { starts, ends, count }: Search): Promise<RecordMark[][]> {
  const searches = ends.map((end, at) => ({ ...end, first: starts[at]!.offset, tail: [] as RecordMark[] }))
  for (let span = count; ; span *= GROWTH) {
    const open = searches.filter(({ offset, first, tail }) => offset > first && tail.length < count)
    if (open.length === 0) return searches.map(({ tail }) => tail)
    const ranges = open.map(({ topic, partition, offset: end, first }) => {
      return { topic, partition, offset: Math.max(first, end - span), end }
    })
    const found = new Map(open.map((search) => [partitionText(search), [] as RecordMark[]]))
    await read(ranges, (place, { offset, timestamp }) => {
      const marks = found.get(partitionText(place))!
      if (marks.push({ offset, timestamp }) > 2 * count) marks.splice(0, count)
    })
    for (const [at, search] of open.entries()) {
      search.tail = [...search.tail, ...found.get(partitionText(search))!.toReversed()].slice(0, count)
      search.offset = ranges[at]!.offset
    }
  }
}

/**
 * Returns how many of the newest `count` records are in each partition. Producers set the timestamps, so the timestamps
 * may be out of order. A record never counts as newer than the records that follow it in its partition.
 */
function newestCounts(tails: readonly (readonly RecordMark[])[], count: number): number[] {
  const ranked = tails.flatMap((tail, at) => {
    let timeMs = Infinity
    return tail.map(({ timestamp }, depth) => ({ at, depth, timeMs: (timeMs = Math.min(timeMs, timestamp)) }))
  })
  const counts = tails.map(() => 0)
  for (const { at } of ranked.sort((a, b) => b.timeMs - a.timeMs || a.depth - b.depth).slice(0, count)) counts[at]!++
  return counts
}
