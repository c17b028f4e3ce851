import { type BrokerId, namesSite } from '@gregor/base'
import { type Amounts, BrokerLoad, resources, type Size } from './broker-load.ts'
import type { BalanceBroker, BalanceCluster, BalancePartition } from './cluster.ts'
import { forEachInSlices, type InSlices } from './in-slices.ts'
import { closeness, type Location, Locations } from './location.ts'

export function* clusterLoad(cluster: BalanceCluster): InSlices<ClusterLoad> {
  const load = new ClusterLoad(cluster.brokers)
  yield* forEachInSlices(cluster.partitions, (partition) => load.count(partition))
  load.share()
  return load
}

export class ClusterLoad {
  /** The brokers that accept replicas, ordered by id. */
  readonly live: readonly BrokerLoad[]
  /** The partitions that have two replicas in the same site, in the same rack or on the same host. */
  readonly crowded: BalancePartition[] = []
  /** The partitions that have no replica in the first rack listed in their `gregor.leader.racks`. */
  readonly farFromLeaderRack: BalancePartition[] = []
  /** Whether any rack has the form `site/zone`. If not, messages mention racks but not sites. */
  readonly hasSites: boolean
  /** The average load of a live broker. */
  mean: Readonly<Amounts> = { replicas: 0, bytes: 0, rate: 0 }
  readonly #brokers = new Map<BrokerId, BrokerLoad>()
  readonly #locations = new Locations()

  constructor(brokers: Iterable<BalanceBroker>) {
    const all = [...brokers]
    // If all brokers share one host, replicas cannot be spread across hosts.
    const isOneHost = new Set(all.map(({ host }) => host)).size === 1
    for (const broker of all) this.#add(isOneHost ? { ...broker, host: undefined } : broker)
    this.hasSites = all.some(({ rack }) => rack !== undefined && namesSite(rack))
    this.live = this.brokers.filter(({ state }) => state === 'live')
  }

  /** All brokers, ordered by id. */
  get brokers(): BrokerLoad[] {
    return [...this.#brokers.values()].sort((left, right) => left.id - right.id)
  }

  broker(id: BrokerId): BrokerLoad {
    // As in Kafka, an unregistered broker stays in the replica lists, although its replicas are gone.
    return this.#brokers.get(id) ?? this.#add({ id, ...unregistered })
  }

  count(partition: BalancePartition): void {
    const { replicas } = partition
    for (const id of replicas) {
      const broker = this.broker(id)
      broker.count(partition)
      broker.partitions.push(partition)
    }
    if (replicas.some((id) => this.closeness(partition, id, this.broker(id).location) > 0)) this.crowded.push(partition)
    const { leaderRank } = partition
    if (leaderRank !== undefined && replicas.every((id) => leaderRank(id) > 0)) this.farFromLeaderRack.push(partition)
  }

  /** Returns how close a location is to a partition's replicas. The replica on broker `besides` is ignored. */
  closeness(partition: BalancePartition, besides: BrokerId, location: Location): number {
    let sum = 0
    for (const id of partition.replicas) if (id !== besides) sum += closeness(this.broker(id).location, location)
    return sum
  }

  move(size: Size, from: BrokerLoad, to: BrokerLoad): void {
    from.give(size)
    to.take(size)
    if (from.state !== 'live') this.share()
  }

  /**
   * Computes each live broker's fair share of the total load. The total includes the load of departing brokers. Bytes
   * are divided in proportion to disk size. The replica count and the write rate are divided equally, because a larger
   * disk does not make a broker faster.
   */
  share(): void {
    if (this.live.length === 0) return
    const mean = { replicas: 0, bytes: 0, rate: 0 }
    let diskMean = 0
    for (const { state, carried, diskBytes } of this.#brokers.values()) {
      if (state === 'live') diskMean += diskBytes / this.live.length
      if (state !== 'live' && state !== 'leaving') continue
      for (const resource of resources) mean[resource] += carried[resource]
    }
    for (const resource of resources) mean[resource] /= this.live.length
    this.mean = mean
    const known = diskMean > 0 && diskMean < Infinity
    for (const broker of this.#brokers.values()) {
      const disk = known && broker.diskBytes < Infinity ? broker.diskBytes / diskMean : 1
      broker.share = { ...mean, bytes: mean.bytes * disk }
    }
  }

  #add(broker: BalanceBroker): BrokerLoad {
    const load = new BrokerLoad(broker, this.#locations.at(broker.rack, broker.host))
    this.#brokers.set(broker.id, load)
    return load
  }
}

const unregistered = {
  rack: undefined,
  host: undefined,
  state: 'leaving',
  diskBytes: undefined,
  usedBytes: undefined
} as const
