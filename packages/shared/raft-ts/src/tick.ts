import type { Core } from './core.ts'
import { campaign, mayCampaign } from './election.ts'
import { becomeFollower, restartElectionTimer } from './roles.ts'
import { noNode } from './types.ts'

/** Advances a non-leader by one tick. It campaigns when its election timeout expires (Raft §5.2). */
export function tickFollower(core: Core): void {
  core.electionElapsed += 1
  // The timeout is only extended while there is a known leader.
  const patience = core.leaderId === noNode ? 1 : core.patience
  if (core.electionElapsed < core.electionTimeout * patience) return
  if (mayCampaign(core)) {
    restartElectionTimer(core)
    campaign(core)
  } else {
    // This member cannot lead yet, but it must forget the old leader so that it does not block other candidates.
    becomeFollower(core, core.term, noNode)
  }
}
