import { type BrokerId, groupBy, namesSite, siteOfRack } from '@gregor/base'
import {
  addingReplicas,
  type BalanceBroker,
  type BalanceCluster,
  type BalancePartition,
  type BrokerRegistration,
  hostOf,
  jobsTopic,
  removingReplicas
} from '@gregor/metadata'
import { handPlaced } from './hand-placed.ts'
import { isDraining } from '../draining.ts'
import { leaderRankOf } from '../sites/leader-racks.ts'
import { canTakeOver, type ControllerState } from '../state.ts'
import { topicRules } from '../topic-rules.ts'
import type { ReplicaLoads } from './replica-loads.ts'

export interface BalanceKnowledge {
  readonly loads: ReplicaLoads
  readonly nowMs: number
  /** `gregor.balance.replace.after.ms`. A value of -1 disables replacement. */
  readonly replaceAfterMs: number
  /** The time when this controller became active. Broker downtime before that time is unknown. */
  readonly activeSinceMs: number
  readonly wallMs: number
}

/** Builds the planner's view of the cluster. Partitions are generated lazily, since there may be many. */
export function balanceCluster(state: ControllerState, knowledge: BalanceKnowledge): BalanceCluster {
  const coming = bytesToCome(state, knowledge)
  const sites = siteStates(state, knowledge)
  const brokers = Array.from(state.image.brokers.values(), (broker): BalanceBroker => {
    const { id, rack } = broker
    const { diskBytes, usedBytes } = knowledge.loads.volumes(id)
    const willUse = usedBytes === undefined ? undefined : Math.max(0, usedBytes + (coming.get(id) ?? 0))
    return {
      id,
      rack,
      host: hostOf(broker),
      state: stateOf(state, broker, sites.get(id)!, knowledge),
      isSiteDown: sites.get(id) === 'down',
      diskBytes,
      usedBytes: willUse
    }
  })
  return { brokers, partitions: { [Symbol.iterator]: () => partitionsOf(state, knowledge) } }
}

/** Returns the expected change in each broker's disk usage from the moves in progress. */
function bytesToCome({ image }: ControllerState, { loads }: BalanceKnowledge): ReadonlyMap<BrokerId, number> {
  const coming = new Map<BrokerId, number>()
  for (const [topicId, moving] of image.reassignments) {
    const topic = image.topics.get(topicId)?.name ?? ''
    for (const [partition, reassignment] of moving) {
      const { bytes } = loads.partition(topic, partition)
      for (const id of addingReplicas(reassignment)) coming.set(id, (coming.get(id) ?? 0) + bytes)
      for (const id of removingReplicas(reassignment)) coming.set(id, (coming.get(id) ?? 0) - bytes)
    }
  }
  return coming
}

/** `recovering` means that some of the site's brokers are up, but none has been up for `replaceAfterMs` yet. */
type SiteState = 'down' | 'recovering' | 'up'

/**
 * Returns the state of each broker's site. Rebuilding a whole site in the other sites would fill their disks and
 * saturate their network links, so it happens only if an operator starts a drain. A rack whose name does not include a
 * site is always considered up.
 */
function siteStates(
  { image, sessions }: ControllerState,
  { nowMs, replaceAfterMs }: BalanceKnowledge
): Map<BrokerId, SiteState> {
  const states = new Map<BrokerId, SiteState>()
  for (const brokers of groupBy([...image.brokers.values()], ({ rack }) => rack && siteOfRack(rack)).values()) {
    const isNamed = brokers.some(({ rack }) => rack !== undefined && namesSite(rack))
    const upMs = brokers.flatMap(({ id, fenced }) => (fenced ? [] : nowMs - (sessions.get(id)?.openedMs ?? nowMs)))
    const state = !isNamed || upMs.some((ms) => ms >= replaceAfterMs) ? 'up' : upMs.length > 0 ? 'recovering' : 'down'
    for (const { id } of brokers) states.set(id, state)
  }
  return states
}

function stateOf(
  state: ControllerState,
  broker: BrokerRegistration,
  site: SiteState,
  knowledge: BalanceKnowledge
): BalanceBroker['state'] {
  const { id, fenced } = broker
  if (isDraining(state.image, id)) return 'leaving'
  if (fenced) return site === 'up' && isGone(state, id, knowledge) ? 'leaving' : 'away'
  if (broker.inControlledShutdown) return 'away'
  return canTakeOver(state, id) && state.sessions.get(id)?.cordoned !== true ? 'live' : 'closed'
}

/** Whether a fenced broker has been down long enough for its replicas to be moved to other brokers. */
function isGone(state: ControllerState, broker: BrokerId, knowledge: BalanceKnowledge): boolean {
  return knowledge.replaceAfterMs >= 0 && silentMs(state, broker, knowledge) >= knowledge.replaceAfterMs
}

export type ControllerTimes = Pick<BalanceKnowledge, 'nowMs' | 'activeSinceMs'>

/** The time since this controller last heard from a broker. A broker that was down at failover has no session. */
export function silentMs(
  { sessions }: ControllerState,
  broker: BrokerId,
  { nowMs, activeSinceMs }: ControllerTimes
): number {
  return nowMs - Math.max(sessions.get(broker)?.heardMs ?? activeSinceMs, activeSinceMs)
}

function* partitionsOf(
  { image, config }: ControllerState,
  { loads, wallMs }: BalanceKnowledge
): Generator<BalancePartition> {
  const rules = topicRules(image, config)
  for (const { id: topicId, name: topic, partitions } of image.topics.values()) {
    const isByHand = handPlaced(image, topicId, wallMs)
    const { minSites } = rules(topic)
    const leaderRank = leaderRankOf(image, rules(topic))
    for (const { partition, replicas } of partitions) {
      const moving = image.reassignment(topicId, partition)
      const placed = topic === jobsTopic ? 'runs jobs' : isByHand(partition) ? 'by hand' : undefined
      const pinned = moving === undefined ? placed : 'moving'
      const load = loads.partition(topic, partition)
      yield { topicId, topic, partition, replicas: moving?.target ?? replicas, pinned, minSites, leaderRank, ...load }
    }
  }
}
