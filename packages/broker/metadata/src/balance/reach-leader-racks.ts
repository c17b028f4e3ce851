import type { BrokerLoad } from './broker-load.ts'
import type { BalancePartition } from './cluster.ts'
import type { ClusterLoad } from './cluster-load.ts'
import { type InSlices, sortInSlices } from './in-slices.ts'
import type { Plan } from './plan.ts'
import { byName, fits, keepsApart, keepsMinSites, leaderRankAfter } from './targets.ts'

/**
 * Moves a replica to a higher-ranked rack in `gregor.leader.racks`, because the leader can be in that rack only if a
 * replica is there. The move never reduces the number of sites, racks or hosts that the partition spans.
 */
export function* reachLeaderRacks(load: ClusterLoad, plan: Plan): InSlices<void> {
  if (plan.full) return
  for (const partition of yield* sortInSlices(load.farFromLeaderRack, byName)) {
    if (plan.full) return
    const move = partition.pinned !== undefined || plan.hasMoved(partition) ? undefined : bestMove(load, partition)
    if (move !== undefined) plan.add(partition, move.from, move.to, { kind: 'leader racks' })
    yield
  }
}

interface Candidate {
  readonly from: BrokerLoad
  readonly to: BrokerLoad
  readonly rank: number
  readonly gain: number
}

function bestMove(load: ClusterLoad, partition: BalancePartition): Candidate | undefined {
  let best: Candidate | undefined
  for (const from of partition.replicas.map((id) => load.broker(id))) {
    if (from.state !== 'live' && from.state !== 'closed') continue
    const rankNow = leaderRankAfter(partition, from, from)
    for (const to of load.live) {
      const rank = leaderRankAfter(partition, from, to)
      if (rank >= rankNow || !fits(partition, to)) continue
      if (!keepsApart(load, partition, from, to) || !keepsMinSites(load, partition, from, to)) continue
      const gain = from.gain(partition, -1) + to.gain(partition, 1)
      if (best === undefined || (rank - best.rank || best.gain - gain) < 0) best = { from, to, rank, gain }
    }
  }
  return best
}
