import type { TopicPartition } from '@gregor/client'

/** The offsets of a partition from which a stream's state was computed again. */
export interface RebuiltRange extends TopicPartition {
  readonly from: number
  readonly to: number
  /** The offsets that the new state lacks. Null if there were too many to list. */
  readonly rejected: readonly number[] | null
  /** Set if the build has left out the records that were rejected before it, except those that are partly counted. */
  readonly leavesOut?: boolean | undefined
}

/** The copies that a stream's ledger counted when they were discarded. `end` is where their topic ended then. */
export interface Discard extends Pick<Ledger, 'rejectedRecords' | 'rejectedFrom'> {
  readonly topicId: string
  readonly end: number
}

/** The result may have a part of such a record, such as its open windows. A second try would count that part twice. */
export const isPartlyCounted = (cause: string): boolean => ['late', 'incomplete', 'rebuild'].includes(cause)

export interface ReplayOutcome {
  /** The id of the request. */
  readonly id: string
  readonly isDone: boolean
  /** Set if the query's owner may not read the copies. */
  readonly isDenied?: boolean
  readonly replayed: number
  /** Records that a rebuild had already put into the state. */
  readonly rebuilt: number
  readonly discarded: number
  /** Records that were tried, and rejected again. Only a rebuild can take in the others that are left. */
  readonly failed: number
  readonly lastFailure?: string | undefined
}

/**
 * Says which records the result of a task lacks. They are the last `rejectedRecords` copies of its records in the topic
 * of rejected records. A replay takes copies from the front, and appends those that fail again. The ledger is part of
 * the checkpoint, so it changes in one transaction with that topic, the state and the output.
 */
export interface Ledger {
  readonly rejectedRecords: number
  /** Adds up to less than `rejectedRecords` if release 0.3.0 counted some, or if their copies have expired. */
  readonly rejectedByCause?: Readonly<Record<string, number>> | undefined
  /** The copies before this offset have been dealt with. */
  readonly rejectedFrom?: number | undefined
  /** The origins of copies that are skipped, because a later record of their key has replaced them in a view's table. */
  readonly replaced?: readonly string[] | undefined
  readonly discardedRecords?: number | undefined
  readonly discards?: readonly Discard[] | undefined
  /** The rows that a stream could not compute. They cannot be replayed, only discarded. */
  readonly lostRows?: number | undefined
  readonly rebuiltRanges?: readonly RebuiltRange[] | undefined
  readonly replay?: ReplayOutcome | undefined
}

/** Takes the ledger's fields from a checkpoint. */
export function ledgerOf(saved: Ledger | undefined): Ledger {
  const {
    rejectedRecords = 0,
    rejectedByCause,
    rejectedFrom,
    discardedRecords,
    discards,
    lostRows,
    rebuiltRanges,
    replaced,
    replay
  } = saved ?? {}
  return {
    rejectedRecords,
    rejectedByCause,
    rejectedFrom,
    discardedRecords,
    discards,
    lostRows,
    replay,
    ...(rejectedRecords > 0 && { rebuiltRanges, replaced })
  }
}

export const rejectedIn = (ledgers: readonly Ledger[]): number =>
  ledgers.reduce((sum, ledger) => sum + ledger.rejectedRecords, 0)

/** The number of records that the result lacks, whether or not the user has accepted that. */
export const leftOutOf = ({ rejectedRecords, discardedRecords = 0 }: Ledger): number =>
  rejectedRecords + discardedRecords

/** Adds a record for each of the causes, or removes one. */
export function counting(ledger: Ledger, causes: Iterable<string>, change: 1 | -1 = 1): Ledger {
  const counts = new Map(Object.entries(ledger.rejectedByCause ?? {}))
  let total = ledger.rejectedRecords
  for (const cause of causes) {
    total += change
    counts.set(cause, (counts.get(cause) ?? 0) + change)
  }
  return {
    ...ledger,
    rejectedRecords: total,
    rejectedByCause: Object.fromEntries([...counts].filter(([, count]) => count > 0))
  }
}

/** Whether a stream's state has a record since a rebuild. Undefined if that is not known. */
export function isRebuilt(
  { rebuiltRanges = [] }: Ledger,
  { origin, cause }: { readonly origin: TopicPartition & { readonly offset: number }; readonly cause: string }
): boolean | undefined {
  const { topic, partition, offset } = origin
  const range = rebuiltRanges.find((other) => other.topic === topic && other.partition === partition)
  if (range === undefined || offset < range.from || offset >= range.to) return false
  if (range.leavesOut && !isPartlyCounted(cause)) return false
  return range.rejected === null ? undefined : !range.rejected.includes(offset)
}
