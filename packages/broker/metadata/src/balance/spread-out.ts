import type { BrokerLoad } from './broker-load.ts'
import type { BalancePartition, MoveReason } from './cluster.ts'
import type { ClusterLoad } from './cluster-load.ts'
import { type InSlices, sortInSlices } from './in-slices.ts'
import { byName, targetFor } from './targets.ts'
import type { Plan } from './plan.ts'
import { sharesFewerRacks, sharesFewerSites } from './location.ts'

/** If a site, rack or host has several replicas of a partition, moves one of them to a place with fewer replicas. */
export function* spreadOut(load: ClusterLoad, plan: Plan): InSlices<void> {
  if (plan.full) return
  const movable: BalancePartition[] = []
  for (const partition of load.crowded) {
    if (partition.pinned === undefined && betterTarget(load, partition) !== undefined) movable.push(partition)
    yield
  }
  for (const partition of yield* sortInSlices(movable, byName)) {
    if (plan.full) return
    const place = plan.hasMoved(partition) ? undefined : betterTarget(load, partition)
    if (place !== undefined) plan.add(partition, place.from, place.to, place.reason)
    yield
  }
}

interface CandidateMove {
  readonly from: BrokerLoad
  readonly to: BrokerLoad
  readonly reason: MoveReason
}

/** Returns the first move that improves the placement. Starts with the worst-placed replicas and the best targets. */
function betterTarget(load: ClusterLoad, partition: BalancePartition): CandidateMove | undefined {
  const closeness = ({ id, location }: BrokerLoad): number => load.closeness(partition, id, location)
  const sources = partition.replicas
    .map((id) => load.broker(id))
    .filter((broker) => (broker.state === 'live' || broker.state === 'closed') && closeness(broker) > 0)
    .sort(
      (left, right) =>
        closeness(right) - closeness(left) || right.gain(partition, -1) - left.gain(partition, -1) || left.id - right.id
    )
  for (const from of sources) {
    const to = targetFor(load, partition, from)
    if (to === undefined) continue
    const [before, after] = [closeness(from), load.closeness(partition, from.id, to.location)]
    if (after >= before) continue
    if (load.hasSites && sharesFewerSites(after, before)) return { from, to, reason: { kind: 'sites' } }
    const isRack = sharesFewerRacks(after, before)
    return { from, to, reason: isRack ? { kind: 'racks' } : { kind: 'hosts', host: from.location.host.name } }
  }
  return undefined
}
