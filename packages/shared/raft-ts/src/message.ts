import type { Entry, NodeId, Snapshot } from './types.ts'

interface Envelope {
  readonly from: NodeId
  readonly to: NodeId
  /** The sender's term. A preVote, and a response that grants it, carry the candidate's proposed term instead. */
  readonly term: number
}

/**
 * Asks whether the receiver would grant its vote. This message changes no state on either side, so an isolated member
 * cannot drive up the term (thesis §9.6).
 */
export interface PreVoteMessage extends Envelope {
  readonly type: 'preVote'
  readonly lastIndex: number
  readonly lastTerm: number
}

/**
 * The voter's commit position. A candidate that has this exact entry can commit it too. Without this hint, a candidate
 * that missed a commit notification might never win an election. This can happen if the entry demoted the leader. In
 * that case, the old leader no longer considers itself a voter, but it still rejects candidates that have shorter logs.
 * If the fields are absent or 0, there is no hint.
 */
interface CommitHint {
  readonly commit?: number
  readonly commitTerm?: number
}

export interface PreVoteResponseMessage extends Envelope, CommitHint {
  readonly type: 'preVoteResponse'
  readonly granted: boolean
}

/** RequestVote (Raft §5.2). */
export interface VoteMessage extends Envelope {
  readonly type: 'vote'
  readonly lastIndex: number
  readonly lastTerm: number
  /** True if the leader requested this election. Voters then need not wait for the leader to time out. */
  readonly transfer: boolean
}

export interface VoteResponseMessage extends Envelope, CommitHint {
  readonly type: 'voteResponse'
  readonly granted: boolean
}

/** The fields that a voter sets when it relays a message to a learner (`RaftNode.setRelaying`). */
interface Relayed {
  /** The leader on whose behalf the message is sent. If this is absent, the sender is the leader. */
  readonly leader?: NodeId
}

/** AppendEntries (Raft §5.3): `entries` follow the entry (prevIndex, prevTerm). */
export interface AppendMessage extends Envelope, Relayed {
  readonly type: 'append'
  readonly prevIndex: number
  readonly prevTerm: number
  readonly entries: readonly Entry[]
  readonly commit: number
}

/**
 * If the append was accepted, the sender's durable log matches the leader's log up to `index`. If it was rejected,
 * `index` is the rejected prevIndex, and the leader can skip back to `hintIndex`. `hintIndex` is the last index in the
 * sender's log whose term (`hintTerm`) is at most the rejected prevTerm.
 */
export interface AppendResponseMessage extends Envelope {
  readonly type: 'appendResponse'
  readonly index: number
  readonly reject: boolean
  readonly hintIndex: number
  readonly hintTerm: number
}

/** Asserts leadership. `context` is the leader's latest read round, which the response echoes (thesis §6.4). */
export interface HeartbeatMessage extends Envelope, Relayed {
  readonly type: 'heartbeat'
  readonly commit: number
  readonly context: number
  /** The learners to which the receiver should relay committed entries until the next heartbeat. */
  readonly relayTo?: readonly NodeId[]
}

export interface HeartbeatResponseMessage extends Envelope {
  readonly type: 'heartbeatResponse'
  readonly context: number
  /** The learners that have responded to this relay since the previous heartbeat, with their match indexes. */
  readonly relayed?: readonly { readonly id: NodeId; readonly match: number }[]
}

/** InstallSnapshot (Raft §7). The response is an appendResponse. */
export interface SnapshotMessage extends Envelope {
  readonly type: 'snapshot'
  readonly snapshot: Snapshot
}

/** Tells the receiver to campaign immediately, because the sender is transferring leadership (thesis §3.10). */
export interface TimeoutNowMessage extends Envelope {
  readonly type: 'timeoutNow'
}

/** A follower's request for a read index. `context` is the follower's own identifier for the read. */
export interface ReadIndexMessage extends Envelope {
  readonly type: 'readIndex'
  readonly context: number
}

export interface ReadIndexResponseMessage extends Envelope {
  readonly type: 'readIndexResponse'
  readonly context: number
  readonly index: number
}

/** The messages that members exchange. They may be lost, duplicated, delayed and reordered. */
export type RaftMessage =
  | PreVoteMessage
  | PreVoteResponseMessage
  | VoteMessage
  | VoteResponseMessage
  | AppendMessage
  | AppendResponseMessage
  | HeartbeatMessage
  | HeartbeatResponseMessage
  | SnapshotMessage
  | TimeoutNowMessage
  | ReadIndexMessage
  | ReadIndexResponseMessage
