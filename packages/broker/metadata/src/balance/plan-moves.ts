import type { BalanceCluster, Move } from './cluster.ts'
import { clusterLoad } from './cluster-load.ts'
import { relieveDisks } from './disks.ts'
import { evenOut } from './even-out.ts'
import type { InSlices } from './in-slices.ts'
import { emptyLeaving } from './leaving.ts'
import { Plan } from './plan.ts'
import { reachLeaderRacks } from './reach-leader-racks.ts'
import { spreadOut } from './spread-out.ts'

/**
 * Plans the next moves. Required moves come first, followed by moves that balance the load. The moves of one plan can
 * run concurrently and in any order. An empty plan means that the cluster is balanced or that nothing more can be done.
 */
export function* planMoves(cluster: BalanceCluster, { movesMax }: { readonly movesMax: number }): InSlices<Move[]> {
  const load = yield* clusterLoad(cluster)
  const plan = new Plan(load, movesMax)
  for (const step of [emptyLeaving, spreadOut, relieveDisks, reachLeaderRacks, evenOut]) yield* step(load, plan)
  return plan.moves
}
