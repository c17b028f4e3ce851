import { BrokerId, ok, type Result, sitesOfBrokers } from '@gregor/base'
import { type BrokerRegistration, hostOf, placeReplicas } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { isDraining } from '../draining.ts'
import { type Refusal, reject } from '../outcome.ts'
import { inRankOrder, leaderRankOf } from '../sites/leader-racks.ts'
import { siteShortage } from '../sites/site-configs.ts'
import { canLead, type ControllerState, type OperationContext } from '../state.ts'
import type { TopicRules } from '../topic-rules.ts'

/** The replicas of one partition, preferred leader first. */
export type Replicas = readonly BrokerId[]

/**
 * Assigns replicas for `partitionCount` new partitions, skipping brokers whose log dirs are all cordoned. Live brokers
 * are used first. If there are too few, the remaining replicas go to registered brokers that are down. Those brokers
 * copy the data when they return. The same applies if the live brokers are in fewer sites than `min.insync.racks`.
 */
export function assignReplicas(
  state: ControllerState,
  context: OperationContext,
  options: {
    readonly partitionCount: number
    readonly replicationFactor: number
    readonly firstPartition?: number
    readonly rules: TopicRules
  }
): Result<readonly Replicas[], Refusal> {
  const { partitionCount, replicationFactor, firstPartition = 0, rules } = options
  const registered = Array.from(state.image.brokers.values(), (broker) => ({ ...broker, host: hostOf(broker) }))
  const all = registered.filter(({ id }) => state.sessions.get(id)?.cordoned !== true && !isDraining(state.image, id))
  const up = all.filter((broker) => canLead(state, broker.id))
  const down = all.filter((broker) => !up.includes(broker))
  const problem = factorProblem(replicationFactor, { registered, all, up })
  if (problem !== undefined) return reject(ErrorCode.INVALID_REPLICATION_FACTOR, problem)
  const start = context.random.int(up.length)
  const rank = leaderRankOf(state.image, rules) ?? (() => 0)
  if (lacksSites(state, { up, all }, Math.min(rules.minSites, replicationFactor))) {
    const leaderRank = (id: BrokerId): number => (canLead(state, id) ? rank(id) : Number.MAX_SAFE_INTEGER)
    return ok(placeReplicas({ brokers: all, partitionCount, replicationFactor, start, firstPartition, leaderRank }))
  }
  const onUp = Math.min(replicationFactor, up.length)
  const placed = placeReplicas({
    brokers: up,
    partitionCount,
    replicationFactor: onUp,
    start,
    firstPartition,
    leaderRank: rank
  })
  if (onUp === replicationFactor) return ok(placed)
  const rest = replicationFactor - onUp
  const more = placeReplicas({ brokers: down, partitionCount, replicationFactor: rest, start: 0, firstPartition })
  return ok(placed.map((replicas, index) => [...replicas, ...more[index]!]))
}

/** Whether replicas must be assigned to offline brokers for the partitions to span enough sites. */
function lacksSites(
  { image }: ControllerState,
  brokers: Readonly<Record<'all' | 'up', readonly BrokerRegistration[]>>,
  minSites: number
): boolean {
  const count = (some: readonly BrokerRegistration[]): number =>
    sitesOfBrokers(
      image,
      some.map(({ id }) => id)
    ).length
  return minSites > 1 && count(brokers.up) < Math.min(minSites, count(brokers.all))
}

function factorProblem(
  factor: number,
  brokers: Readonly<Record<'registered' | 'all' | 'up', readonly BrokerRegistration[]>>
): string | undefined {
  const { registered, all, up } = brokers
  if (factor > registered.length) {
    return `Replication factor ${factor} is larger than the number of registered brokers, ${registered.length}`
  }
  if (factor > all.length) {
    const closed = registered.filter((broker) => !all.includes(broker)).map(({ id }) => id)
    return `Replication factor ${factor} would require brokers that do not accept new replicas (gregor.drain, cordoned.log.dirs): ${closed.join(', ')}`
  }
  return up.length === 0 ? 'No broker is available to lead a new partition' : undefined
}

/** Checks the replicas that a client has chosen for one partition. */
export function manualReplicas(
  state: ControllerState,
  ids: readonly number[],
  rules: TopicRules
): Result<Replicas, Refusal> {
  const replicas = ids.map((id) => BrokerId(id))
  const invalid = (message: string) => reject(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message)
  if (replicas.length === 0) return invalid('The manual partition assignment includes an empty replica list')
  if (new Set(replicas).size < replicas.length) {
    return invalid(`The manual partition assignment ${ids.join(',')} lists a broker twice`)
  }
  const unregistered = replicas.find((broker) => !state.image.brokers.has(broker))
  if (unregistered !== undefined) {
    return invalid(`The manual partition assignment includes broker ${unregistered}, but no such broker is registered`)
  }
  if (!replicas.some((broker) => canLead(state, broker))) {
    return invalid(
      `All brokers in the manual partition assignment ${ids.join(',')} are down, so the partition would have no leader`
    )
  }
  const shortage = siteShortage(state, rules, { replicas })
  return shortage === undefined ? ok(inRankOrder(replicas, leaderRankOf(state.image, rules))) : invalid(shortage)
}
