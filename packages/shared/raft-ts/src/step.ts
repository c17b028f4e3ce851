import { type Core, hasActiveLeader, send } from './core.ts'
import { handlePreVoteResponse, handleTimeoutNow, handleVoteRequest, handleVoteResponse } from './election.ts'
import { handleAppend, handleHeartbeat, handleSnapshot } from './follower.ts'
import { unreachable } from './invariant.ts'
import { stepLeader } from './leader.ts'
import type { AppendMessage, HeartbeatMessage, RaftMessage, SnapshotMessage } from './message.ts'
import { handleReadIndexResponse } from './read-index.ts'
import { handleLearnerResponse, relayEntries } from './relay.ts'
import { becomeFollower } from './roles.ts'
import { type NodeId, noNode } from './types.ts'

/** Handles a message by applying the term rules (Raft §5.1) and then the rules of the current role. */
export function step(core: Core, message: RaftMessage): void {
  if (message.to !== core.id || message.from === core.id) return
  if (message.term > core.term && !enterNewerTerm(core, message)) return
  if (message.term < core.term) return respondToOlderTerm(core, message)
  if (message.type === 'vote' || message.type === 'preVote') handleVoteRequest(core, message)
  else if (core.state.role === 'leader') stepLeader(core, core.state, message)
  else stepFollower(core, message)
}

/** Returns whether the message should be processed further. */
function enterNewerTerm(core: Core, message: RaftMessage): boolean {
  switch (message.type) {
    case 'preVote':
    case 'vote': {
      // A member that has an active leader ignores candidates (thesis §4.2.3), unless the election was requested by
      // that leader.
      const wantedByLeader = message.type === 'vote' && message.transfer
      if (hasActiveLeader(core) && !wantedByLeader) return false
      if (message.type === 'vote') enterCandidatesTerm(core, message.term)
      return true
    }
    case 'preVoteResponse':
      // A granted pre-vote carries the proposed term, which no member has entered yet.
      if (!message.granted) becomeFollower(core, message.term, noNode)
      return true
    case 'append':
    case 'heartbeat':
    case 'snapshot':
      becomeFollower(core, message.term, leaderOf(message))
      return true
    case 'voteResponse':
    case 'appendResponse':
    case 'heartbeatResponse':
    case 'timeoutNow':
    case 'readIndex':
    case 'readIndexResponse':
      becomeFollower(core, message.term, noNode)
      return true
    default:
      return unreachable(message)
  }
}

/**
 * Without pre-vote, the candidate may have no chance of winning. The election timer then keeps running unless the vote is
 * granted (Raft Figure 2). Otherwise, a candidate with a short log could keep a better one from campaigning.
 */
function enterCandidatesTerm(core: Core, term: number): void {
  const { electionElapsed, electionTimeout } = core
  becomeFollower(core, term, noNode)
  if (!core.config.preVote) Object.assign(core, { electionElapsed, electionTimeout })
}

/**
 * Responds to a sender that has an older term. If such messages were ignored, a deposed leader would never learn of the
 * new term. Also, a member whose term is higher than the leader's could never rejoin the group. Responding with the
 * newer term solves both problems.
 */
function respondToOlderTerm(core: Core, message: RaftMessage): void {
  const to = message.from
  if (message.type === 'append' || message.type === 'heartbeat' || message.type === 'snapshot') {
    send(core, { type: 'appendResponse', to, index: 0, reject: true, hintIndex: 0, hintTerm: 0 })
  } else if (message.type === 'preVote') {
    send(core, { type: 'preVoteResponse', to, granted: false })
  }
}

/** Handles a current-term message or a granted preVote. This runs on every member except the leader. */
function stepFollower(core: Core, message: RaftMessage): void {
  switch (message.type) {
    case 'append':
      hearLeader(core, message)
      handleAppend(core, message)
      return relayEntries(core)
    case 'heartbeat':
      hearLeader(core, message)
      handleHeartbeat(core, message)
      return relayEntries(core)
    case 'snapshot':
      hearLeader(core, message)
      return handleSnapshot(core, message)
    case 'preVoteResponse':
      return handlePreVoteResponse(core, message)
    case 'voteResponse':
      return handleVoteResponse(core, message)
    case 'timeoutNow':
      return handleTimeoutNow(core, message)
    case 'readIndexResponse':
      return handleReadIndexResponse(core, message)
    case 'appendResponse':
    case 'heartbeatResponse':
      return handleLearnerResponse(core, message)
    // Ignore read requests, because this member is no longer the leader. Election messages have already been handled.
    case 'readIndex':
    case 'preVote':
    case 'vote':
      return
    default:
      unreachable(message)
  }
}

/** This term already has a leader, so any campaign in it has failed. */
function hearLeader(core: Core, message: LeaderMessage): void {
  const leader = leaderOf(message)
  if (core.state.role !== 'follower' || core.leaderId !== leader) becomeFollower(core, message.term, leader)
  else core.electionElapsed = 0
}

type LeaderMessage = AppendMessage | HeartbeatMessage | SnapshotMessage

function leaderOf(message: LeaderMessage): NodeId {
  return message.type === 'snapshot' ? message.from : (message.leader ?? message.from)
}
