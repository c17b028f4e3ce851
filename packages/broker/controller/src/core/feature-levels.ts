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

/** A node that keeps a feature from a level. */
export interface Blocker {
  /** 'Broker 2' */
  readonly node: string
  /** Undefined: a voter that is no broker, and that this controller has never heard from. Nobody knows its version. */
  readonly levels: LevelRange | undefined
  /** What to do about it. */
  readonly remedy: string
}

/**
 * The levels with which a new cluster begins: it has no earlier version to go back to. The first voters learn what each of them
 * supports when they look for each other.
 */
export function foundingLevels(
  { memberFeatures }: ControllerState,
  firstVoters: readonly QuorumMember[]
): readonly MetadataRecord[] {
  const told = firstVoters.flatMap(({ nodeId }) => memberFeatures.get(nodeId) ?? [])
  return features.flatMap((feature) => {
    const { foundingLevel } = feature
    if (foundingLevel === undefined || told.length === 0) return []
    const isSupported = told.every((supported) => levelsOf(supported, feature).maxLevel >= foundingLevel)
    return isSupported ? [featureRecord(feature, foundingLevel)] : []
  })
}

/**
 * Raises a feature to a level that a request needs, unless that is in force. The controller does so at the first need and not
 * earlier: until then, the cluster can go back to the version before.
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

/** The first node that does not support a level. Brokers that are down count, because they will come back. */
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
    const told = memberFeatures.get(nodeId)
    if (told === undefined && !image.brokers.has(nodeId)) {
      return { node, levels: undefined, remedy: 'Start it, or remove it from the quorum' }
    }
    const blocker = told === undefined ? undefined : check(node, told)
    if (blocker !== undefined) return blocker
  }
  return undefined
}

/** Why the level of a feature can no longer change in this cluster; undefined if it can. */
export function whyLevelIsFinal(image: Pick<MetadataImage, 'topicByName'>, feature: Feature): string | undefined {
  if (feature !== coordinatorVersion) return undefined
  const { consumerOffsets, transactionState, shareGroupState } = internalTopics
  const topic = [consumerOffsets, transactionState, shareGroupState].find((name) => image.topicByName(name))
  return topic && `The level cannot change, because it determines which partition of ${topic} holds each record.`
}
