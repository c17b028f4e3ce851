import type { Core } from './core.ts'
import { campaign, mayCampaign } from './election.ts'
import { becomeFollower, restartElectionTimer } from './roles.ts'
import { noNode } from './types.ts'

/** Advances a non-leader's clock by one tick. The member campaigns when its election timeout expires (Raft §5.2). */
export function tickFollower(core: Core): void {
  core.electionElapsed += 1
  // The timeout is extended only while the leader is known.
  const patience = core.leaderId === noNode ? 1 : core.patience
  if (core.electionElapsed < core.electionTimeout * patience) return
  if (mayCampaign(core)) {
    restartElectionTimer(core)
    campaign(core)
  } else {
    // This member cannot become leader yet, but it must still forget the old leader. Otherwise it would block other
    // candidates.
    becomeFollower(core, core.term, noNode)
  }
}
