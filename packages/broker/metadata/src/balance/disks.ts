import type { BrokerLoad } from './broker-load.ts'
import type { BalancePartition } from './cluster.ts'
import type { ClusterLoad } from './cluster-load.ts'
import { forEachInSlices, type InSlices, sortInSlices } from './in-slices.ts'
import { biggestFirst, equalTargetFor } from './targets.ts'
import type { Plan } from './plan.ts'

/** Moves data off disks that are too full, but no more data than necessary. */
export function* relieveDisks(load: ClusterLoad, plan: Plan): InSlices<void> {
  const full = load.brokers
    .filter(({ state, excessBytes }) => (state === 'live' || state === 'closed') && excessBytes > 0)
    .sort((left, right) => right.diskUse - left.diskUse || left.id - right.id)
  for (const from of full) yield* relieve(load, plan, from)
}

function* relieve(load: ClusterLoad, plan: Plan, from: BrokerLoad): InSlices<void> {
  const movable: BalancePartition[] = []
  yield* forEachInSlices(from.partitions, (partition) => {
    if (partition.pinned === undefined && partition.bytes > 0) movable.push(partition)
  })
  const sorted = yield* sortInSlices(movable, biggestFirst)
  // First move the replicas that are no larger than the excess. Then move the smallest replica that covers the
  // remaining excess.
  for (const [partitions, bytesMax] of [
    [sorted, () => from.excessBytes],
    [sorted.toReversed(), () => Infinity]
  ] as const) {
    for (const partition of partitions) {
      if (plan.full || from.excessBytes <= 0) return
      yield
      if (partition.bytes > bytesMax() || plan.hasMoved(partition)) continue
      const to = equalTargetFor(load, partition, from)
      if (to !== undefined) plan.add(partition, from, to, { kind: 'disk', used: from.diskUse })
    }
  }
}
