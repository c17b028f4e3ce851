import { changedConf, decodeConfChange, leaveJoint } from './conf-change.ts'
import type { Core, LeaderState } from './core.ts'
import { invariant } from './invariant.ts'
import { isJoint, isVoter, membersOf } from './membership.ts'
import { Progress } from './progress.ts'
import { proposeConfChange } from './proposals.ts'
import { assignRelays } from './relay-assignment.ts'
import { advanceCommit, broadcastAppend, sendAppend } from './replication.ts'
import { becomeFollower } from './roles.ts'
import { askToCampaign, endTransfer } from './transfer.ts'
import { type ConfState, type Entry, type NodeId, noNode, type SnapshotMeta } from './types.ts'

/** Returns the membership after a committed change. An invalid change means that the log belongs to another group. */
export function confAfter(conf: ConfState, { index, data }: Pick<Entry, 'index' | 'data'>): ConfState {
  return applied(conf, { index, change: decodeConfChange(data) })
}

function applied(conf: ConfState, { index, change }: Core['confChanges'][number]): ConfState {
  const changed = changedConf(conf, change)
  const details = { index, change, conf, changed }
  invariant(
    typeof changed !== 'string',
    'a committed membership change cannot be applied to the current configuration',
    details
  )
  return changed
}

/** Tracks any membership changes in the entries that the driver is about to apply. */
export function noteConfChanges(core: Core, entries: readonly Entry[]): void {
  for (const { kind, index, data } of entries) {
    if (kind === 'config') core.confChanges.push({ index, change: decodeConfChange(data) })
  }
}

/**
 * Activates the membership changes up to the applied index. A change takes effect when it is applied, not when it is
 * appended. As a result, truncating an entry never undoes a change (B7).
 */
export function applyConfChanges(core: Core): void {
  for (
    let next = core.confChanges[0];
    next !== undefined && next.index <= core.log.applied;
    next = core.confChanges[0]
  ) {
    core.confChanges.shift()
    core.appliedConf = applied(core.appliedConf, next)
    // While a snapshot is being restored, its membership is already active and must not be replaced.
    if (!core.log.isRestoring()) switchConf(core, core.appliedConf)
  }
  maybeLeaveJoint(core)
}

/** Called when a snapshot has replaced the state machine. Earlier unapplied entries will never be applied. */
export function installConf(core: Core, { confState }: SnapshotMeta): void {
  core.confChanges.length = 0
  core.appliedConf = confState
}

function switchConf(core: Core, conf: ConfState): void {
  core.conf = conf
  if (core.state.role !== 'leader') return
  if (isVoter(conf, core.id)) reconcileMembers(core, core.state)
  else stepDownAfterRemoval(core, core.state)
}

/** Starts replicating to new members, and forgets members that have left. */
function reconcileMembers(core: Core, leader: LeaderState): void {
  const members = membersOf(core.conf)
  for (const id of leader.progress.keys()) if (!members.includes(id)) leader.progress.delete(id)
  if (!core.conf.voters.includes(leader.transferee)) endTransfer(leader)
  assignRelays(core, leader)
  if (advanceCommit(core, leader)) broadcastAppend(core, leader)
  for (const id of members) {
    if (leader.progress.has(id)) continue
    const progress = new Progress(core.log.lastIndex() + 1, core.config)
    leader.progress.set(id, progress)
    sendAppend(core, id, progress)
  }
}

/** A leader that is no longer a voter steps down (thesis §4.2.2) and asks the most up-to-date voter to campaign. */
function stepDownAfterRemoval(core: Core, leader: LeaderState): void {
  let best: NodeId = noNode
  for (const id of core.conf.voters) {
    if ((leader.progress.get(id)?.match ?? -1) > (leader.progress.get(best)?.match ?? -1)) best = id
  }
  if (best !== noNode) {
    // The chosen voter must apply the change before it starts an election, so first send it the commit index, which it
    // may not know yet.
    broadcastAppend(core, leader)
    askToCampaign(core, best)
  }
  becomeFollower(core, core.term, noNode)
}

/** After applying a joint configuration with `autoLeave` set, the leader proposes to leave it. */
export function maybeLeaveJoint(core: Core): void {
  if (core.state.role === 'leader' && isJoint(core.conf) && core.conf.autoLeave) proposeConfChange(core, leaveJoint)
}
