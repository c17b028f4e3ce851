import { groupBy } from '@gregor/base'
import type { Part } from './parts.ts'
import { type Evidence, type Placed, type Transactions, transactionsIn } from './transactions.ts'

export interface CutLog {
  /** The committed parts are in the order of their markers. */
  readonly parts: readonly Part[]
  /** Each transaction with a commit marker below this offset must have all its batches in the logs. */
  readonly end: number
  /** The cut stays at or above this offset, unless a transaction would then be torn. */
  readonly floor: number
}

export interface FoundCut {
  /** For each log, the offset of the first commit marker that must go, or Infinity. */
  readonly ends: readonly number[]
  /** True if a transaction that must go may have markers that were not read. */
  readonly isOpenEnded: boolean
}

/** Whether the logs contain every marker that the producer has written from the given time on. */
export type IsRead = (producerId: number, fromMs: number) => boolean

/** Returns the offset of the log's first commit marker at or beyond its `end`, or Infinity. */
export const firstCommitBeyond = ({ parts, end }: CutLog): number =>
  parts.find(({ marker }) => marker !== undefined && marker.offset >= end)?.marker!.offset ?? Infinity

/**
 * Finds the greatest ends at which each transaction has all of its commit markers or none, and at which no producer
 * keeps a transaction that it committed after one that it loses.
 *
 * Parts that may belong together are treated as one transaction. If that leads below a floor or beyond what was read,
 * the likely matching is used instead, and `unfinishedAt` lists what is then in doubt.
 */
export function findCut(logs: readonly CutLog[], isRead: IsRead): FoundCut {
  const producers = transactionsIn(logs)
  const proven = lower(logs, producers, 'proven', isRead)
  const isGood = !proven.isOpenEnded && logs.every(({ floor }, log) => proven.ends[log]! >= floor)
  return isGood ? proven : lower(logs, producers, 'likely', isRead)
}

/** Dropping a marker drops the later ones of its log, and so their transactions. Each marker is visited once. */
function lower(logs: readonly CutLog[], producers: readonly Transactions[], evidence: Evidence, isRead: IsRead) {
  const ends = logs.map(() => Infinity)
  const kept = logs.map((): { offset: number; producer: Transactions; index: number }[] => [])
  for (const producer of producers)
    for (const [index, { parts }] of producer.groups.entries())
      for (const { log, marker } of parts) kept[log]!.push({ offset: marker!.offset, producer, index })
  for (const markers of kept) markers.sort((a, b) => a.offset - b.offset)
  const pending = logs.map(({ end }, log) => ({ log, end }))
  const firstDropped = new Map<Transactions, number>()
  const drop = (producer: Transactions, index: number): void => {
    const before = firstDropped.get(producer) ?? producer.groups.length
    if (index < 0 || index >= before) return
    const first = producer.startOf(index, evidence)
    firstDropped.set(producer, first)
    for (const { parts } of producer.groups.slice(first, before))
      for (const { log, marker } of parts) pending.push({ log, end: marker!.offset })
  }
  for (const producer of producers)
    for (const part of producer.open) drop(producer, producer.firstMatch(part, evidence))
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const markers = kept[next.log]!
    while ((markers.at(-1)?.offset ?? -1) >= next.end) {
      const { offset, producer, index } = markers.pop()!
      ends[next.log] = offset
      drop(producer, index)
    }
  }
  const isOpenEnded = producers.some((producer) => {
    // A transaction that is kept separates the later ones from what was not read.
    if ((firstDropped.get(producer) ?? producer.groups.length) > 0) return false
    const isBounded = (part: Placed): boolean => isRead(part.producerId, producer.endedAfterMs(part))
    return !producer.open.every(isBounded) || producer.groups[0]?.parts.some(isBounded) === false
  })
  return { ends, isOpenEnded }
}

export interface Unfinished {
  /** Each transaction that has batches but no commit marker in some log, with the parts that keep their markers. */
  readonly transactions: readonly { readonly aborted: readonly Placed[]; readonly committed: readonly Placed[] }[]
  /** The other parts that keep their commit markers although they may belong to an unfinished transaction. */
  readonly doubtful: readonly Placed[]
}

/** Describes the transactions that are not committed everywhere if the logs end at `ends`. */
export function unfinishedAt(logs: readonly Pick<CutLog, 'parts'>[], ends: readonly number[]): Unfinished {
  const isKept = ({ log, marker }: Placed): boolean => marker !== undefined && marker.offset < ends[log]!
  const transactions: Unfinished['transactions'][number][] = []
  const doubtful: Placed[] = []
  for (const producer of transactionsIn(logs)) {
    const { groups, open } = producer
    const likely: number[] = []
    for (const [index, { isNew }] of groups.entries()) likely.push(isNew.likely ? index : likely.at(-1)!)
    const keyOf = (part: Placed): number => likely[producer.firstMatch(part, 'likely')] ?? -1 - part.data!.epoch
    const keyed = [
      ...groups.flatMap(({ parts }, index) => parts.map((part) => ({ part, key: likely[index]! }))),
      ...open.map((part) => ({ part, key: keyOf(part) }))
    ]
    const listed = new Set<Placed>()
    for (const same of groupBy(keyed, ({ key }) => key).values()) {
      const parts = same.map(({ part }) => part)
      const committed = parts.filter(isKept)
      const lost = parts.filter((part) => !isKept(part))
      const aborted = lost.filter(({ log, data }) => committed.length > 0 || (data?.firstOffset ?? -1) < ends[log]!)
      if (aborted.length === 0) continue
      transactions.push({ aborted, committed })
      for (const part of committed) listed.add(part)
    }
    const firsts = [
      groups.findIndex(({ parts }) => !parts.every(isKept)),
      ...open.map((part) => producer.firstMatch(part, 'proven'))
    ]
    const first = firsts.reduce((least, index) => (index < 0 ? least : Math.min(least, index)), Infinity)
    if (first === Infinity) continue
    for (const { parts, hasOwnEpoch } of groups.slice(producer.startOf(first, 'proven')))
      for (const part of parts) if (!hasOwnEpoch && isKept(part) && !listed.has(part)) doubtful.push(part)
  }
  return { transactions, doubtful }
}
