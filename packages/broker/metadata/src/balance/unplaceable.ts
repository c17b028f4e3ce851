import type { BrokerId } from '@gregor/base'
import type { BrokerLoad } from './broker-load.ts'
import type { BalanceCluster, BalancePartition, Unplaceable, UnplaceableReason } from './cluster.ts'
import { type ClusterLoad, clusterLoad } from './cluster-load.ts'
import { type InSlices, sortInSlices } from './in-slices.ts'
import { biggestFirst, equalTargetFor, keepsApart, keepsMinSites, targetFor } from './targets.ts'
import { sharesFewerRacks, sharesFewerSites } from './location.ts'

/**
 * Returns the replicas that could not be placed elsewhere if `leaver` were removed. Placement fails if too few brokers
 * remain, if their disks are too full, or if more of the partition's replicas would end up in one rack or on one host.
 * Space that is needed for the replicas of other departing brokers does not count as free.
 */
export function* unplaceable(cluster: BalanceCluster, leaver: BrokerId): InSlices<Unplaceable[]> {
  const brokers = Array.from(cluster.brokers, (broker) =>
    broker.id === leaver ? ({ ...broker, state: 'leaving' } as const) : broker
  )
  const load = yield* clusterLoad({ brokers, partitions: cluster.partitions })
  const placed = new Map<BalancePartition, BalancePartition>()
  const leaving = load.brokers.filter(({ id, state }) => state === 'leaving' && id !== leaver)
  for (const broker of leaving) yield* placeAll(load, broker, placed, targetFor)
  const from = load.broker(leaver)
  // The replicas of a lost site can only be rebuilt in the other sites.
  return yield* placeAll(load, from, placed, from.isSiteDown ? targetFor : equalTargetFor)
}

/** Returns the replicas that cannot be placed. `placed` holds the state of the partitions after the earlier moves. */
function* placeAll(
  load: ClusterLoad,
  from: BrokerLoad,
  placed: Map<BalancePartition, BalancePartition>,
  choose: typeof targetFor
): InSlices<Unplaceable[]> {
  const left: Unplaceable[] = []
  for (const partition of yield* sortInSlices(from.partitions, biggestFirst)) {
    const now = placed.get(partition) ?? partition
    const to = choose(load, now, from)
    if (to === undefined) {
      left.push({ partition, reason: reasonOf(load, now, from) })
    } else {
      placed.set(partition, { ...now, replicas: now.replicas.map((id) => (id === from.id ? to.id : id)) })
      load.move(partition, from, to)
    }
    yield
  }
  return left
}

function reasonOf(load: ClusterLoad, partition: BalancePartition, from: BrokerLoad): UnplaceableReason {
  const others = load.live.filter(({ id }) => !partition.replicas.includes(id))
  if (others.length === 0) return { kind: 'brokers', liveBrokers: load.live.length }
  const suitable = others.filter(
    (to) => keepsApart(load, partition, from, to) && keepsMinSites(load, partition, from, to)
  )
  if (suitable.length === 0) {
    const { site, rack, host } = from.location
    const closeness = (to: BrokerLoad): number => load.closeness(partition, from.id, to.location)
    const losesSite = (to: BrokerLoad): boolean =>
      !keepsMinSites(load, partition, from, to) || (load.hasSites && sharesFewerSites(closeness(from), closeness(to)))
    if (others.every(losesSite)) return { kind: 'sites', site: site.name }
    const isRack = others.every((to) => sharesFewerRacks(closeness(from), closeness(to)))
    return isRack ? { kind: 'racks', rack: rack.name } : { kind: 'hosts', host: host.name }
  }
  return { kind: 'disk', spaceBytes: Math.max(0, ...suitable.map(({ excessBytes }) => Math.floor(-excessBytes))) }
}
