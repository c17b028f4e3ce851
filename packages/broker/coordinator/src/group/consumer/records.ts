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

/** How far a member has been reconciled with its target assignment. The values are the ones stored in records. */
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
  /** A member that missed the response with its latest epoch still uses this epoch. */
  readonly previousMemberEpoch: number
  /** One of MemberState, or a state that a newer version wrote. */
  readonly state: number
  readonly assigned: Assignment
  readonly pendingRevocation: Assignment
}

export type ResolvedRegex = ConsumerGroupRegularExpressionValue

/** A record of a consumer group (KIP-848); a null value is a tombstone. */
export type ConsumerRecord =
  | { readonly type: 'consumer-group'; readonly group: string; readonly value: ConsumerGroupValue | null }
  | {
      readonly type: 'consumer-member'
      readonly group: string
      readonly member: string
      readonly value: ConsumerMember | null
    }
  /** The group epoch of the target assignment. */
  | { readonly type: 'consumer-target-epoch'; readonly group: string; readonly value: number | null }
  | {
      readonly type: 'consumer-target'
      readonly group: string
      readonly member: string
      readonly value: Assignment | null
    }
  | {
      readonly type: 'consumer-current'
      readonly group: string
      readonly member: string
      readonly value: MemberAssignment | null
    }
  | {
      readonly type: 'consumer-regex'
      readonly group: string
      readonly regex: string
      readonly value: ResolvedRegex | null
    }
