import type { GroupMetadataValue } from '@gregor/protocol/messages/group-metadata-value'
import type { VersionedMap } from '../runtime/versioned-map.ts'
import type { ClassicGroup } from './classic/classic-group.ts'
import type { ConsumerGroup } from './consumer/consumer-group.ts'
import type { ConsumerRecord } from './consumer/records.ts'
import type { ConsumerSoftState } from './consumer/soft-state.ts'
import type { GroupStore } from './group-store.ts'
import type { GroupHistories } from './history.ts'
import type { OffsetStore } from './offsets/offset-store.ts'
import type { PendingOffsets } from './offsets/pending-offsets.ts'
import type { ShareRecord } from './share/records.ts'
import type { ShareGroup } from './share/share-group.ts'
import type { GroupLevelRecord } from './records.ts'
import type { ShareSoftState } from './share/soft-state.ts'
import type { StreamsRecord } from './streams/records.ts'
import type { StreamsSoftState } from './streams/soft-state.ts'
import type { StreamsGroup } from './streams/streams-group.ts'
import type { Superseded } from './superseded.ts'

export interface GroupsState {
  /** Hard state: the latest record of each classic group. */
  readonly groupMetadata: VersionedMap<string, GroupMetadataValue>
  /**
   * Hard state: the consumer groups (KIP-848). A classic group and a consumer group never have the same id at the same
   * time.
   */
  readonly consumerGroups: GroupStore<ConsumerRecord, ConsumerGroup>
  /** Hard state: the share groups (KIP-932). They have no committed offsets. No other group can have the same id. */
  readonly shareGroups: GroupStore<ShareRecord, ShareGroup>
  /** Hard state: the streams groups (KIP-1071). No other group can have the same id. */
  readonly streamsGroups: GroupStore<StreamsRecord, StreamsGroup>
  /** Hard state: the tombstones that still have to be written for groups replaced by a group of another type. */
  readonly leftovers: VersionedMap<string, GroupLevelRecord>
  /** Hard state: the latest record for each committed offset. */
  readonly offsets: OffsetStore
  /** Hard state: offsets of open transactions. */
  readonly pendingOffsets: PendingOffsets
  /** Soft state: the classic groups that have members or pending member ids. Any other classic group is Empty. */
  readonly classicGroups: Map<string, ClassicGroup>
  readonly consumerSoftState: Map<string, ConsumerSoftState>
  readonly shareSoftState: Map<string, ShareSoftState>
  readonly streamsSoftState: Map<string, StreamsSoftState>
  /** The events that have occurred since this coordinator was loaded. This is soft state. */
  readonly history: GroupHistories
  /** The wall-clock time at which this coordinator was loaded. */
  loadedAtMs: number
  /** The number of times that topics have changed since this coordinator was loaded. */
  topicChanges: number
  /** Set only if this partition may take over misplaced state from another partition. */
  superseded: Superseded | undefined
  nextTimer: number
}
