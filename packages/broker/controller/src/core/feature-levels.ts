import {
  coordinatorVersion,
  type Feature,
  featureRecord,
  features,
  finalizedLevel,
  internalTopics,
  levelsOf,
  type LevelRange,
  type MetadataImage,
  type MetadataRecord,
  type QuorumMember
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { refusal, type Refusal } from './outcome.ts'
import type { ControllerState } from './state.ts'

/** A node that prevents a feature's level from being changed. */
export interface Blocker {
  /** The node's name in messages, such as 'Broker 2'. */
  readonly node: string
  /** Undefined if the node is a controller-only voter that has never reported its version to this controller. */
  readonly levels: LevelRange | undefined
  readonly remedy: string
}

/**
 * Returns the initial feature levels of a new cluster. A new cluster never needs to support a downgrade. The initial
 * voters learn each other's supported features during discovery.
 */
export function foundingLevels(
  { memberFeatures }: ControllerState,
  firstVoters: readonly QuorumMember[]
): readonly MetadataRecord[] {
  const reported = firstVoters.flatMap(({ nodeId }) => memberFeatures.get(nodeId) ?? [])
  return features.flatMap((feature) => {
    const { foundingLevel } = feature
    if (foundingLevel === undefined || reported.length === 0) return []
    const isSupported = reported.every((supported) => levelsOf(supported, feature).maxLevel >= foundingLevel)
    return isSupported ? [featureRecord(feature, foundingLevel)] : []
  })
}

/**
 * Raises a feature to the level that a request needs, unless the level is already high enough. A level is raised only
 * when it is first needed, so that the cluster can be downgraded to the previous version until then.
 */
export function raiseFeature(
  state: ControllerState,
  feature: Feature,
  level: number
): readonly MetadataRecord[] | Refusal {
  if (finalizedLevel(state.image, feature) >= level) return []
  const blocker = findBlocker(state, feature, level)
  if (blocker === undefined) return [featureRecord(feature, level)]
  const { node, levels, remedy } = blocker
  const ability = feature.adds?.[level] ?? `use ${feature.name} ${level}`
  const problem =
    levels === undefined
      ? `is not running, so it is unknown whether its version can ${ability}`
      : `runs a version that cannot ${ability}`
  return refusal(ErrorCode.UNSUPPORTED_VERSION, `${node} ${problem}. ${remedy}`)
}

/** Returns the first node that does not support a level. Offline brokers are included, since they may come back. */
export function findBlocker(
  { image, memberFeatures }: ControllerState,
  feature: Feature,
  level: number
): Blocker | undefined {
  const check = (node: string, supported: string | undefined): Blocker | undefined => {
    const levels = levelsOf(supported, feature)
    if (level > levels.maxLevel) return { node, levels, remedy: 'Upgrade it first' }
    return level < levels.minLevel ? { node, levels, remedy: 'Start an earlier version of it first' } : undefined
  }
  for (const { id, features: supported } of image.brokers.values()) {
    const blocker = check(`Broker ${id}`, supported)
    if (blocker !== undefined) return blocker
  }
  for (const { nodeId, voter } of image.quorumMembers.values()) {
    if (!voter) continue
    const node = `Controller ${nodeId}`
    const reported = memberFeatures.get(nodeId)
    if (reported === undefined && !image.brokers.has(nodeId)) {
      return { node, levels: undefined, remedy: 'Start it, or remove it from the quorum' }
    }
    const blocker = reported === undefined ? undefined : check(node, reported)
    if (blocker !== undefined) return blocker
  }
  return undefined
}

/** Returns the reason why a feature's level can no longer change in this cluster, if there is one. */
export function whyLevelIsFinal(image: Pick<MetadataImage, 'topicByName'>, feature: Feature): string | undefined {
  if (feature !== coordinatorVersion) return undefined
  const { consumerOffsets, transactionState, shareGroupState } = internalTopics
  const topic = [consumerOffsets, transactionState, shareGroupState].find((name) => image.topicByName(name))
  return topic && `The level cannot change, because it determines which partition of ${topic} holds each record.`
}
