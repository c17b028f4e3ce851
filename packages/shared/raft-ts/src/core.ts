import type { ResolvedConfig } from './config.ts'
import { invariant } from './invariant.ts'
import type { RaftMessage } from './message.ts'
import { isVoter } from './membership.ts'
import type { PendingReads } from './pending-reads.ts'
import type { Progress } from './progress.ts'
import type { RaftLog } from './raft-log.ts'
import type { SizedQueue } from './sized-queue.ts'
import { type ConfChange, type ConfState, type NodeId, noNode, type ReadState } from './types.ts'

interface FollowerState {
  readonly role: 'follower'
  /** The learners to which this member relays committed entries. */
  relayTo?: ReadonlyMap<NodeId, Progress>
}

/** The state of a member that is collecting votes in a pre-vote (`preCandidate`) or in a real election. */
interface CandidateState {
  readonly role: 'preCandidate' | 'candidate'
  readonly votes: Map<NodeId, boolean>
}

export interface LeaderState {
  readonly role: 'leader'
  /** The progress of all members, including this one. */
  readonly progress: Map<NodeId, Progress>
  /** Index of the empty entry that opened the term. */
  readonly termStart: number
  /** A membership change may be pending at or below this index. New changes wait until the index is applied (R9). */
  pendingConfIndex: number
  /** Proposals that are not committed yet. */
  readonly uncommitted: SizedQueue
  readonly reads: PendingReads
  /** The target of the leadership transfer in progress, or noNode. */
  transferee: NodeId
  /** Ticks since the transfer started. */
  transferElapsed: number
  /** For each voter, the learners to which it is asked to relay entries. */
  relays: ReadonlyMap<NodeId, ReadonlySet<NodeId>>
  /** The commit index at each of the last few ticks, oldest first. */
  readonly recentCommits: number[]
}

type RoleState = FollowerState | CandidateState | LeaderState

type WithoutSender<Message> = Message extends RaftMessage
  ? Omit<Message, 'from' | 'term'> & { readonly term?: number }
  : never

/** A message that the core has created. `send` fills in the sender, and also the term if the message has none. */
export type Outgoing = WithoutSender<RaftMessage>

/** The state of one member. It is plain data, which the other modules in this directory operate on. */
export interface Core {
  readonly id: NodeId
  readonly config: ResolvedConfig
  readonly log: RaftLog
  /** If false, the member takes no part in elections (RaftConfig.voting). */
  voting: boolean
  term: number
  vote: NodeId
  /** The term and vote that the driver last acknowledged as durable. */
  durableVote: { readonly term: number; readonly vote: NodeId }
  leaderId: NodeId
  state: RoleState
  /**
   * The active membership: either the membership as of the applied index, or that of a snapshot that is being
   * installed.
   */
  conf: ConfState
  /** The membership as of the applied index. */
  appliedConf: ConfState
  /** The membership changes that the driver has been given to apply. They are listed in order. */
  readonly confChanges: { readonly index: number; readonly change: ConfChange }[]
  /**
   * The term in which the leader asked this member to start an election. It is set while the election is waiting for
   * membership changes to be applied.
   */
  askedToCampaignIn: number
  /**
   * The number of ticks since the last message from the leader or since the start of the election. On a leader, this is
   * the number of ticks since the last quorum check.
   */
  electionElapsed: number
  heartbeatElapsed: number
  /** A random value from electionTicks to 2 * electionTicks - 1, redrawn on each role change (Raft §5.2). */
  electionTimeout: number
  /** Multiplies the timeouts for detecting an unresponsive leader or quorum (`RaftNode.setPatience`). */
  patience: number
  /** Whether this member asks voters to relay entries while it is the leader (`RaftNode.setRelaying`). */
  relaying: boolean
  siteOf: (id: NodeId) => string | undefined
  /**
   * The reads that were forwarded to the leader, keyed by message token. Each entry holds the caller's context and the
   * number of ticks until the read expires.
   */
  readonly forwardedReads: Map<number, { readonly context: number; ticksLeft: number }>
  nextReadToken: number
  messages: RaftMessage[]
  messagesAfterPersist: RaftMessage[]
  readStates: ReadState[]
  readsDropped: number[]
}

/** Queues a message. If it depends on pending writes, it is sent only after they are durable. */
export function send(core: Core, outgoing: Outgoing): void {
  const message: RaftMessage = { ...outgoing, from: core.id, term: outgoing.term ?? core.term }
  invariant(message.to !== core.id, 'a member must not send a message to itself', { type: message.type })
  if (mayLeaveNow(core, message)) core.messages.push(message)
  else core.messagesAfterPersist.push(message)
}

/**
 * A message must not reveal a term or vote that a crash could undo (R6), and must not acknowledge an entry that a crash
 * could lose (R7). A preVote is exempt, because it makes no promises.
 */
function mayLeaveNow(core: Core, message: RaftMessage): boolean {
  if (message.type === 'preVote') return true
  if (core.durableVote.term !== core.term || core.durableVote.vote !== core.vote) return false
  return message.type !== 'appendResponse' || message.reject || message.index <= core.log.durable
}

/** Whether this member may become leader: it is a voter, takes part in elections, and is not restoring a snapshot. */
export function isPromotable(core: Core): boolean {
  return core.voting && isVoter(core.conf, core.id) && !core.log.isRestoring()
}

/** Whether this member has recently heard from a leader, and therefore ignores candidates (thesis §4.2.3). */
export function hasActiveLeader(core: Core): boolean {
  return (
    core.config.checkQuorum &&
    core.leaderId !== noNode &&
    core.electionElapsed < core.config.electionTicks * core.patience
  )
}
