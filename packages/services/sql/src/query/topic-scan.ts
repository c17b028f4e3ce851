import {
  Consumer,
  type ConsumerOptions,
  KafkaError,
  listOffsets,
  partitionText,
  requireOffsets,
  retry
} from '@gregor/client'
import type { ChildContext } from '@gregor/runtime/child'
import type { Chunk, VectorData } from '../engine/chunk.ts'
import { hullOf, type ScanBounds } from '../syntax/scan-bounds.ts'
import { changeColumns } from '../tables/change-events.ts'
import { RecordDecoder } from '../tables/decode/record-decoder.ts'
import type { TopicSnapshot } from '../tables/describe.ts'
import type { Findings } from '../tables/inferred/findings.ts'
import type { PartitionRange } from '../tables/sample.ts'
import { keyColumnOf } from '../tables/table.ts'
import { limitErrors, type QueryLimits } from './limits.ts'
import type { ScanReport } from './scan-report.ts'

const FETCH_BYTES_MAX = 1 << 20

export interface ScanOptions {
  readonly context: ChildContext
  readonly limits: QueryLimits
  readonly report: ScanReport
  readonly snapshot: TopicSnapshot
  readonly bounds: ScanBounds
  /** Whether the query keeps only the last record of each key. */
  readonly isByKey: boolean
  /** If true, the partitions are read one after another. That is slower, but the rows always have the same order. */
  readonly isInOrder?: boolean | undefined
  readonly findings?: Findings | undefined
}

/** Returns the offset ranges that may contain records within the bounds. */
export async function narrowRanges({ context, snapshot, bounds }: ScanOptions): Promise<PartitionRange[]> {
  const offsets = hullOf(bounds.offsets)
  const ranges = snapshot.ranges
    .filter(({ partition }) => bounds.partitions.some(({ min, max }) => partition >= min && partition <= max))
    .map((range) => ({
      ...range,
      start: Math.max(range.start, offsets.min),
      end: Math.min(range.end, offsets.max + 1)
    }))
    .filter(({ start, end }) => start < end)
  const fromMs = Math.ceil(hullOf(bounds.timestamps).min / 1000)
  if (fromMs === Infinity) return []
  if (fromMs <= 0) return ranges
  // ListOffsets returns the first record at or after `fromMs`, so all records before it are older, even if timestamps
  // are out of order. An upper bound says nothing about later records, because even a broker's clock can go back.
  const found = await retry(context, async () =>
    requireOffsets(ranges, await listOffsets(context.cluster, ranges, fromMs))
  )
  return ranges.flatMap((range, index) => {
    const { offset } = found[index]!
    return offset < 0 || offset >= range.end ? [] : [{ ...range, start: Math.max(range.start, offset) }]
  })
}

/** Reads the ranges, and converts their records to chunks with the given columns. */
export async function* scanTopic(
  options: ScanOptions,
  ranges: readonly PartitionRange[],
  columns: readonly string[]
): AsyncGenerator<Chunk, void> {
  const { context, limits, report, snapshot, findings } = options
  const { table } = snapshot
  const ends = new Map(ranges.map(({ partition, end }) => [partition, end]))
  const counters = new Map(
    ranges.map(({ partition, start }) => [partition, report.badRecordCounter(table.topic, partition, start)])
  )
  const onBadRecord = (partition: number, offset: number, problem: string) => counters.get(partition)!(offset, problem)
  const decoder = new RecordDecoder(context, { table, columns, findings, onBadRecord, alwaysChecksValues: true })
  const counted = (chunk: Chunk): Chunk => {
    report.recordsRead += chunk.rows
    const vectorOf = (name: string) => chunk.columns[columns.indexOf(name)]
    if (options.isByKey && hasNull(vectorOf(keyColumnOf(table)), vectorOf(changeColumns.isTruncation.name)))
      report.warn(`Records of topic ${table.topic} that have no key were left out. history(…) includes them.`)
    return chunk
  }
  for (const together of options.isInOrder ? ranges.map((range) => [range]) : [ranges]) {
    const consumer = new Consumer(context, {
      readCommitted: true,
      prefetch: true,
      fetchBytesMax: FETCH_BYTES_MAX,
      endOf: ({ partition }) => ends.get(partition)!,
      outOfRange: skipDeleted(report, ends)
    })
    for await (const { place, records } of consumer.readToEnd(
      together.map((range) => ({ ...range, offset: range.start }))
    )) {
      const endOffset = ends.get(place.partition)!
      for (const batch of records.batches) if (batch.baseOffset < endOffset) report.bytesRead += batch.sizeBytes
      if (report.bytesRead > limits.readBytes) throw limitErrors.read(limits)
      const { skipped } = together.find(({ partition }) => partition === place.partition)!
      for await (const chunk of decoder.decode({ place, records, endOffset, skipped })) yield counted(chunk)
    }
  }
  context.stopping.throwIfAborted()
  const rest = decoder.flush()
  if (rest !== undefined) yield counted(rest)
}

function skipDeleted(
  report: ScanReport,
  ends: ReadonlyMap<number, number>
): NonNullable<ConsumerOptions['outOfRange']> {
  return (position, log) => {
    const name = partitionText(position)
    if (position.offset > log.end)
      throw new KafkaError(`${name} was truncated or recreated while the query ran. Run the query again.`, {
        retriable: false
      })
    const last = Math.min(log.start, ends.get(position.partition)!) - 1
    report.warn(
      `Offsets ${position.offset} to ${last} of ${name} were deleted while the query ran, and are missing from the result.`
    )
    return log.start
  }
}

/** Whether some row is NULL in all these vectors. */
function hasNull(...vectors: readonly (VectorData | undefined)[]): boolean {
  const masks = vectors.flatMap((vector) => (vector ? [new Uint8Array(vector.validity)] : []))
  for (let row = 0; row < (vectors[0]?.count ?? 0); row++)
    if (masks.every((bits) => (bits[row >> 3]! & (1 << (row & 7))) === 0)) return true
  return false
}
