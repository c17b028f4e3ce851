import type { RequestId } from '../runtime/core.ts'

/** The state for a key that Kafka stored in one partition, but that this cluster looks for in a different partition. */
export interface Misplaced<Record> {
  readonly key: string
  /** The records that recreate the committed state in the correct partition. */
  readonly records: readonly Record[]
  /** True if the state depends on a transaction that has not ended. */
  readonly isUndecided: boolean
  /** True if the state can no longer change. The original may then be deleted once it has been copied. */
  readonly isFinal: boolean
}

/** The result of an attempt to copy misplaced state into the correct partition. */
export interface Adoption {
  /** Whether records were appended and committed. */
  readonly wasCopied: boolean
  /** True if all the records that the partition needs have been copied and committed. */
  readonly isComplete: boolean
  /** True if the partition has newer state for the key. The newer state replaces the misplaced state. */
  readonly isSuperseded: boolean
  /** True if requests that need the key's final state must wait. */
  readonly isAwaited: boolean
}

/** Misplaced state that can be deleted, because the correct partition no longer needs it. */
export interface Release {
  readonly key: string
  readonly isSuperseded: boolean
}

/** The inputs that a core receives during relocation. A numeric response is an error code. */
export type RelocationInput<Record> =
  | {
      readonly type: 'list-misplaced'
      readonly requestId: RequestId<readonly Misplaced<Record>[] | number>
      readonly isMisplaced: (key: string) => boolean
    }
  | { readonly type: 'adopt'; readonly requestId: RequestId<Adoption | number>; readonly misplaced: Misplaced<Record> }
  | ({ readonly type: 'release'; readonly requestId: RequestId<number> } & Release)
  /** All misplaced state has been copied, so the core can stop tracking deletions. */
  | { readonly type: 'relocation-done' }

/** The options for a core that may hold misplaced state or take over such state from another partition. */
export interface RelocationCoreOptions {
  /** If true, the core remembers its partition's tombstones, so that relocated state cannot undo a deletion. */
  readonly mayAdopt?: boolean
}

export const COPIED: Adoption = { wasCopied: true, isComplete: false, isSuperseded: false, isAwaited: false }
