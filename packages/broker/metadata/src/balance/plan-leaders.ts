import type { BrokerLoad } from './broker-load.ts'
import type { BalanceCluster, BalancePartition, LeaderChange } from './cluster.ts'
import { type InSlices, sortInSlices } from './in-slices.ts'
import { leadership, LeaderPlan } from './leader-plan.ts'
import { biggestFirst, byName } from './targets.ts'
import { isUneven, VALUE_MIN, valueOf } from './value.ts'

/**
 * Plans the next changes of preferred leaders. The first step moves leadership away from departing brokers. The second
 * step evens out the leader count and the write load across brokers. An empty plan means that no change is worthwhile.
 * A partition's leadership may pass through several brokers, one plan at a time, before it reaches an underloaded
 * broker.
 */
export function* planLeaders(
  cluster: BalanceCluster,
  { changesMax }: { readonly changesMax: number }
): InSlices<LeaderChange[]> {
  const plan = yield* emptyLeaving(cluster, changesMax)
  while (!plan.full && isUneven(plan.load)) {
    const best = yield* bestChange(plan)
    if (best === undefined) break
    plan.add(best.partition, best.from, best.to)
  }
  return plan.changes
}

/** Plans only the changes that move leadership away from departing brokers. */
export function* planLeadersAway(
  cluster: BalanceCluster,
  { changesMax }: { readonly changesMax: number }
): InSlices<LeaderChange[]> {
  return (yield* emptyLeaving(cluster, changesMax)).changes
}

function* emptyLeaving(cluster: BalanceCluster, changesMax: number): InSlices<LeaderPlan> {
  const plan = new LeaderPlan(cluster, changesMax)
  yield* plan.count(cluster.partitions)
  for (const from of plan.load.brokers) {
    if (from.state !== 'leaving') continue
    for (const partition of yield* sortInSlices(from.partitions, biggestFirst)) {
      if (plan.full) return plan
      const gain = (to: BrokerLoad): number => to.gain(leadership(partition), 1)
      const [to] = plan.candidates(partition).sort((left, right) => gain(right) - gain(left) || left.id - right.id)
      if (to !== undefined) plan.add(partition, from, to)
      yield
    }
  }
  return plan
}

interface Candidate {
  readonly partition: BalancePartition
  readonly from: BrokerLoad
  readonly to: BrokerLoad
  readonly gain: number
}

/**
 * Finds the most heavily loaded broker that can give up the leadership of a partition, and returns the change that
 * reduces its load the most. Cost is ignored, because all changes are equally disruptive to clients.
 */
function* bestChange(plan: LeaderPlan): InSlices<Candidate | undefined> {
  const most = (broker: BrokerLoad): number => Math.max(broker.load('replicas'), broker.load('rate'))
  const sources = plan.load.live.toSorted((left, right) => most(right) - most(left) || left.id - right.id)
  for (const from of sources) {
    let best: Candidate | undefined
    let looked = 0
    for (const partition of from.partitions) {
      if (++looked % 256 === 0) yield
      if (partition.pinned !== undefined) continue
      const size = leadership(partition)
      for (const to of plan.candidates(partition)) {
        const candidate = { partition, from, to, gain: from.gain(size, -1) + to.gain(size, 1) }
        if (valueOf(plan.load, size, from, to) > VALUE_MIN && isBetter(candidate, best)) best = candidate
      }
    }
    yield
    if (best !== undefined) return best
  }
  return undefined
}

function isBetter(candidate: Candidate, best: Candidate | undefined): boolean {
  if (best === undefined || candidate.gain !== best.gain) return candidate.gain > (best?.gain ?? 0)
  return (byName(candidate.partition, best.partition) || candidate.to.id - best.to.id) < 0
}
