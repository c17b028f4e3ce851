import type { BrokerLoad } from './broker-load.ts'
import type { BalancePartition } from './cluster.ts'
import type { ClusterLoad } from './cluster-load.ts'

export function fits(partition: BalancePartition, to: BrokerLoad): boolean {
  return to.excessBytes + partition.bytes <= 0
}

/** Whether a replica can be moved without leaving its partition spread across fewer racks or hosts. */
export function keepsApart(load: ClusterLoad, partition: BalancePartition, from: BrokerLoad, to: BrokerLoad): boolean {
  return (
    from.site === to.site ||
    load.closeness(partition, from.id, to.site) <= load.closeness(partition, from.id, from.site)
  )
}

/**
 * Picks the best broker to take over a replica. Prefers the broker that is least likely to fail at the same time as the
 * other replicas. In a tie, prefers the broker that is least affected by the added load.
 */
export function targetFor(load: ClusterLoad, partition: BalancePartition, from: BrokerLoad): BrokerLoad | undefined {
  let best: BrokerLoad | undefined
  let [closest, gainMax] = [Infinity, -Infinity]
  for (const to of load.live) {
    if (partition.replicas.includes(to.id) || !fits(partition, to)) continue
    const closeness = load.closeness(partition, from.id, to.site)
    const gain = to.gain(partition, 1)
    if (closeness > closest || (closeness === closest && gain <= gainMax)) continue
    best = to
    closest = closeness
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
