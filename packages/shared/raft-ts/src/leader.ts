import { maybeLeaveJoint } from './conf-switch.ts'
import type { Core, LeaderState } from './core.ts'
import { unreachable } from './invariant.ts'
import type { AppendResponseMessage, HeartbeatResponseMessage, RaftMessage } from './message.ts'
import type { Progress } from './progress.ts'
import { reachedByQuorum } from './quorum.ts'
import { handleReadIndex, releaseReads } from './read-index.ts'
import { handleRelayReport, tickRelays } from './relay-assignment.ts'
import {
  advanceCommit,
  broadcastAppend,
  broadcastHeartbeat,
  handleRejection,
  sendAppend,
  sendEntries,
  settle
} from './replication.ts'
import { becomeFollower } from './roles.ts'
import { continueTransfer, tickTransfer } from './transfer.ts'
import { type NodeId, noNode } from './types.ts'

export function stepLeader(core: Core, leader: LeaderState, message: RaftMessage): void {
  if (message.type === 'readIndex') return handleReadIndex(core, leader, message)
  const progress = leader.progress.get(message.from)
  if (progress === undefined) return
  switch (message.type) {
    case 'appendResponse':
      progress.heard()
      return handleAppendResponse(core, leader, { message, progress })
    case 'heartbeatResponse':
      progress.heard()
      return handleHeartbeatResponse(core, leader, { message, progress })
    // Ignore responses from a finished election. Also ignore messages that could only come from a second leader in this
    // term. A second leader (R1) can exist only if a member lost its disk and forgot its vote. In that case, this
    // leader's quorum takes precedence.
    case 'preVote':
    case 'preVoteResponse':
    case 'vote':
    case 'voteResponse':
    case 'append':
    case 'heartbeat':
    case 'snapshot':
    case 'timeoutNow':
    case 'readIndexResponse':
      return
    default:
      unreachable(message)
  }
}

/** A response, and the leader's progress for the member that sent it. */
interface Response<Message> {
  readonly message: Message
  readonly progress: Progress
}

type AppendResponse = Response<AppendResponseMessage>

function handleAppendResponse(core: Core, leader: LeaderState, { message, progress }: AppendResponse): void {
  if (message.index > core.log.lastIndex()) return
  if (message.reject) handleRejection(core, message, progress)
  else handleAcceptance(core, leader, { message, progress })
}

function handleAcceptance(core: Core, leader: LeaderState, { message, progress }: AppendResponse): void {
  const { from } = message
  if (!progress.accepted(message.index)) return
  settle(core, progress)
  if (advanceCommit(core, leader)) broadcastAppend(core, leader)
  else if (progress.canSendCommit(core.log.committed)) sendAppend(core, from, progress)
  sendEntries(core, from, progress)
  continueTransfer(core, leader, from)
}

function handleHeartbeatResponse(
  core: Core,
  leader: LeaderState,
  { message, progress }: Response<HeartbeatResponseMessage>
): void {
  progress.readRound = Math.max(progress.readRound, message.context)
  releaseReads(core, leader)
  handleRelayReport(core, leader, message)
  // The member is alive, so retry appends that appear to be lost.
  progress.paused = false
  if (progress.match < core.log.lastIndex() || progress.state === 'probe') sendAppend(core, message.from, progress)
}

/** Sends heartbeats, and checks the quorum once per election timeout (thesis §6.2). */
export function tickLeader(core: Core, leader: LeaderState): void {
  core.heartbeatElapsed += 1
  core.electionElapsed += 1
  for (const [id, progress] of leader.progress) if (id !== core.id) progress.ticksSinceHeard += 1
  tickTransfer(core, leader)
  if (core.electionElapsed >= core.config.electionTicks * core.patience) {
    core.electionElapsed = 0
    if (core.config.checkQuorum && !checkQuorum(core, leader)) {
      becomeFollower(core, core.term, noNode)
      return
    }
  }
  maybeLeaveJoint(core)
  tickRelays(core, leader)
  if (core.heartbeatElapsed >= core.config.heartbeatTicks) broadcastHeartbeat(core, leader)
}

/** Whether the leader has heard from a quorum since the last check. */
function checkQuorum(core: Core, leader: LeaderState): boolean {
  const isActive = (id: NodeId): boolean => id === core.id || leader.progress.get(id)?.active === true
  const active = reachedByQuorum(core.conf, (id) => (isActive(id) ? 1 : 0)) >= 1
  for (const progress of leader.progress.values()) progress.active = false
  return active
}
