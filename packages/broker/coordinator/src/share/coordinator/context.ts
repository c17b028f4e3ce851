import type { BrokerConfigValues } from '@gregor/config'
import type { RelocationInput } from '../../relocation/inputs.ts'
import type { Effect, Now, RequestId, RequestInput } from '../../runtime/core.ts'
import type { VersionedMap } from '../../runtime/versioned-map.ts'
import type {
  SavedState,
  SharePartitionKey,
  StateChange,
  StateOutcome,
  StateStart,
  StateSummary,
  Ticket
} from '../share-states.ts'
import type { ShareStateRecord } from './record-codec.ts'
import type { StoredState } from './stored-state.ts'

export type ShareCoordinatorSettings = Pick<
  BrokerConfigValues,
  'share.coordinator.snapshot.update.records.per.snapshot' | 'share.coordinator.state.topic.prune.interval.ms'
>

export interface ShareCoreOptions {
  readonly settings: ShareCoordinatorSettings
  /**
   * Returns undefined if the partition is not in this broker's metadata. A partition that has state but is not in the
   * metadata must have been deleted. See `MarkerPorts.leaderOf` for the reason.
   */
  readonly leaderEpochOf: (key: SharePartitionKey) => number | undefined
}

interface Call<Type, Response> extends RequestInput<Type, Response> {
  readonly key: SharePartitionKey
}

export type ShareInput =
  | (Call<'initialize', StateOutcome> & StateStart)
  | (Call<'read', SavedState> & { readonly leaderEpoch: number })
  | (Call<'write', StateOutcome> & { readonly change: StateChange })
  | Call<'read-summary', StateSummary>
  | (Call<'delete', StateOutcome> & { readonly ticket: Ticket })
  | { readonly type: 'topics-deleted' }
  | RelocationInput<ShareStateRecord>
  /** The response is the offset below which records can be deleted. It is undefined if that offset has not advanced. */
  | { readonly type: 'prune'; readonly requestId: RequestId<number | undefined>; readonly highWatermark: number }
  /** The snapshots from the previous step are now committed. */
  | { readonly type: 'prune-on'; readonly pruning: Pruning }

export type InputOf<Type> = Extract<ShareInput, { type: Type }>

export type ShareEffect = Effect<ShareStateRecord, ShareInput, never>

/** A position in the log. All snapshots written in pruning round `round` or later are at or above `offset`. */
export interface Mark {
  readonly round: number
  readonly offset: number
}

export interface Pruning {
  readonly requestId: RequestId<number | undefined>
  readonly mark: Mark
  /** The states whose latest snapshot may still be below the prune mark. */
  readonly names: string[]
}

/** The coordinator state of one partition of __share_group_state. Only `states` survives a failover. */
export interface ShareShard extends ShareCoreOptions {
  /** Keyed by `shareKeyName`. */
  readonly states: VersionedMap<string, StoredState>
  /** The states whose snapshots the log rejected in this round. Changes to them are still written as updates. */
  readonly oversized: Set<string>
  /** The states that have a tombstone in the log. Set only if the partition may take over misplaced state. */
  deletedStates: VersionedMap<string, true> | undefined
  round: number
  /** The next round prunes the log up to this position. */
  mark: Mark | undefined
  /** True if the log has obsolete records after the mark. */
  hasObsolete: boolean
}

export interface ShareContext {
  readonly shard: ShareShard
  readonly now: Now
}
