import { sitesOfRacks } from '@gregor/base'
import type { BrokerLoad } from './broker-load.ts'
import type { BalancePartition } from './cluster.ts'
import type { ClusterLoad } from './cluster-load.ts'

export function fits(partition: BalancePartition, to: BrokerLoad): boolean {
  return to.excessBytes + partition.bytes <= 0
}

/** Whether a replica can be moved without reducing the number of racks or hosts that its partition spans. */
export function keepsApart(load: ClusterLoad, partition: BalancePartition, from: BrokerLoad, to: BrokerLoad): boolean {
  return (
    from.location === to.location ||
    load.closeness(partition, from.id, to.location) <= load.closeness(partition, from.id, from.location)
  )
}

/** Returns the rank of the best possible leader after the replica on `from` has moved to `to`. Lower is better. */
export function leaderRankAfter({ replicas, leaderRank }: BalancePartition, from: BrokerLoad, to: BrokerLoad): number {
  return leaderRank === undefined ? 0 : Math.min(...replicas.map((id) => leaderRank(id === from.id ? to.id : id)))
}

export function keepsLeaderRack(partition: BalancePartition, from: BrokerLoad, to: BrokerLoad): boolean {
  return leaderRankAfter(partition, from, to) <= leaderRankAfter(partition, from, from)
}

/**
 * Whether the partition still spans enough sites for `min.insync.racks` after the move. If it already spans too few,
 * the move must not reduce their number.
 */
export function keepsMinSites(
  load: ClusterLoad,
  partition: BalancePartition,
  from: BrokerLoad,
  to: BrokerLoad
): boolean {
  const { replicas, minSites = 1 } = partition
  if (minSites === 1) return true
  const sitesWith = (holder: BrokerLoad): number =>
    sitesOfRacks(replicas.map((id) => (id === from.id ? holder : load.broker(id)).location.rack.name)).length
  return sitesWith(to) >= Math.min(minSites, sitesWith(from))
}

/**
 * Picks the best broker to take over a replica. Prefers the broker that is least likely to fail at the same time as the
 * other replicas. In a tie, prefers a broker that keeps the leader in its preferred rack, and then the broker that is
 * least affected by the added load.
 */
export function targetFor(load: ClusterLoad, partition: BalancePartition, from: BrokerLoad): BrokerLoad | undefined {
  let best: BrokerLoad | undefined
  let [closest, rankMin, gainMax] = [Infinity, Infinity, -Infinity]
  for (const to of load.live) {
    if (partition.replicas.includes(to.id) || !fits(partition, to) || !keepsMinSites(load, partition, from, to))
      continue
    const closeness = load.closeness(partition, from.id, to.location)
    const gain = to.gain(partition, 1)
    const rank = leaderRankAfter(partition, from, to)
    if ((closeness - closest || rank - rankMin || gainMax - gain) >= 0) continue
    best = to
    closest = closeness
    rankMin = rank
    gainMax = gain
  }
  return best
}

/** Like `targetFor`, but excludes brokers that would reduce the partition's spread across racks or hosts. */
export function equalTargetFor(
  load: ClusterLoad,
  partition: BalancePartition,
  from: BrokerLoad
): BrokerLoad | undefined {
  const to = targetFor(load, partition, from)
  return to !== undefined && keepsApart(load, partition, from, to) ? to : undefined
}

/** Sorts largest first. Ties are broken by name, so that a plan does not depend on the order of its input. */
export function biggestFirst(left: BalancePartition, right: BalancePartition): number {
  return right.bytes - left.bytes || right.rate - left.rate || byName(left, right)
}

export function byName(left: BalancePartition, right: BalancePartition): number {
  if (left.topic !== right.topic) return left.topic < right.topic ? -1 : 1
  return left.partition - right.partition
}
