import type { BrokerId } from '@gregor/base'
import { addingReplicas, gregorVersion, type InSlices, type PartitionImage } from '@gregor/metadata'
import { isDraining } from '../draining.ts'
import { raiseFeature } from '../feature-levels.ts'
import { MOVES_LEVEL } from '../move-partition.ts'
import type { ControllerState } from '../state.ts'
import { hasEnoughInSync, topicRules } from '../topic-rules.ts'
import { type ControllerTimes, silentMs } from './balance-cluster.ts'
import type { UnsettledBrokers } from './unsettled-brokers.ts'

const PARTITIONS_PER_SLICE = 256

/** Cruise Control collects metrics in this topic. If the topic exists, Cruise Control is balancing the cluster. */
const cruiseControlTopic = '__CruiseControlMetrics'

/** Returns a human-readable reason if the balancer cannot start any moves now. */
export function* balanceObstacle(state: ControllerState, unsettled: UnsettledBrokers): InSlices<string | undefined> {
  const { image } = state
  const blocker = movesBlocker(state)
  if (blocker !== undefined) return blocker
  if (image.topicByName(cruiseControlTopic) !== undefined) return 'Cruise Control balances this cluster'
  const short = yield* underMinIsr(state, unsettled)
  return short === undefined ? undefined : `${short} has too few in-sync replicas`
}

/** Ignores the partitions of unsettled brokers, because the balancer leaves those partitions out. */
function* underMinIsr({ image, config }: ControllerState, unsettled: UnsettledBrokers): InSlices<string | undefined> {
  const rules = topicRules(image, config)
  let looked = 0
  for (const { name, partitions } of image.topics.values()) {
    const topic = rules(name)
    for (const partition of partitions) {
      if (++looked % PARTITIONS_PER_SLICE === 0) yield
      if (partition.replicas.some((id) => unsettled.has(id))) continue
      if (!hasEnoughInSync(image, partition, topic)) return `${name}-${partition.partition}`
    }
  }
  return undefined
}

/** Returns an explanation if moves are blocked because a node's version is too old to complete them. */
export function movesBlocker(state: ControllerState): string | undefined {
  const raised = raiseFeature(state, gregorVersion, MOVES_LEVEL)
  return 'code' in raised ? raised.message : undefined
}

/** A move is canceled once its target broker has been down for this long. */
const DOWN_TIMEOUT_MS = 60_000

/** Returns the partitions that are waiting for a new replica on a broker that is now down or being removed. */
export function lostMoves(state: ControllerState, times: ControllerTimes): readonly PartitionImage[] {
  const { image } = state
  const isLost = (id: BrokerId): boolean => {
    const isDown = image.brokers.get(id)?.fenced !== false
    return isDraining(image, id) || (isDown && silentMs(state, id, times) > DOWN_TIMEOUT_MS)
  }
  return Array.from(image.reassignments, ([topicId, moving]) =>
    Array.from(moving, ([index, reassignment]) =>
      addingReplicas(reassignment).some(isLost) ? (image.partition(topicId, index) ?? []) : []
    ).flat()
  ).flat()
}
