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

/** A group event, used for logs, metrics and the group's history. */
export type GroupEvent =
  | {
      readonly type: 'rebalance-started'
      readonly group: string
      readonly generation: number
      readonly memberCount: number
      readonly reason: string
    }
  | {
      readonly type: 'generation-formed'
      readonly group: string
      readonly generation: number
      readonly memberCount: number
      readonly leader: string
      readonly protocol: string
    }
  | { readonly type: 'assignment-stored'; readonly group: string; readonly generation: number }
  | {
      readonly type: 'assignment-failed'
      readonly group: string
      readonly generation: number
      readonly errorCode: number
    }
  | {
      readonly type: 'target-assigned' | 'share-target-assigned'
      readonly group: string
      readonly epoch: number
      readonly memberCount: number
      readonly assignor: string
    }
  | {
      readonly type: 'member-joined'
      readonly group: string
      readonly member: string
      readonly instance: string | null
      readonly clientId: string
      readonly clientHost: string
      readonly protocol: 'classic' | 'consumer' | 'share'
    }
  /** The log rejected a change to a consumer group or share group, and the change was rolled back. */
  | { readonly type: 'change-refused'; readonly group: string; readonly errorCode: number }
  | { readonly type: 'became-empty'; readonly group: string; readonly generation: number }
  | {
      readonly type: 'member-removed'
      readonly group: string
      readonly member: string
      readonly instance: string | null
      readonly clientId: string
      readonly clientHost: string
      readonly cause: RemovalCause
      /** The reason that the client gave, if any (KIP-800). */
      readonly reason: string | null
    }
  /** The group and its members were converted to the other protocol. */
  | {
      readonly type: 'group-migrated'
      readonly group: string
      readonly to: 'consumer' | 'classic'
      readonly epoch: number
      readonly memberCount: number
    }
  /** The share coordinators failed to initialize or delete the state of some share partitions. */
  | { readonly type: 'share-states-failed'; readonly group: string; readonly reason: string }
  | { readonly type: 'offsets-set'; readonly group: string; readonly count: number }
  | { readonly type: 'group-deleted'; readonly group: string; readonly cause: 'request' | 'expiry' }
  | {
      readonly type: 'offsets-removed'
      readonly group: string
      readonly count: number
      readonly cause: 'request' | 'expiry' | 'topic deletion'
    }

export type GroupOutput = GroupEvent | StateTask
