import type { ConsumerGroupRegularExpressionValue } from '@gregor/protocol/messages/consumer-group-regular-expression-value'
import type { ConsumerGroupMemberMetadataValue } from '@gregor/protocol/messages/consumer-group-member-metadata-value'
import type { Assignment } from './assignment.ts'

/** The group's main record. The group exists as long as this record does. */
export interface ConsumerGroupValue {
  /** Bumped on every change to members, subscriptions or topics. */
  readonly epoch: number
  /** The hash of the subscribed topics at this epoch. Undefined if Kafka's hash does not fit in a number. */
  readonly metadataHash: number | undefined
}

export type ConsumerMember = ConsumerGroupMemberMetadataValue

/** A member's progress towards its target assignment. These values are stored in records. */
export const MemberState = {
  /** The member has the complete target assignment for its epoch. */
  stable: 0,
  /** The member must revoke partitions before it gets new ones. */
  unrevoked: 1,
  /** The member is waiting for partitions that other members still own. */
  unreleased: 2
} as const

export interface MemberAssignment {
  /** The member's epoch, or -2 for a static member that has left temporarily. */
  readonly memberEpoch: number
  /** A member still uses this epoch if it missed the response that carried its latest epoch. */
  readonly previousMemberEpoch: number
  /** A MemberState value, or an unknown state written by a newer version. */
  readonly state: number
  readonly assigned: Assignment
  readonly pendingRevocation: Assignment
}

export type ResolvedRegex = ConsumerGroupRegularExpressionValue

export interface OfGroup<Type, Value> {
  readonly type: Type
  readonly group: string
  /** Null for a tombstone. */
  readonly value: Value | null
}

export type OfMember<Type, Value> = OfGroup<Type, Value> & { readonly member: string }

/** A record of a consumer group (KIP-848). */
export type ConsumerRecord =
  | OfGroup<'consumer-group', ConsumerGroupValue>
  | OfMember<'consumer-member', ConsumerMember>
  /** The group epoch for which the target assignment was computed. */
  | OfGroup<'consumer-target-epoch', number>
  | OfMember<'consumer-target', Assignment>
  | OfMember<'consumer-current', MemberAssignment>
  | (OfGroup<'consumer-regex', ResolvedRegex> & { readonly regex: string })
