import { type Core, type LeaderState, send } from './core.ts'
import type { AppendResponseMessage } from './message.ts'
import type { Progress } from './progress.ts'
import { reachedByQuorum } from './quorum.ts'
import { releaseReads } from './read-index.ts'
import { totalBytes } from './sized-queue.ts'
import { type Entry, type NodeId, noNode } from './types.ts'

const noEntries: readonly Entry[] = []

/** Sends an append even if it has no entries, to advance the commit index or to probe a member's position. */
export function sendAppend(core: Core, to: NodeId, progress: Progress): void {
  trySendAppend(core, to, progress, { evenEmpty: true })
}

/** Sends as many entries as the limits allow. */
export function sendEntries(core: Core, to: NodeId, progress: Progress): void {
  while (trySendAppend(core, to, progress, { evenEmpty: false })) if (progress.state !== 'replicate') return
}

/**
 * Sends one append, or a snapshot if the required entries have been compacted. Returns whether anything was sent. A
 * relay sends only committed entries, and leaves snapshots to the leader.
 */
function trySendAppend(core: Core, to: NodeId, progress: Progress, options: { readonly evenEmpty: boolean }): boolean {
  if (progress.isPaused()) return false
  const prevIndex = progress.next - 1
  const prevTerm = core.log.term(prevIndex)
  const isRelay = core.state.role !== 'leader'
  if (prevTerm === undefined) return !isRelay && sendSnapshot(core, to, progress)
  const full = progress.state === 'replicate' && progress.isFull()
  const lastIndex = isRelay ? core.log.committed : core.log.lastIndex()
  const entries = full ? noEntries : core.log.slice(progress.next, lastIndex + 1, core.config.appendBytesMax)
  if (entries.length === 0 && !options.evenEmpty) return false
  const commit = core.log.committed
  send(core, { type: 'append', to, prevIndex, prevTerm, entries, commit, ...(isRelay && { leader: core.leaderId }) })
  progress.sent({ count: entries.length, bytes: totalBytes(entries), commit })
  return true
}

function sendSnapshot(core: Core, to: NodeId, progress: Progress): boolean {
  // A member that does not respond would not receive the snapshot either.
  if (!progress.active) return false
  const snapshot = core.log.snapshot()
  if (snapshot === undefined || snapshot.index < progress.match) return false
  progress.becomeSnapshot(snapshot.index)
  send(core, { type: 'snapshot', to, snapshot })
  return true
}

/**
 * The logs diverge before the rejected index. An entry cannot match if its term is higher than the hint's, so the
 * leader skips such entries (the optimization at the end of Raft §5.3).
 */
export function handleRejection(core: Core, message: AppendResponseMessage, progress: Progress): void {
  const { hintIndex, hintTerm } = message
  const hint = hintTerm > 0 ? core.log.lastOfTerm({ index: hintIndex, term: hintTerm }).index : hintIndex
  const isNews = progress.rejected(message.index, hint)
  // This is most likely a stale response. However, it is also possible that the member has lost its log and is now
  // rejecting entries that it previously acknowledged. Send another append to find out.
  if (isNews || progress.state === 'replicate') sendAppend(core, message.from, progress)
}

/** Resumes replication. The member's log is correct up to its match index, no matter which snapshot it installed. */
export function settle(core: Core, progress: Progress): void {
  if (progress.state === 'replicate') progress.freeInflight()
  else if (progress.state === 'probe' || progress.match + 1 >= core.log.firstIndex()) progress.becomeReplicate()
}

/** Sends new entries or a new commit index to all other members. */
export function broadcastAppend(core: Core, leader: LeaderState): void {
  for (const [id, progress] of leader.progress) if (id !== core.id) sendAppend(core, id, progress)
}

/** Sends each member a heartbeat whose commit index does not exceed what that member has acknowledged. */
export function broadcastHeartbeat(core: Core, leader: LeaderState): void {
  core.heartbeatElapsed = 0
  for (const [id, progress] of leader.progress) {
    if (id === core.id || progress.relay !== noNode) continue
    const commit = Math.min(progress.match, core.log.committed)
    const learners = leader.relays.get(id)
    const relayTo = learners && { relayTo: [...learners] }
    send(core, { type: 'heartbeat', to: id, commit, context: leader.reads.round, ...relayTo })
    progress.recordSentCommit(commit)
  }
}

/**
 * Commits the entries that are durable on a quorum, provided that one of them is from the current term. An entry of an
 * earlier term is only committed together with an entry of the current term (Raft §5.4.2, figure 8). Returns whether
 * the commit index advanced.
 */
export function advanceCommit(core: Core, leader: LeaderState): boolean {
  const index = reachedByQuorum(core.conf, (id) => leader.progress.get(id)?.match ?? 0)
  if (index <= core.log.committed || core.log.term(index) !== core.term) return false
  core.log.commitTo(index)
  leader.uncommitted.freeUpTo(index)
  releaseReads(core, leader)
  return true
}

/** Advances the leader's own progress to the last index that is durable on its disk. */
export function acknowledgeOwnLog(core: Core, leader: LeaderState): void {
  const own = leader.progress.get(core.id)
  if (own === undefined || !own.accepted(core.log.durable)) return
  if (advanceCommit(core, leader)) broadcastAppend(core, leader)
}
