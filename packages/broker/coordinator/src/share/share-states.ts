import type { LeaderEpoch, PartitionIndex, TopicId } from '@gregor/base'

export interface SharePartitionKey {
  readonly groupId: string
  readonly topicId: TopicId
  readonly partition: PartitionIndex
}

/** The record states that are persisted. Locks are not persisted, so a leader change releases them (KIP-932). */
export const DeliveryState = { available: 0, acknowledged: 2, archiving: 3, archived: 4 } as const

/** A range of offsets with the same state. Records outside all batches are available and were never delivered. */
export interface StateBatch {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryState: number
  readonly deliveryCount: number
}

export interface StateOutcome {
  /** COORDINATOR_NOT_AVAILABLE means that no coordinator responded in time. A change may still have been saved. */
  readonly errorCode: number
  readonly errorMessage: string | null
}

export interface StateSummary extends StateOutcome {
  readonly stateEpoch: number
  /** The epoch of the last leader that read or wrote the state. It is -1 if no leader has used the state yet. */
  readonly leaderEpoch: number
  /** All records below this offset are complete. -1 until the leader sets it based on share.auto.offset.reset. */
  readonly startOffset: number
  /** The number of completed records at or after the start offset (KIP-1226), or -1 if unknown. */
  readonly deliveryCompleteCount: number
}

export interface SavedState extends StateOutcome, Pick<StateSummary, 'stateEpoch' | 'startOffset'> {
  /** Sorted, non-overlapping, and all at or after the start offset. */
  readonly stateBatches: readonly StateBatch[]
}

/**
 * A special value of `deliveryCompleteCount`. A change with this value replaces the state instead of advancing it. This
 * is needed when the state refers to records that the log has lost. WriteShareGroupState has no dedicated field for
 * this.
 */
export const REPLACES_STATE = -2

export interface StateChange extends Omit<StateSummary, keyof StateOutcome> {
  /** The batches may be in any order. Where they overlap, the more advanced state wins. */
  readonly stateBatches: readonly StateBatch[]
}

/**
 * The interface that the group coordinator and partition leaders use to call share coordinators. Calls that are made in
 * the same event-loop iteration are batched. Calls are redirected if a coordinator moves. The methods never return a
 * rejected promise.
 */
export interface ShareStates {
  /** Replaces the state. Leaders that have an older state epoch are fenced. */
  initialize(key: SharePartitionKey, start: Pick<StateSummary, 'stateEpoch' | 'startOffset'>): Promise<StateOutcome>
  /** Fences leaders with an older epoch. */
  read(key: SharePartitionKey, leaderEpoch: LeaderEpoch): Promise<SavedState>
  write(key: SharePartitionKey, change: StateChange): Promise<StateOutcome>
  readSummary(key: SharePartitionKey): Promise<StateSummary>
  delete(key: SharePartitionKey): Promise<StateOutcome>
}
