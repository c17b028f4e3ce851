import { type Core, type LeaderState } from './core.ts'
import { invariant } from './invariant.ts'
import { membersOf } from './membership.ts'
import { PendingReads } from './pending-reads.ts'
import { Progress } from './progress.ts'
import { appendToOwnLog } from './proposals.ts'
import { dropReads } from './read-index.ts'
import { broadcastAppend } from './replication.ts'
import { SizedQueue } from './sized-queue.ts'
import { type NodeId, noNode } from './types.ts'

const noData = new Uint8Array(0)

/** The first step of every role change. A vote is valid for only one term, so a new term clears the vote (R6). */
function enterTerm(core: Core, term: number): void {
  invariant(term >= core.term, 'the term must not decrease', { from: core.term, to: term })
  if (term > core.term) {
    core.term = term
    core.vote = noNode
  }
  dropReads(core)
  core.leaderId = noNode
  core.heartbeatElapsed = 0
  restartElectionTimer(core)
}

/** Randomizes the election timeout, so that members do not keep campaigning simultaneously (Raft §5.2). */
export function restartElectionTimer(core: Core): void {
  core.electionElapsed = 0
  core.electionTimeout = core.config.electionTicks + core.config.random(core.config.electionTicks)
}

/** Becomes a follower of `leaderId` in `term`. The leader is noNode if it is not known yet. */
export function becomeFollower(core: Core, term: number, leaderId: NodeId): void {
  enterTerm(core, term)
  core.state = { role: 'follower' }
  core.leaderId = leaderId
}

/** Starts a pre-vote, without changing the term or vote (thesis §9.6). */
export function becomePreCandidate(core: Core): void {
  invariant(core.state.role !== 'leader', 'a leader must not start an election', { id: core.id })
  enterTerm(core, core.term)
  core.state = { role: 'preCandidate', votes: new Map([[core.id, true]]) }
}

/** Starts a new term, in which this member votes for itself. That vote counts only once it is durable. */
export function becomeCandidate(core: Core): void {
  invariant(core.state.role !== 'leader', 'a leader must not start an election', { id: core.id })
  enterTerm(core, core.term + 1)
  core.vote = core.id
  core.state = { role: 'candidate', votes: new Map() }
}

/** Starts the term with an empty entry, which commits the entries left by earlier leaders (Raft §5.4.2, §8). */
export function becomeLeader(core: Core): void {
  invariant(core.state.role === 'candidate', 'only a candidate can become leader', { role: core.state.role })
  invariant(
    core.durableVote.term === core.term && core.durableVote.vote === core.id,
    'a candidate must persist its vote before it becomes leader'
  )
  enterTerm(core, core.term)
  core.leaderId = core.id
  const termStart = core.log.lastIndex() + 1
  const leader: LeaderState = {
    role: 'leader',
    progress: new Map(membersOf(core.conf).map((id) => [id, new Progress(termStart, core.config)])),
    termStart,
    // Any earlier entry may be a pending membership change, so a new change must wait until the first entry of this
    // term has been applied.
    pendingConfIndex: termStart,
    uncommitted: new SizedQueue(),
    reads: new PendingReads(),
    transferee: noNode,
    transferElapsed: 0,
    relays: new Map(),
    recentCommits: []
  }
  core.state = leader
  leader.progress.get(core.id)?.becomeReplicate()
  leader.progress.get(core.id)?.accepted(core.log.durable)
  appendToOwnLog(core, [{ kind: 'empty', data: noData }])
  broadcastAppend(core, leader)
}
