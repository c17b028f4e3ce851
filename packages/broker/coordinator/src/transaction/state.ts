import type { VersionedMap } from '../runtime/versioned-map.ts'
import type { MarkerTask } from './marker-task.ts'
import type { TransactionMetadata } from './metadata.ts'

export interface TransactionsState {
  /** Hard state: the latest record of each transactional id. */
  readonly transactions: VersionedMap<string, TransactionMetadata>
  /** Soft state: transactions whose markers are being written, by transactional id. */
  readonly ending: Map<string, Ending>
  /** Soft state: the deadlines of ongoing transactions, by transactional id. */
  readonly deadlines: Map<string, Deadline>
  /** Whether the timers for the two periodic checks are set. A timer runs only while there is something to check. */
  readonly sweeps: { timeouts: boolean; expiry: boolean }
  /** The ids that have a tombstone in the log. Set only if the partition may take over ids from another partition. */
  deletedIds: VersionedMap<string, true> | undefined
  nextTimer: number
}

/** The time at which a transaction times out, on this broker's monotonic clock. */
export interface Deadline {
  /** Identifies the transaction that the deadline belongs to. It is copied from the transaction's record. */
  readonly startMs: number
  readonly monotonicMs: number
}

/** A transaction that is being committed or aborted. Its markers or its completion record are still being written. */
interface Ending {
  readonly task: MarkerTask
  /** The record that holds the outcome. It is compared by reference, because a later record may have equal values. */
  readonly prepared: TransactionMetadata
}
