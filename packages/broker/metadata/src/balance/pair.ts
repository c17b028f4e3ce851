import type { SimilarPartitions } from './similar-partitions.ts'
import type { Amounts, BrokerLoad } from './broker-load.ts'
import type { BalancePartition, Resource } from './cluster.ts'
import type { ClusterLoad } from './cluster-load.ts'
import type { InSlices } from './in-slices.ts'
import { byName, fits } from './targets.ts'
import type { Plan } from './plan.ts'
import { VALUE_MIN, valueOf } from './value.ts'

export interface Candidate {
  readonly partition: BalancePartition
  readonly from: BrokerLoad
  readonly to: BrokerLoad
  readonly value: number
}

/** Ties are broken by id, so that a plan does not depend on the order of its input. */
export function isBetter(left: Candidate, right: Candidate | undefined): boolean {
  if (right === undefined || left.value !== right.value) return left.value > (right?.value ?? VALUE_MIN)
  const order = byName(left.partition, right.partition) || left.from.id - right.from.id || left.to.id - right.to.id
  return order < 0
}

/** Two brokers and the best move between them. The move is computed lazily and cached until either broker changes. */
export class Pair {
  readonly from: BrokerLoad
  readonly to: BrokerLoad
  /** Upper bound for the value of any move between the two brokers. */
  valueMax = 0
  searched = false
  best: Candidate | undefined

  constructor(from: BrokerLoad, to: BrokerLoad, mean: Readonly<Amounts>) {
    this.from = from
    this.to = to
    this.reset(mean)
  }

  reset(mean: Readonly<Amounts>): void {
    const difference = (resource: Resource): number => slope(this.from, resource, mean) - slope(this.to, resource, mean)
    this.valueMax = Math.max(difference('replicas'), difference('bytes'), difference('rate'))
    this.searched = false
    this.best = undefined
  }

  *search(groups: readonly SimilarPartitions[], load: ClusterLoad, plan: Plan): InSlices<void> {
    const { from, to } = this
    yield
    for (const group of groups) {
      if (group.isNewTo(to)) yield
      const partition = group.firstFor(to, load, plan)
      if (partition === undefined || !fits(partition, to)) continue
      const candidate = { partition, from, to, value: valueOf(load, partition, from, to) }
      if (isBetter(candidate, this.best)) this.best = candidate
    }
    this.searched = true
  }
}

/** Returns the marginal gain from moving one unit of a resource off a broker. */
function slope(broker: BrokerLoad, resource: Resource, mean: Readonly<Amounts>): number {
  const share = broker.share[resource]
  return share === 0 ? 0 : (2 * (broker.load(resource) - 1) * mean[resource]) / share
}
