import { type SimilarPartitions, groupSimilar } from './similar-partitions.ts'
import { type BrokerLoad, resources } from './broker-load.ts'
import type { MoveReason, Resource } from './cluster.ts'
import type { ClusterLoad } from './cluster-load.ts'
import { type InSlices, sortInSlices } from './in-slices.ts'
import { type Candidate, isBetter, Pair } from './pair.ts'
import type { Plan } from './plan.ts'
import { unevenBrokers, VALUE_MIN } from './value.ts'

/**
 * Moves replicas from heavily loaded brokers to lightly loaded ones. Each move lowers the total cost of all brokers, so
 * the loop terminates and no replica moves back and forth. Each move also involves a broker that is outside the
 * tolerance. Otherwise, one broker that cannot be balanced would cause all the others to exchange replicas.
 */
export function* evenOut(load: ClusterLoad, plan: Plan): InSlices<void> {
  if (plan.full) return
  let uneven = unevenBrokers(load)
  if (uneven.size === 0) return
  const pairs = yield* pairsOf(load)
  const groups = new Map<BrokerLoad, SimilarPartitions[]>()
  while (!plan.full && uneven.size > 0) {
    const eligible = pairs.filter(({ from, to }) => uneven.has(from) || uneven.has(to))
    const best = yield* bestMove(load, plan, eligible, groups)
    if (best === undefined) return
    plan.add(best.partition, best.from, best.to, reasonOf(best))
    resetPairs(load, pairs, best)
    uneven = unevenBrokers(load)
    yield
  }
}

/** Returns the broker pairs, most promising first. */
function* pairsOf({ brokers, live, mean }: ClusterLoad): InSlices<Pair[]> {
  const pairs: Pair[] = []
  for (const from of brokers) {
    if (from.state !== 'live' && from.state !== 'closed') continue
    for (const to of live) if (to !== from) pairs.push(new Pair(from, to, mean))
    yield
  }
  return yield* sortInSlices(pairs, (left, right) => right.valueMax - left.valueMax)
}

/** Searches only the broker pairs that could yield a better move than the best move found so far. */
function* bestMove(
  load: ClusterLoad,
  plan: Plan,
  pairs: readonly Pair[],
  groups: Map<BrokerLoad, SimilarPartitions[]>
): InSlices<Candidate | undefined> {
  let best: Candidate | undefined
  for (const pair of pairs) if (pair.best !== undefined && isBetter(pair.best, best)) best = pair.best
  yield
  for (const pair of pairs) {
    if (pair.searched || pair.valueMax < (best?.value ?? VALUE_MIN)) continue
    if (!groups.has(pair.from)) groups.set(pair.from, yield* groupSimilar(pair.from))
    yield* pair.search(groups.get(pair.from)!, load, plan)
    if (pair.best !== undefined && isBetter(pair.best, best)) best = pair.best
  }
  return best
}

function resetPairs({ mean }: ClusterLoad, pairs: readonly Pair[], { partition, from, to }: Candidate): void {
  const changed = (broker: BrokerLoad): boolean => broker === from || broker === to
  // Removing load from a broker in the `closed` state raises the fair share of all other brokers.
  const all = from.state === 'closed'
  for (const pair of pairs) {
    if (all || changed(pair.from) || changed(pair.to) || pair.best?.partition === partition) pair.reset(mean)
  }
}

/** Returns the resource whose load differs most between the two brokers. */
function reasonOf({ from, to }: Candidate): MoveReason {
  const difference = (resource: Resource): number => from.load(resource) - to.load(resource)
  const resource = resources.reduce((most, one) => (difference(one) > difference(most) ? one : most))
  const isEmpty = to.carried.replicas === 0
  return { kind: 'balance', resource, from: from.load(resource), to: to.load(resource), isEmpty }
}
