import type { Core, LeaderState } from './core.ts'
import type { HeartbeatResponseMessage } from './message.ts'
import type { Progress } from './progress.ts'
import { sendAppend } from './replication.ts'
import { type NodeId, noNode } from './types.ts'

// The leader's side of relaying. The leader divides the learners among the voters. It stops sending to a learner only
// while that learner's relay keeps reporting that the learner is responsive and up to date. If a relay fails in any
// way, its reports stop and the leader resumes replicating to the learner directly.

/**
 * How long a relay or learner may be unresponsive or lagging before the leader takes over. One lost heartbeat is
 * tolerated.
 */
const leaseTicks = (core: Core): number => 2 * core.config.heartbeatTicks + 1

export function tickRelays(core: Core, leader: LeaderState): void {
  if (leader.recentCommits.push(core.log.committed) > leaseTicks(core)) leader.recentCommits.shift()
  assignRelays(core, leader)
}

/**
 * Assigns each healthy learner to a relay. The leader resumes direct replication to learners whose assignment has
 * ended.
 */
export function assignRelays(core: Core, leader: LeaderState): void {
  if (!core.relaying && leader.relays.size === 0) return
  const relays = new Map<NodeId, Set<NodeId>>()
  for (const [learner, voter] of core.relaying ? votersOfLearners(core) : []) {
    if (voter === core.id || !isHealthy(core, leader, voter) || !isHealthy(core, leader, learner)) continue
    relays.set(voter, (relays.get(voter) ?? new Set<NodeId>()).add(learner))
  }
  leader.relays = relays
  for (const [id, progress] of leader.progress) {
    if (relays.get(progress.relay)?.has(id) !== true) serveDirectly(core, id, progress)
  }
}

/**
 * Distributes each site's learners round-robin across that site's voters. The remaining learners are spread across all
 * voters.
 */
function* votersOfLearners({ conf: { voters, learners }, siteOf }: Core): Generator<[NodeId, NodeId]> {
  const sites = voters.map((voter) => siteOf(voter))
  const turns = new Map<string | undefined, number>()
  for (const learner of learners) {
    const own = siteOf(learner)
    const site = sites.includes(own) ? own : undefined
    const candidates = site === undefined ? voters : voters.filter((_, position) => sites[position] === site)
    const turn = turns.get(site) ?? 0
    turns.set(site, turn + 1)
    yield [learner, candidates[turn % candidates.length]!]
  }
}

function isHealthy(core: Core, leader: LeaderState, id: NodeId): boolean {
  const progress = leader.progress.get(id)
  if (progress?.state !== 'replicate' || progress.ticksSinceHeard > leaseTicks(core)) return false
  return progress.match >= (leader.recentCommits[0] ?? 0)
}

/**
 * Switches a learner from its relay back to direct replication, and immediately sends the learner whatever it may be
 * missing.
 */
export function serveDirectly(core: Core, id: NodeId, progress: Progress): void {
  if (progress.relay === noNode) return
  progress.relay = noNode
  progress.becomeProbe()
  sendAppend(core, id, progress)
}

/**
 * The reported match index is capped at the commit index, so a relay's report cannot help commit an entry if the
 * learner later becomes a voter.
 */
export function handleRelayReport(core: Core, leader: LeaderState, { from, relayed }: HeartbeatResponseMessage): void {
  for (const { id, match } of relayed ?? []) {
    const progress = leader.progress.get(id)
    if (progress?.state !== 'replicate' || leader.relays.get(from)?.has(id) !== true) continue
    if (match < (leader.recentCommits[0] ?? 0)) continue
    progress.heard()
    progress.accepted(Math.min(match, core.log.committed))
    progress.relay = from
  }
}
