import { type Core, send } from './core.ts'
import type { AppendMessage, HeartbeatMessage, SnapshotMessage } from './message.ts'
import { relayHeartbeat } from './relay.ts'
import type { NodeId } from './types.ts'

/** Appends the entries after the common prefix (Raft §5.3), or responds with a hint about where the logs may match. */
export function handleAppend(core: Core, message: AppendMessage): void {
  const { log } = core
  const { from, prevIndex, prevTerm, entries } = message
  // A correct leader never sends non-contiguous entries, so ignore this message as malformed.
  if (entries.some(({ index }, position) => index !== prevIndex + 1 + position)) return
  // Committed entries are known to match, so they need not be compared again.
  if (prevIndex < log.committed) return accept(core, from, log.committed)
  const previous = { index: prevIndex, term: prevTerm }
  if (!log.matches(previous)) return refuse(core, from, previous)
  const missing = log.firstMissing(entries)
  if (missing !== undefined) log.append(entries.slice(missing.index - prevIndex - 1))
  const lastIndex = prevIndex + entries.length
  log.commitTo(Math.min(message.commit, lastIndex))
  accept(core, from, lastIndex)
}

function accept(core: Core, to: NodeId, index: number): void {
  send(core, { type: 'appendResponse', to, index, reject: false, hintIndex: 0, hintTerm: 0 })
}

function refuse(core: Core, to: NodeId, { index, term }: { readonly index: number; readonly term: number }): void {
  const hint = core.log.lastOfTerm({ index, term })
  send(core, { type: 'appendResponse', to, index, reject: true, hintIndex: hint.index, hintTerm: hint.term })
}

/**
 * The leader believes that the follower's log matches its own up to `commit`. If the follower's log is shorter, the
 * follower has lost entries and reports this to the leader. The follower may also have restarted from an older disk
 * with entries that were never committed. For that reason, the follower accepts the commit index only if its log ends
 * with an entry from this leader.
 */
export function handleHeartbeat(core: Core, message: HeartbeatMessage): void {
  const { from, commit, context } = message
  if (commit > core.log.lastIndex()) refuse(core, from, { index: commit, term: message.term })
  else if (core.log.lastTerm() === message.term) core.log.commitTo(commit)
  send(core, { type: 'heartbeatResponse', to: from, context, ...relayHeartbeat(core, message) })
}

/** Replaces the log with the snapshot (Raft §7), unless the log already covers the snapshot. */
export function handleSnapshot(core: Core, { from, snapshot }: SnapshotMessage): void {
  const { log } = core
  if (snapshot.index > log.committed && !log.matches(snapshot)) {
    log.restore(snapshot)
    core.conf = snapshot.confState
    accept(core, from, snapshot.index)
    return
  }
  log.commitTo(snapshot.index)
  accept(core, from, log.committed)
}
