import type { UndoLog } from '../runtime/undo-log.ts'
import type { VersionedMap } from '../runtime/versioned-map.ts'
import type { MarkerTask } from './marker-task.ts'
import type { TransactionMetadata } from './metadata.ts'

/** The state of one partition of __transaction_state. */
export interface TransactionsState {
  readonly undoLog: UndoLog
  /** Hard state: the newest record of each transactional id. */
  readonly transactions: VersionedMap<string, TransactionMetadata>
  /** Soft state: transactions whose markers are being written, by transactional id. */
  readonly ending: Map<string, Ending>
  /** Soft state: when ongoing transactions time out, by transactional id. */
  readonly deadlines: Map<string, Deadline>
  /** Whether the timers of the two periodic checks are set. They are not while there is nothing to check. */
  readonly sweeps: { timeouts: boolean; expiry: boolean }
  /** The ids with a tombstone in the log. Undefined unless the partition may adopt ids from another. */
  deletedIds: VersionedMap<string, true> | undefined
  nextTimer: number
}

/** When a transaction times out, by this broker's monotonic clock. */
export interface Deadline {
  /** From the transaction's record: identifies the transaction that the deadline belongs to. */
  readonly startMs: number
  readonly monotonicMs: number
}

/** A transaction whose markers are being written, and after that its completion. */
interface Ending {
  readonly task: MarkerTask
  /** The record with the outcome. Compared by identity: a later one of the same producer may have equal values. */
  readonly prepared: TransactionMetadata
}
