import type { StateTask } from './share/state-calls.ts'

export type RemovalCause =
  | 'session timeout'
  | 'left'
  | 'removed by an administrator'
  | 'did not rejoin in time'
  | 'did not sync in time'
  | 'replaced by a new instance'
  | 'group is full'
  | 'did not give up partitions in time'
  | 'the group could not be stored'

interface MemberFields {
  readonly member: string
  readonly instance: string | null
  readonly clientId: string
  readonly clientHost: string
}

/** A group event, used for logs, metrics and the group's history. */
export type GroupEvent = { readonly group: string } & (
  | {
      readonly type: 'rebalance-started'
      readonly generation: number
      readonly memberCount: number
      readonly reason: string
    }
  | {
      readonly type: 'generation-formed'
      readonly generation: number
      readonly memberCount: number
      readonly leader: string
      readonly protocol: string
    }
  | { readonly type: 'assignment-stored'; readonly generation: number }
  | { readonly type: 'assignment-failed'; readonly generation: number; readonly errorCode: number }
  | {
      readonly type: 'target-assigned' | 'share-target-assigned' | 'streams-target-assigned'
      readonly epoch: number
      readonly memberCount: number
      readonly assignor: string
    }
  | (MemberFields & { readonly type: 'member-joined'; readonly protocol: 'classic' | 'consumer' | 'share' | 'streams' })
  /** The log rejected a change to a consumer, share or streams group, and the change was rolled back. */
  | { readonly type: 'change-refused'; readonly errorCode: number }
  | { readonly type: 'became-empty'; readonly generation: number }
  /** `reason` is the reason that the client gave, if any (KIP-800). */
  | (MemberFields & { readonly type: 'member-removed'; readonly cause: RemovalCause; readonly reason: string | null })
  /** The group and its members were converted to the other protocol. */
  | {
      readonly type: 'group-migrated'
      readonly to: 'consumer' | 'classic' | 'streams'
      readonly epoch: number
      readonly memberCount: number
    }
  /** The share coordinators failed to initialize or delete the state of some share partitions. */
  | { readonly type: 'share-states-failed'; readonly reason: string }
  | {
      readonly type: 'streams-not-ready' | 'topology-changed'
      readonly reason: string
      /** The topics that the reason may name. */
      readonly topics: readonly string[]
    }
  /** A streams group has too few processes for the configured number of standby tasks. */
  | { readonly type: 'standbys-missing'; readonly count: number }
  | { readonly type: 'offsets-set'; readonly count: number }
  | { readonly type: 'group-deleted'; readonly cause: 'request' | 'expiry' }
  | {
      readonly type: 'offsets-removed'
      readonly count: number
      readonly cause: 'request' | 'expiry' | 'topic deletion'
    }
)

/** The maximum number of characters kept from a client's reason (KIP-800). */
const REASON_MAX = 255

export const describeReason = (what: string, reason: string | null): string =>
  reason === null || reason === '' ? what : `${what} (client: ${reason.slice(0, REASON_MAX)})`

export type GroupOutput = GroupEvent | StateTask
