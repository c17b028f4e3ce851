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

/** The offset at which a leader began to write to a partition. */
export interface LogEpoch {
  readonly epoch: number
  readonly startOffset: number
}

/** What the next leader must know about an unfinished record, besides its state. */
export interface RecordNote {
  readonly offset: number
  /** Of two notes on a record, the one with the higher revision is current. */
  readonly revision: number
  /** The attempt that `errorText` is about, or 0 if there is no text. */
  readonly failedAttempt: number
  readonly errorText: string
  /** Why the group gave up on the record. Empty if the delivery count tells. */
  readonly cause: string
  /** An attempt that was saved but never reached a worker, or 0. A saved delivery count cannot be lowered. */
  readonly undeliveredAttempt: number
}

/** The size of the notes of one share partition. Above it, the oldest notes are dropped. */
export const NOTES_BYTES_MAX = 4 << 20

export const noteBytes = ({ errorText }: RecordNote): number => 100 + Buffer.byteLength(errorText)

/** The size of notes, as the number of state batches that take the same space. */
export const notesWeight = (notes: readonly RecordNote[]): number =>
  notes.reduce((sum, note) => sum + Math.ceil(noteBytes(note) / 20), 0)

/**
 * Orders the calls that initialize and delete state. State epochs cannot do that, because they start again when a group
 * is deleted and created again.
 */
export interface Ticket {
  /** The partition of __consumer_offsets that stores the group, and its leader epoch. */
  readonly coordinatorPartition: number
  readonly coordinatorEpoch: number
  readonly sequence: number
}

/** What a group has done with the records at and after its start offset. */
export type DeliveryProgress = Pick<SavedState, 'stateBatches' | 'notes'>

export interface StateStart extends Pick<StateSummary, 'stateEpoch' | 'startOffset'>, Partial<DeliveryProgress> {
  readonly ticket: Ticket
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
  /** The last epochs of the log to which the offsets refer. Empty if the last writer was Kafka or Gregor 0.3. */
  readonly logEpochs: readonly LogEpoch[]
  /** The offset after the last record that the group has seen. -1 if the coordinator is an older broker. */
  readonly seenEndOffset: number
  /** Changes whenever the state does. Empty if the coordinator is an older broker. */
  readonly revision: string
}

export interface SavedState extends StateOutcome, Pick<StateSummary, 'stateEpoch' | 'startOffset' | 'logEpochs'> {
  /** Sorted, non-overlapping, and all at or after the start offset. */
  readonly stateBatches: readonly StateBatch[]
  readonly notes: readonly RecordNote[]
}

/**
 * A special value of `deliveryCompleteCount`. A change with this value replaces the state instead of advancing it. This
 * is needed when the state refers to records that the log has lost. WriteShareGroupState has no dedicated field for
 * this.
 */
export const REPLACES_STATE = -2

export interface StateChange extends Omit<StateSummary, keyof StateOutcome | 'seenEndOffset' | 'revision'> {
  /** The batches may be in any order. Where they overlap, the more advanced state wins. */
  readonly stateBatches: readonly StateBatch[]
  /** The notes that have changed. */
  readonly notes: readonly RecordNote[]
}

/**
 * The interface that the group coordinator and partition leaders use to call share coordinators. Calls that are made in
 * the same event-loop iteration are batched. Calls are redirected if a coordinator moves. The methods never return a
 * rejected promise.
 */
export interface ShareStates {
  /** Replaces the state. Leaders that have an older state epoch are fenced. */
  initialize(key: SharePartitionKey, start: StateStart): Promise<StateOutcome>
  /** Fences leaders with an older epoch. With `NO_EPOCH`, it returns the committed state and changes nothing. */
  read(key: SharePartitionKey, leaderEpoch: LeaderEpoch): Promise<SavedState>
  write(key: SharePartitionKey, change: StateChange): Promise<StateOutcome>
  readSummary(key: SharePartitionKey): Promise<StateSummary>
  /** Fails with FENCED_STATE_EPOCH if the state was initialized with a later ticket. */
  delete(key: SharePartitionKey, ticket: Ticket): Promise<StateOutcome>
}
