import type { ConsumerGroupRegularExpressionValue } from '@gregor/protocol/messages/consumer-group-regular-expression-value'
import type { ConsumerGroupMemberMetadataValue } from '@gregor/protocol/messages/consumer-group-member-metadata-value'
import type { Assignment } from './assignment.ts'

/** The group itself. It exists as long as it has this record. */
export interface ConsumerGroupValue {
  /** Bumped with each change of members, subscriptions or topics. */
  readonly epoch: number
  /** The hash of the subscribed topics at this epoch; undefined if Kafka wrote one that does not fit into a number. */
  readonly metadataHash: number | undefined
}

/** A member's identity and subscription. */
export type ConsumerMember = ConsumerGroupMemberMetadataValue

/** How far a member has been reconciled with its target assignment. The numbers are those of the records. */
export const MemberState = {
  /** It has the whole target assignment of its epoch. */
  stable: 0,
  /** It has to give up partitions before it gets others. */
  unrevoked: 1,
  /** It waits for partitions that other members still own. */
  unreleased: 2
} as const

/** A member's current assignment. */
export interface MemberAssignment {
  /** -2 for a static member that has left temporarily. */
  readonly memberEpoch: number
  /** A member that missed the answer with its newest epoch still uses this one. */
  readonly previousMemberEpoch: number
  /** One of MemberState, or a state that a newer version wrote. */
  readonly state: number
  readonly assigned: Assignment
  readonly pendingRevocation: Assignment
}

/** The topics that match a regular expression. */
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
