import { type Core, type LeaderState, send } from './core.ts'
import { sendAppend } from './replication.ts'
import { type DropReason, type NodeId, noNode } from './types.ts'

/**
 * Transfers leadership (thesis §3.10): stops accepting proposals, brings the target up to date and asks it to campaign.
 * The transfer is aborted if the target is not the leader within an election timeout.
 */
export function startTransfer(core: Core, leader: LeaderState, to: NodeId): DropReason | undefined {
  const progress = leader.progress.get(to)
  if (to === core.id || progress === undefined || !core.conf.voters.includes(to)) return 'targetInvalid'
  if (leader.transferee === to) return undefined
  leader.transferee = to
  leader.transferElapsed = 0
  if (progress.match === core.log.lastIndex()) askToCampaign(core, to)
  else sendAppend(core, to, progress)
  return undefined
}

/** Asks the transfer target to campaign once the target has fully caught up. */
export function continueTransfer(core: Core, leader: LeaderState, from: NodeId): void {
  if (leader.transferee !== from) return
  if (leader.progress.get(from)?.match === core.log.lastIndex()) askToCampaign(core, from)
}

/**
 * Aborts a leadership transfer that takes too long. Transfers have their own timer, so that repeated transfer requests
 * cannot postpone the quorum check.
 */
export function tickTransfer(core: Core, leader: LeaderState): void {
  if (leader.transferee === noNode) return
  leader.transferElapsed += 1
  if (leader.transferElapsed >= core.config.electionTicks) endTransfer(leader)
}

export function endTransfer(leader: LeaderState): void {
  leader.transferee = noNode
}

export function askToCampaign(core: Core, to: NodeId): void {
  send(core, { type: 'timeoutNow', to })
}
