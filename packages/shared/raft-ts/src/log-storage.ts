import type { ConfState, Entry, HardState, Snapshot } from './types.ts'

/** The state from which a node starts. */
export interface InitialState {
  readonly hardState: HardState
  /** The membership at `confStateIndex`. Later changes are read from the log. */
  readonly confState: ConfState
  /** The snapshot's index; 0 in a new group. */
  readonly confStateIndex: number
}

/**
 * The core's synchronous view of the durable log. The driver keeps this view up to date. The view contains at least
 * everything that `persisted` has acknowledged, and may also contain the writes of later Readies. Invariant:
 * firstIndex() <= lastIndex() + 1.
 */
export interface LogStorage {
  initialState(): InitialState
  /** The first index that entries() can return: the one after the snapshot, or 1 in a new log. */
  firstIndex(): number
  /** The last index; firstIndex() - 1 in an empty log. */
  lastIndex(): number
  /** The term at `index`. The index may be firstIndex() - 1. Undefined if the entry is compacted or does not exist. */
  term(index: number): number | undefined
  /**
   * Returns the entries from `from` (inclusive) to `to` (exclusive). Their `totalBytes` is limited to `bytesMax`, but
   * at least one entry is always returned. The range must be within firstIndex() .. lastIndex() + 1.
   */
  entries(from: number, to: number, bytesMax: number): readonly Entry[]
  /** Returns the latest snapshot. If none is ready, returns undefined, and the core retries later. */
  snapshot(): Snapshot | undefined
}
