import { entryOf } from '@gregor/base'
import { type BrokerLoad, rateOf } from './broker-load.ts'
import type { BalancePartition } from './cluster.ts'
import type { ClusterLoad } from './cluster-load.ts'
import { type InSlices, sortInSlices } from './in-slices.ts'
import { byName, keepsApart, keepsLeaderRack, keepsMinSites } from './targets.ts'
import type { Plan } from './plan.ts'
import type { Location } from './location.ts'

/** Longer groups are split, so that each search takes less than a millisecond. */
const GROUP_LENGTH_MAX = 512

/**
 * A set of partitions on one broker that have similar sizes and rates, meaning that the values fall into the same
 * power-of-two buckets. For each target broker, only the smallest partition that can move there is considered.
 */
export class SimilarPartitions {
  readonly #from: BrokerLoad
  /** Smallest first. */
  readonly #partitions: readonly BalancePartition[]
  /** The search position for each target broker. If a partition did not fit, it is not tried again in the same plan. */
  readonly #found = new Map<BrokerLoad, number>()
  /** For each rack or host, the first partition that can move there. */
  readonly #foundForLocation = new Map<Location, number>()

  constructor(from: BrokerLoad, partitions: readonly BalancePartition[]) {
    this.#from = from
    this.#partitions = partitions
  }

  /** Whether `firstFor` has to search from the beginning. */
  isNewTo(to: BrokerLoad): boolean {
    return !this.#found.has(to)
  }

  firstFor(to: BrokerLoad, load: ClusterLoad, plan: Plan): BalancePartition | undefined {
    const found = this.#found.get(to)
    if (found !== undefined) {
      const partition = this.#partitions[found]
      if (partition === undefined || !plan.hasMoved(partition)) return partition
    }
    const next = this.#search(found ?? this.#firstForLocation(to, load), (partition) => {
      return !plan.hasMoved(partition) && !partition.replicas.includes(to.id) && this.#keepsApart(partition, to, load)
    })
    this.#found.set(to, next)
    return this.#partitions[next]
  }

  /**
   * Brokers that share a rack and a host have the same rack and host constraints. If those constraints forbid every
   * move, a single search is therefore enough for all of those brokers.
   */
  #firstForLocation(to: BrokerLoad, load: ClusterLoad): number {
    return entryOf(this.#foundForLocation, to.location, () => this.#search(0, (one) => this.#keepsApart(one, to, load)))
  }

  #keepsApart(partition: BalancePartition, to: BrokerLoad, load: ClusterLoad): boolean {
    const from = this.#from
    return (
      keepsApart(load, partition, from, to) &&
      keepsLeaderRack(partition, from, to) &&
      keepsMinSites(load, partition, from, to)
    )
  }

  #search(start: number, matches: (partition: BalancePartition) => boolean): number {
    let index = start
    while (index < this.#partitions.length && !matches(this.#partitions[index]!)) index++
    return index
  }
}

export function* groupSimilar(from: BrokerLoad): InSlices<SimilarPartitions[]> {
  const byKind = new Map<number, BalancePartition[]>()
  let counted = 0
  for (const partition of from.partitions) {
    if (++counted % GROUP_LENGTH_MAX === 0) yield
    if (partition.pinned !== undefined) continue
    const kind = powerOf(partition.bytes) * 64 + powerOf(rateOf(partition))
    entryOf(byKind, kind, () => []).push(partition)
  }
  const groups: SimilarPartitions[] = []
  for (const partitions of byKind.values()) {
    const sorted = yield* sortInSlices(partitions, smallestFirst)
    for (let start = 0; start < sorted.length; start += GROUP_LENGTH_MAX) {
      groups.push(new SimilarPartitions(from, sorted.slice(start, start + GROUP_LENGTH_MAX)))
    }
  }
  return groups
}

/** Returns the power-of-two bucket: 0 for 0, 1 for 1, 2 for 2 to 3, 3 for 4 to 7, and so on. */
function powerOf(amount: number): number {
  return amount < 1 ? 0 : Math.floor(Math.log2(amount)) + 1
}

function smallestFirst(left: BalancePartition, right: BalancePartition): number {
  return left.bytes - right.bytes || rateOf(left) - rateOf(right) || byName(left, right)
}
