import type { InputPartition, Portion } from './input-partition.ts'

/**
 * A barrier offset for each partition. Once every table partition has reached its barrier offset, each stream partition
 * may be processed up to its own barrier offset. The tables' offsets are looked up after those stream records were
 * fetched, so a join finds every row that was written before the record.
 */
export type TableBarrier = ReadonlyMap<InputPartition, number>

export const isTable = ({ input }: InputPartition): boolean => input.role === 'table'

/** Chooses at most `limit` records for the next step. Without a barrier, streams do not wait for tables. */
export function choosePortions(
  partitions: readonly InputPartition[],
  limit: number,
  barrier: TableBarrier | undefined
): Portion[] {
  const ready = partitions.filter(({ hasBuffered }) => hasBuffered)
  const tables = share(ready.filter(isTable), limit, () => Infinity)
  const reached = new Map(tables.map(({ partition, endOffset }) => [partition, endOffset]))
  for (const [partition, offset] of barrier ?? [])
    if (isTable(partition) && (reached.get(partition) ?? partition.position) < offset) return tables
  const untilOf = (partition: InputPartition): number =>
    barrier === undefined ? Infinity : (barrier.get(partition) ?? 0)
  const streams = ready.filter((partition) => !isTable(partition) && partition.position < untilOf(partition))
  return [...tables, ...share(streams, limit - countOf(tables), untilOf)]
}

export const countOf = (portions: readonly Portion[]): number => portions.reduce((sum, { count }) => sum + count, 0)

/** Returns the records of earlier portions that are still unprocessed. */
export const restOf = (portions: readonly Portion[]): Portion[] =>
  portions.map(({ partition, endOffset }) => partition.peek(Infinity, endOffset)).filter(({ count }) => count > 0)

/**
 * Returns about the first half of the records. The portions keep their order, so tables still go before streams. A
 * single portion is split by offset, because the positions of the records in a compacted batch are unknown.
 */
export function firstHalfOf(portions: readonly Portion[]): readonly Portion[] {
  if (portions.length !== 1) return portions.slice(0, Math.floor(portions.length / 2))
  const [{ partition, count, endOffset }] = portions as [Portion]
  return count === 1 ? portions : [partition.peek(Infinity, Math.ceil((partition.position + endOffset) / 2))]
}

function share(partitions: InputPartition[], limit: number, untilOf: (partition: InputPartition) => number): Portion[] {
  // Partitions with small buffers go first, so that any unused part of their share goes to the other partitions. If the
  // shares are tiny, the least recently read partitions go first.
  const order = limit >= 10 * partitions.length ? 'bufferedBytes' : 'servedIn'
  const portions: Portion[] = []
  let left = limit
  for (const [index, partition] of partitions.sort((a, b) => a[order] - b[order]).entries()) {
    if (left <= 0) break
    const portion = partition.peek(Math.ceil(left / (partitions.length - index)), untilOf(partition))
    portions.push(portion)
    left -= portion.count
  }
  return portions
}
