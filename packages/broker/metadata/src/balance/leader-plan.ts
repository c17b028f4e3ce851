import type { BrokerLoad, Size } from './broker-load.ts'
import type { BalanceCluster, BalancePartition, LeaderChange } from './cluster.ts'
import { ClusterLoad } from './cluster-load.ts'
import { forEachInSlices, type InSlices } from './in-slices.ts'

/** Each broker's leader load after all planned changes, if every partition is led by its preferred replica. */
export class LeaderPlan {
  readonly load: ClusterLoad
  readonly changes: LeaderChange[] = []
  readonly #changesMax: number
  readonly #changed = new Set<BalancePartition>()

  constructor(cluster: BalanceCluster, changesMax: number) {
    // A broker in the `closed` state accepts no new replicas, but it can lead partitions that it already hosts. Disk
    // usage is irrelevant for leadership.
    const brokers = Array.from(cluster.brokers, (broker) => ({
      ...broker,
      state: broker.state === 'closed' ? ('live' as const) : broker.state,
      diskBytes: undefined
    }))
    this.load = new ClusterLoad(brokers)
    this.#changesMax = changesMax
  }

  get full(): boolean {
    return this.changes.length >= this.#changesMax
  }

  *count(partitions: Iterable<BalancePartition>): InSlices<void> {
    yield* forEachInSlices(partitions, (partition) => {
      const [first] = partition.replicas
      if (first === undefined) return
      const leader = this.load.broker(first)
      leader.count(leadership(partition))
      leader.partitions.push(partition)
    })
    this.load.share()
  }

  /**
   * Returns the live brokers that could become leader. With `gregor.leader.racks`, only the replicas with the best rank
   * qualify. A plan reorders a partition's replicas at most once.
   */
  candidates(partition: BalancePartition): BrokerLoad[] {
    if (this.#changed.has(partition) || partition.pinned === 'moving') return []
    const [, ...others] = partition.replicas
    const live = others.map((id) => this.load.broker(id)).filter(({ state }) => state === 'live')
    const { replicas, leaderRank } = partition
    return leaderRank ? live.filter(({ id }) => replicas.every((other) => leaderRank(id) <= leaderRank(other))) : live
  }

  add(partition: BalancePartition, from: BrokerLoad, to: BrokerLoad): void {
    const replicas = [to.id, ...partition.replicas.filter((id) => id !== to.id)]
    this.changes.push({ partition, from: from.id, to: to.id, replicas })
    this.#changed.add(partition)
    this.load.move(leadership(partition), from, to)
  }
}

/** Disk usage is ignored, because a follower stores as many bytes as a leader. */
export function leadership({ rate }: BalancePartition): Size {
  return { bytes: 0, rate }
}
