import type { ShareGroupMemberMetadataValue } from '@gregor/protocol/messages/share-group-member-metadata-value'
import type { Assignment } from '../consumer/assignment.ts'
import type { ConsumerGroupValue, OfGroup, OfMember } from '../consumer/records.ts'

export type ShareMember = ShareGroupMemberMetadataValue

/** The assignment that was last sent to a member. Members share partitions, so a partition never has to be revoked. */
export interface ShareAssignment {
  readonly memberEpoch: number
  /** A member is still using this epoch if it missed the response that carried its latest epoch. */
  readonly previousMemberEpoch: number
  readonly assigned: Assignment
}

/** The partitions for which a group has state on the share coordinators. The three sets are disjoint. */
export interface StatePartitions {
  /**
   * The partitions whose share state may not exist yet. Partitions that were added to a topic after the group
   * subscribed are not included.
   */
  readonly initializing: Assignment
  /** The partitions whose share state exists. Only these partitions are assigned to members. */
  readonly initialized: Assignment
  /** The ids of topics whose states may still exist. */
  readonly deleting: ReadonlySet<string>
}

export interface NamedStatePartitions extends StatePartitions {
  readonly topicNames: ReadonlyMap<string, string>
}

/** A record of a share group (KIP-932). */
export type ShareRecord =
  | OfMember<'share-member', ShareMember>
  | OfGroup<'share-group', ConsumerGroupValue>
  /** The group epoch for which the target assignment was computed. */
  | OfGroup<'share-target-epoch', number>
  | OfMember<'share-target', Assignment>
  | OfMember<'share-current', ShareAssignment>
  | OfGroup<'share-states', NamedStatePartitions>
