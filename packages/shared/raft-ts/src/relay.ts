import { type Core, send } from './core.ts'
import type { AppendResponseMessage, HeartbeatMessage, HeartbeatResponseMessage } from './message.ts'
import { Progress } from './progress.ts'
import { handleRejection, sendAppend, sendEntries, settle } from './replication.ts'
import { type NodeId, noNode } from './types.ts'

// The follower's side of relaying. A relay sends learners only committed entries. Such entries are the same in every
// log, so it does not matter to a learner which member they come from.

const nobody: ReadonlyMap<NodeId, Progress> = new Map()

/** Whether this member has committed an entry of its leader's term, which proves that it shares the leader's history. */
function canRelay(core: Core): boolean {
  return core.leaderId !== noNode && core.log.term(core.log.committed) === core.term
}

function learnersOf(core: Core): ReadonlyMap<NodeId, Progress> {
  const relayTo = core.state.role === 'follower' ? core.state.relayTo : undefined
  return relayTo !== undefined && canRelay(core) ? relayTo : nobody
}

/**
 * Forwards the leader's heartbeat to the learners listed in the heartbeat, and returns the report for the leader. A
 * relay has no heartbeat timer of its own, so its learners notice a dead leader as early as the relay does.
 */
export function relayHeartbeat(
  core: Core,
  { relayTo = [] }: HeartbeatMessage
): Pick<HeartbeatResponseMessage, 'relayed'> {
  if (core.state.role !== 'follower') return {}
  const known = learnersOf(core)
  const learners = canRelay(core) ? relayTo.filter((id) => id !== core.id) : []
  core.state.relayTo = new Map(learners.map((id) => [id, known.get(id) ?? newProgress(core)]))
  const relayed: { id: NodeId; match: number }[] = []
  for (const [id, progress] of core.state.relayTo) {
    if (progress.active && progress.state === 'replicate') relayed.push({ id, match: progress.match })
    progress.active = false
    if (!known.has(id)) sendAppend(core, id, progress)
    else send(core, { type: 'heartbeat', to: id, commit: progress.match, context: 0, leader: core.leaderId })
  }
  return relayed.length === 0 ? {} : { relayed }
}

const newProgress = (core: Core): Progress => new Progress(core.log.committed + 1, core.config)

/** Sends newly committed entries to the learners. */
export function relayEntries(core: Core): void {
  for (const [id, progress] of learnersOf(core))
    if (progress.next <= core.log.committed) sendEntries(core, id, progress)
}

export function handleLearnerResponse(core: Core, message: AppendResponseMessage | HeartbeatResponseMessage): void {
  const { from } = message
  const { committed } = core.log
  const progress = learnersOf(core).get(from)
  if (progress === undefined) return
  progress.heard()
  if (message.type === 'heartbeatResponse') {
    // The learner is alive, so retry appends that appear to be lost.
    progress.paused = false
    if (progress.match < committed || progress.state === 'probe') sendAppend(core, from, progress)
  } else if (message.reject) {
    if (message.index <= committed) handleRejection(core, message, progress)
  } else if (progress.accepted(Math.min(message.index, committed))) {
    settle(core, progress)
    sendEntries(core, from, progress)
  }
}
