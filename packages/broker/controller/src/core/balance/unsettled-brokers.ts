import type { BrokerId } from '@gregor/base'
import type { BalanceCluster, BalancePartition } from '@gregor/metadata'
import { isDraining } from '../draining.ts'
import type { ControllerState } from '../state.ts'

/**
 * How long a broker is excluded from balancing after it starts, while its caches are cold and its replicas are catching
 * up.
 */
const QUIET_MS = 60_000

/** The brokers that are left out of balancing, each with a human-readable reason. */
export type UnsettledBrokers = ReadonlyMap<BrokerId, string>

/** Returns the brokers that are down or have just started. A new controller does not know when the brokers started. */
export function unsettledBrokers({ image, sessions }: ControllerState, nowMs: number): UnsettledBrokers {
  const unsettled = new Map<BrokerId, string>()
  for (const { id, fenced, inControlledShutdown } of image.brokers.values()) {
    if (isDraining(image, id)) continue
    if (fenced || inControlledShutdown) unsettled.set(id, `broker ${id} is down`)
    else if (nowMs - (sessions.get(id)?.openedMs ?? nowMs) < QUIET_MS) {
      unsettled.set(id, `broker ${id} or the controller started less than a minute ago`)
    }
  }
  return unsettled
}

/**
 * Returns a view of the cluster in which the unsettled brokers neither gain nor lose replicas. Their partitions are
 * pinned, because a move cannot finish until all of the partition's remaining replicas are in sync.
 */
export function withoutUnsettled(cluster: BalanceCluster, unsettled: UnsettledBrokers): BalanceCluster {
  const brokers = Array.from(cluster.brokers, (broker) =>
    unsettled.has(broker.id) && broker.state !== 'leaving' ? { ...broker, state: 'away' as const } : broker
  )
  function* partitions(): Generator<BalancePartition> {
    for (const partition of cluster.partitions) {
      const isFree = partition.pinned === undefined
      yield isFree && partition.replicas.some((id) => unsettled.has(id))
        ? { ...partition, pinned: 'unsettled' }
        : partition
    }
  }
  return { brokers, partitions: { [Symbol.iterator]: partitions } }
}
