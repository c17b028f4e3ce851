import type { ShareGroupMemberMetadataValue } from '@gregor/protocol/messages/share-group-member-metadata-value'
import type { Assignment } from '../consumer/assignment.ts'
import type { ConsumerGroupValue } from '../consumer/records.ts'

/** A member's identity and subscription. */
export type ShareMember = ShareGroupMemberMetadataValue

/** What a member was told last. Partitions are shared, so it need not give up any before it gets others. */
export interface ShareAssignment {
  readonly memberEpoch: number
  /** A member that missed the answer with its newest epoch still uses this one. */
  readonly previousMemberEpoch: number
  readonly assigned: Assignment
}

/** The partitions in which a group has a state at the share coordinators. A partition is in one of the three at most. */
export interface StatePartitions {
  /** Those that a topic had when the group first met it, and whose state may not exist yet. */
  readonly initializing: Assignment
  /** Only these are assigned. */
  readonly initialized: Assignment
  /** The ids of topics whose states may still exist. */
  readonly deleting: ReadonlySet<string>
}

export interface NamedStatePartitions extends StatePartitions {
  readonly topicNames: ReadonlyMap<string, string>
}

interface OfGroup<Type, Value> {
  readonly type: Type
  readonly group: string
  /** Null is a tombstone. */
  readonly value: Value | null
}

type OfMember<Type, Value> = OfGroup<Type, Value> & { readonly member: string }

/** A record of a share group (KIP-932). */
export type ShareRecord =
  | OfMember<'share-member', ShareMember>
  | OfGroup<'share-group', ConsumerGroupValue>
  /** The group epoch of the target assignment. */
  | OfGroup<'share-target-epoch', number>
  | OfMember<'share-target', Assignment>
  | OfMember<'share-current', ShareAssignment>
  | OfGroup<'share-states', NamedStatePartitions>
