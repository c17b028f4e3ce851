import type { LeaderEpoch, PartitionIndex, TopicId } from '@gregor/base'

/** A partition as one share group reads it. */
export interface SharePartitionKey {
  readonly groupId: string
  readonly topicId: TopicId
  readonly partition: PartitionIndex
}

/** The states of a record that are saved. A lock is not: it ends with its leader (KIP-932). */
export const DeliveryState = { available: 0, acknowledged: 2, archiving: 3, archived: 4 } as const

/** Offsets with the same state. An offset that no batch names is available, and was never delivered. */
export interface StateBatch {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryState: number
  readonly deliveryCount: number
}

export interface StateOutcome {
  /** Kafka's code. COORDINATOR_NOT_AVAILABLE = no coordinator answered in time; a change may have been saved nevertheless. */
  readonly errorCode: number
  readonly errorMessage: string | null
}

export interface StateSummary extends StateOutcome {
  readonly stateEpoch: number
  /** Of the newest leader that has read or written the state; -1 = none has since it was initialized. */
  readonly leaderEpoch: number
  /** All records below it are done; -1 = the leader has yet to choose it by share.auto.offset.reset. */
  readonly startOffset: number
  /** Records from the start offset on that are done (KIP-1226); -1 = unknown. */
  readonly deliveryCompleteCount: number
}

export interface SavedState extends StateOutcome, Pick<StateSummary, 'stateEpoch' | 'startOffset'> {
  /** In order, without overlaps, none below the start offset. */
  readonly stateBatches: readonly StateBatch[]
}

/**
 * As the `deliveryCompleteCount` of a change: it replaces the state instead of advancing it, because the log has lost records that
 * the state names. WriteShareGroupState has no field for this. Earlier versions treat it as a late change, which moves nothing back.
 */
export const REPLACES_STATE = -2

export interface StateChange extends Omit<StateSummary, keyof StateOutcome> {
  /** In any order. Where they overlap, the one that is further on counts. */
  readonly stateBatches: readonly StateBatch[]
}

/**
 * The share coordinators of the cluster, as the group coordinator and the leaders of partitions use them. Calls of one turn travel
 * together, and follow a coordinator that moves. None rejects.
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
