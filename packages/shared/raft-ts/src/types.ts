/** The id of a group member, a non-negative integer. */
export type NodeId = number

/** A NodeId that means "no member". It stands for an unknown leader or the absence of a vote, for example. */
export const noNode = -1

/**
 * The kind of an entry. `normal` carries a proposal's bytes, and `config` carries an encoded ConfChange. A new leader
 * appends an `empty` entry so that it can commit entries of earlier terms (Raft §5.4.2).
 */
export type EntryKind = 'normal' | 'config' | 'empty'

/** An entry of the replicated log. Entries with the same index and term are identical on every member. */
export interface Entry {
  readonly index: number
  readonly term: number
  readonly kind: EntryKind
  readonly data: Uint8Array
}

/**
 * The state that a member must persist in addition to its log. `term` and `vote` must be durable before any message
 * that depends on them is sent. `commit` can safely be lost, since the next message from a leader restores it.
 */
export interface HardState {
  readonly term: number
  /** The candidate that this member voted for in `term`, or `noNode`. */
  readonly vote: NodeId
  readonly commit: number
}

/**
 * The membership. `votersOutgoing` and `learnersNext` are empty unless a change is in progress. In a joint
 * configuration (Raft §6), decisions need a majority of `voters` and a majority of `votersOutgoing`.
 */
export interface ConfState {
  readonly voters: readonly NodeId[]
  readonly votersOutgoing: readonly NodeId[]
  readonly learners: readonly NodeId[]
  /** Outgoing voters that become learners when the joint configuration ends. */
  readonly learnersNext: readonly NodeId[]
  /** If true, the leader exits the joint configuration automatically as soon as that configuration is applied. */
  readonly autoLeave: boolean
}

/** Identifies a snapshot by its last entry and by the membership at that entry. */
export interface SnapshotMeta {
  readonly index: number
  readonly term: number
  readonly confState: ConfState
}

/**
 * A state machine snapshot that replaces the log up to and including `index`. The core never inspects `data`, so a
 * driver that streams large states can store a short handle there and transfer the bytes itself (see
 * `snapshot-chunks.ts`).
 */
export interface Snapshot extends SnapshotMeta {
  readonly data: Uint8Array
}

/** One step of a membership change. */
export interface ConfChangeStep {
  readonly type: 'addVoter' | 'addLearner' | 'remove'
  readonly id: NodeId
}

/**
 * How a membership change is applied. If the change affects a single voter, `auto` applies it directly. For larger
 * changes, `auto` behaves like `joint`. `joint` always enters a joint configuration and exits it automatically.
 * `jointExplicit` stays in the joint configuration until the caller proposes a ConfChange without steps.
 */
export type ConfChangeTransition = 'auto' | 'joint' | 'jointExplicit'

/** A proposed membership change. A change without steps exits the joint configuration. */
export interface ConfChange {
  readonly steps: readonly ConfChangeStep[]
  readonly transition: ConfChangeTransition
}

/** A member's current role. A learner is a follower that does not vote. */
export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader'

/** Volatile state that is reported to the driver but need not be persisted. */
export interface SoftState {
  readonly leaderId: NodeId
  readonly role: Role
  readonly term: number
}

/**
 * The result of `readIndex(context)`. Once the state machine has applied `index`, reads from the state machine are
 * linearizable. They reflect the state at some moment after the request was made (Raft thesis §6.4).
 */
export interface ReadState {
  readonly context: number
  readonly index: number
}

/** Acknowledges the writes of Ready number `ready`. Writes are ordered, so this also covers earlier Readies. */
export interface Persisted {
  readonly ready: number
}

/**
 * Why a request was dropped. The request has no effect, and the caller decides whether to retry.
 * - `noLeader`: no leader is known. `notLeader`: the leader is `leaderId`.
 * - `transferring`: a leadership transfer is in progress.
 * - `uncommittedFull`: too many bytes are uncommitted (`uncommittedBytesMax`). `entryTooLarge`: an entry exceeds
 *   `entryBytesMax`.
 * - `readsFull`: too many reads are waiting for confirmation (`pendingReadsMax`).
 * - `confChangePending`: an earlier change is not applied yet. `confChangeInvalid`: the change is invalid for the
 *   current membership.
 * - `targetInvalid`: leadership cannot be transferred to that member, because it is unknown or a learner.
 */
export type DropReason =
  | 'noLeader'
  | 'notLeader'
  | 'transferring'
  | 'uncommittedFull'
  | 'entryTooLarge'
  | 'readsFull'
  | 'confChangePending'
  | 'confChangeInvalid'
  | 'targetInvalid'

/** A request that was not accepted. */
export interface Dropped {
  readonly ok: false
  readonly reason: DropReason
  /** The leader, as far as this member knows. */
  readonly leaderId: NodeId
}

/**
 * The proposal was appended in `term` as the entries from `firstIndex` to `lastIndex`. The proposal is committed if a
 * Ready delivers those entries with the same term. It is lost if any of them has a different term.
 */
export interface Proposed {
  readonly ok: true
  readonly firstIndex: number
  readonly lastIndex: number
  readonly term: number
}

export type ProposeResult = Proposed | Dropped

/** Whether a request was accepted or dropped. The outcome of an accepted request is reported later. */
export type RequestResult = { readonly ok: true } | Dropped

/** The mode in which a leader replicates to a member. See `progress.ts`. */
export type ProgressState = 'probe' | 'replicate' | 'snapshot'

/** A leader's view of a member. */
export interface MemberStatus {
  readonly id: NodeId
  readonly learner: boolean
  /** The member's durable log matches the leader's log up to this index. */
  readonly matchIndex: number
  readonly nextIndex: number
  readonly state: ProgressState
  /** Ticks since the member last responded. Always 0 for the leader itself. */
  readonly ticksSinceHeard: number
}

/** A view of a node for operators and tests. */
export interface RaftStatus extends SoftState {
  readonly id: NodeId
  readonly vote: NodeId
  /** If false, the member takes no part in elections (`RaftNode.setVoting`). */
  readonly voting: boolean
  readonly commitIndex: number
  readonly appliedIndex: number
  readonly firstIndex: number
  readonly lastIndex: number
  /** The last index that `persisted` acknowledged. */
  readonly durableIndex: number
  readonly confState: ConfState
  /** Empty unless this member is the leader. */
  readonly members: readonly MemberStatus[]
}
