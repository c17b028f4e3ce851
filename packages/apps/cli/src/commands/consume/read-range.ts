import { type ClientContext, type FetchPosition, InvalidInputError, type TopicPartition } from '@gregor/client'
import { rangeReader, startOfLast } from './last-records.ts'
import { offsetRanges, startOffsets } from './start-offsets.ts'

export interface RangeOptions {
  readonly from?: string
  readonly to?: string
  /** A number of records, or a duration as the user typed it. */
  readonly last?: number | string
  readonly follow?: true
  readonly isolation?: 'read_committed' | 'read_uncommitted'
}

/** Resolves the options of `gregor consume` to offsets. With `--follow`, there are no end offsets. */
export async function rangeToRead(
  context: ClientContext,
  partitions: readonly TopicPartition[],
  options: RangeOptions
): Promise<{ readonly start: FetchPosition[]; readonly ends: FetchPosition[] | undefined }> {
  const { to, last, follow = false } = options
  const isolation = { readCommitted: options.isolation === 'read_committed' }
  const inEachPartition = /^-\d+$/.test(options.from ?? '')
  const count = inEachPartition ? -Number(options.from) : typeof last === 'number' ? last : undefined
  if (count === undefined) {
    const from = last === undefined ? options.from : `-${last}`
    if (follow) return { start: await startOffsets(context, partitions, from ?? 'end', isolation), ends: undefined }
    const { starts, ends } = await offsetRanges(context, partitions, { from, to }, isolation)
    return { start: starts, ends }
  }
  if (count === 0) throw new InvalidInputError(`--from ${options.from} selects no records; use --from end`)
  const { starts, ends } = await offsetRanges(context, partitions, { to }, isolation)
  const start = await startOfLast(rangeReader(context, isolation), { starts, ends, count, inEachPartition })
  return { start, ends: follow ? undefined : ends }
}
