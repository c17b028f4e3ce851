import type { BrokerConfigValues } from '@gregor/config'
import type { RelocationInput } from '../../relocation/inputs.ts'
import type { Effect, Now, RequestId } from '../../runtime/core.ts'
import type { VersionedMap } from '../../runtime/versioned-map.ts'
import type { SavedState, SharePartitionKey, StateChange, StateOutcome, StateSummary } from '../share-states.ts'
import type { ShareStateRecord } from './record-codec.ts'
import type { StoredState } from './stored-state.ts'

export type ShareCoordinatorSettings = Pick<
  BrokerConfigValues,
  'share.coordinator.snapshot.update.records.per.snapshot' | 'share.coordinator.state.topic.prune.interval.ms'
>

export interface ShareCoreOptions {
  readonly settings: ShareCoordinatorSettings
  /**
   * Whether this broker's metadata has the partition. One that has a state and is missing was deleted: a coordinator makes
   * state only for partitions that it knows, and its successor's leadership is a later metadata record.
   */
  readonly partitionExists: (key: SharePartitionKey) => boolean
}

interface Call<Type, Answer> {
  readonly type: Type
  readonly requestId: RequestId<Answer>
  readonly key: SharePartitionKey
}

export type ShareInput =
  | (Call<'initialize', StateOutcome> & Pick<StateSummary, 'stateEpoch' | 'startOffset'>)
  | (Call<'read', SavedState> & { readonly leaderEpoch: number })
  | (Call<'write', StateOutcome> & { readonly change: StateChange })
  | Call<'read-summary', StateSummary>
  | Call<'delete', StateOutcome>
  | { readonly type: 'topics-deleted' }
  | RelocationInput<ShareStateRecord>
  /** The answer is the offset below which no record is needed, if there is a new one. */
  | { readonly type: 'prune'; readonly requestId: RequestId<number | undefined>; readonly highWatermark: number }
  /** The log has committed the snapshots of the step before. */
  | { readonly type: 'prune-on'; readonly pruning: Pruning }

export type InputOf<Type> = Extract<ShareInput, { type: Type }>

export type ShareEffect = Effect<ShareStateRecord, ShareInput, never>

/** All snapshots of this round and later ones are at or above the offset. */
export interface Mark {
  readonly round: number
  readonly offset: number
}

/** A round of pruning that is under way. */
export interface Pruning {
  readonly requestId: RequestId<number | undefined>
  readonly mark: Mark
  /** The states that may still have their snapshot below the mark. */
  readonly names: string[]
}

/** What the coordinator of one partition of __share_group_state knows. Only `states` survives it. */
export interface ShareShard extends ShareCoreOptions {
  /** By `shareKeyName`. */
  readonly states: VersionedMap<string, StoredState>
  /** States whose snapshot the log has refused in this round. They go on with updates. */
  readonly oversized: Set<string>
  /** The states with a tombstone in the log. Undefined unless the partition may adopt states from another. */
  deletedStates: VersionedMap<string, true> | undefined
  round: number
  /** Where the next round prunes. */
  mark: Mark | undefined
  /** The log has obsolete records beyond the mark. */
  hasObsolete: boolean
}

export interface ShareContext {
  readonly shard: ShareShard
  readonly now: Now
}
