import type { BrokerLoad } from './broker-load.ts'
import type { BalancePartition } from './cluster.ts'
import type { ClusterLoad } from './cluster-load.ts'
import { forEachInSlices, type InSlices, sortInSlices } from './in-slices.ts'
import { biggestFirst, targetFor } from './targets.ts'
import type { Plan } from './plan.ts'

interface Replica {
  readonly partition: BalancePartition
  readonly from: BrokerLoad
}

/** Moves all replicas off departing brokers, largest first. Replicas that cannot be placed stay where they are. */
export function* emptyLeaving(load: ClusterLoad, plan: Plan): InSlices<void> {
  const replicas: Replica[] = []
  for (const from of load.brokers) {
    if (from.state !== 'leaving') continue
    yield* forEachInSlices(from.partitions, (partition) => {
      if (partition.pinned !== 'moving') replicas.push({ partition, from })
    })
  }
  for (const { partition, from } of yield* sortInSlices(replicas, inOrder)) {
    if (plan.full) return
    yield
    if (plan.hasMoved(partition)) continue
    const to = targetFor(load, partition, from)
    if (to !== undefined && !waitsForLocation(load, partition, from, to))
      plan.add(partition, from, to, { kind: 'leaving' })
  }
}

function inOrder(left: Replica, right: Replica): number {
  return biggestFirst(left.partition, right.partition) || left.from.id - right.from.id
}

/**
 * Returns true if a broker in a better location is temporarily down. In that case, the move is delayed so that the
 * replica does not have to be moved twice. Draining a broker whose entire site is down means abandoning that site, so
 * such a drain does not wait for it.
 */
function waitsForLocation(load: ClusterLoad, partition: BalancePartition, from: BrokerLoad, to: BrokerLoad): boolean {
  const closeness = load.closeness(partition, from.id, to.location)
  return load.brokers.some(
    ({ id, state, location, isSiteDown }) =>
      state === 'away' &&
      !(isSiteDown && from.isSiteDown) &&
      !partition.replicas.includes(id) &&
      load.closeness(partition, from.id, location) < closeness
  )
}
