import { type BrokerId, err, NO_BROKER, ok, type Result, type TopicId } from '@gregor/base'
import {
  type BrokerConfigSources,
  brokerConfigSources,
  ConfigResourceType,
  oncePerOverrides,
  resolveTopicConfig,
  tieredConfigProblem
} from '@gregor/config'
import {
  gregorVersion,
  isInternalTopic,
  isTieredTopic,
  kinds,
  lacksBucket,
  type MetadataRecord
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { raiseFeature } from '../feature-levels.ts'
import { type Refusal, reject } from '../outcome.ts'
import type { ControllerState } from '../state.ts'

type Configs = ReadonlyMap<string, string>
/** The records that accompany a config change, or the reason for rejecting it. */
export type Consequences = Result<readonly MetadataRecord[], Refusal>

/**
 * The `gregor.version` level that tiered storage requires. An older broker would delete local segments before they are
 * uploaded, and would not know about the uploaded segments.
 */
export const TIER_LEVEL = 3

/** The `gregor.version` level for transactions that a restore has left out. An older broker would serve them. */
export const LEFT_OUT_LEVEL = 7

const invalid = (message: string): Consequences => reject(ErrorCode.INVALID_CONFIG, message)

/** Checks a topic's configs against the tiered storage rules. Returns any extra records that the configs require. */
export function tierOfTopic(state: ControllerState, name: string, configs: Configs): Consequences {
  const { image } = state
  const topicId = image.topicByName(name)?.id
  if (configs.get('remote.storage.enable') !== 'true') {
    if (topicId === undefined || !isTieredTopic(image, name)) return ok([])
    if (configs.get('remote.log.delete.on.disable') === 'true')
      return ok([kinds.leftovers.record(topicId, { state: 'emptying' })])
    return invalid(
      'Disabling remote.storage.enable deletes the records that exist only in the bucket: set remote.log.delete.on.disable=true to confirm. ' +
        'To keep the records and only stop uploads, leave it enabled and set remote.log.copy.disable=true'
    )
  }
  const problem = enablingProblem(state, name, configs)
  if (problem !== undefined) return invalid(problem)
  const leftover = topicId && image.leftovers.get(topicId)
  if (leftover && leftover.state !== 'swept') {
    return invalid(
      `The earlier objects of topic ${name} are still being deleted from the bucket. Set remote.storage.enable=true after the deletion has finished`
    )
  }
  const unaware = leftover && unawarePartition(state, topicId)
  if (unaware !== undefined) {
    return invalid(
      `${name}-${unaware} has no leader, so its replicas may not know that their objects in the bucket were deleted. Set remote.storage.enable=true once the partition has a leader`
    )
  }
  const raised = raiseFeature(state, gregorVersion, TIER_LEVEL)
  if ('code' in raised) return err(raised)
  // From now on, any objects whose uploads finish late are treated as part of the topic again.
  return ok(leftover ? [...raised, kinds.leftovers.record(topicId, undefined)] : raised)
}

/**
 * Finds a partition whose replicas might all still assume that tiering is enabled. Such replicas could try to read from
 * the bucket.
 */
export function unawarePartition({ image }: ControllerState, topicId: TopicId): number | undefined {
  return image.topics.get(topicId)?.partitions.find(({ leader }) => leader === NO_BROKER)?.partition
}

function enablingProblem(state: ControllerState, name: string, configs: Configs): string | undefined {
  if (!state.config.values['remote.log.storage.system.enable']) {
    return 'Tiered Storage functionality is disabled in the broker, so a topic cannot have remote.storage.enable=true. Set remote.log.storage.system.enable=true, gregor.tier.bucket and gregor.tier.endpoint on all nodes first'
  }
  const node = isTieredTopic(state.image, name) ? undefined : nodeWithoutBucket(state)
  if (node !== undefined) {
    return `Node ${node} has no bucket, so a topic cannot have remote.storage.enable=true. Set remote.log.storage.system.enable=true and the gregor.tier.* settings on all nodes first`
  }
  if (isInternalTopic(name)) return `The internal topic ${name} cannot have remote.storage.enable=true`
  return nodesOf(state)
    .map((id) => tieredConfigProblem(resolveTopicConfig(configs, brokerConfigSources(state.image, id, state.config))))
    .find((problem) => problem !== undefined)
}

/** Brokers that are down are ignored. If such a broker has no bucket configured, it will not be able to start. */
function nodeWithoutBucket({ image, memberFeatures }: ControllerState): BrokerId | undefined {
  const broker = [...image.brokers.values()].find(({ fenced, features }) => !fenced && lacksBucket(features))
  const controllers = [...image.quorumMembers.keys()].filter((id) => !image.brokers.has(id))
  return broker?.id ?? controllers.find((id) => lacksBucket(memberFeatures.get(id)))
}

/** Validates new default configs that tiered topics may inherit. An empty `broker` means cluster-wide defaults. */
export function tierOfDefaults(state: ControllerState, broker: string, configs: Configs): Consequences {
  const { image, config } = state
  const tiered = tieredNames(state)
  for (const id of broker === '' ? nodesOf(state) : [Number(broker) as BrokerId]) {
    const sources = brokerConfigSources(image, id, config)
    const before = problemsWith(sources)
    const after = problemsWith({ ...sources, [broker === '' ? 'dynamicDefault' : 'dynamic']: configs })
    for (const name of tiered) {
      const overrides = image.configOverrides(ConfigResourceType.topic, name)
      const { problem } = after(overrides)
      if (problem === undefined || problem === before(overrides).problem) continue
      return invalid(`The tiered topic ${name} inherits this default: override it for the topic first. ${problem}`)
    }
  }
  return ok([])
}

/** Returns the reason why `gregor.version` cannot be lowered below `TIER_LEVEL`, if there is one. */
export function whatNeedsTier(state: ControllerState): string | undefined {
  const [name] = tieredNames(state)
  if (name !== undefined) {
    return `Topic ${name} keeps records in a bucket, which the target version cannot read. Disable remote.storage.enable for the topic first.`
  }
  if (state.image.leftovers.entries().length === 0) return undefined
  return 'The bucket contains objects of deleted topics. The target version would never remove these objects. Set gregor.tier.undelete.ms=0, and wait 15 minutes.'
}

/** Returns the reason why `gregor.version` cannot be lowered below `LEFT_OUT_LEVEL`, if there is one. */
export function whatNeedsLeftOut(state: ControllerState): string | undefined {
  const { image } = state
  const name = tieredNames(state).find((one) => image.origins.get(image.topicByName(one)!.id)?.history?.leftOut)
  return name && `Topic ${name} was restored without its incomplete transactions, which the target version would serve.`
}

const problemsWith = (sources: BrokerConfigSources): ((overrides: Configs) => { problem: string | undefined }) =>
  oncePerOverrides((overrides) => ({ problem: tieredConfigProblem(resolveTopicConfig(overrides, sources)) }))

const tieredNames = ({ image }: ControllerState): string[] =>
  Array.from(image.topics.values(), ({ name }) => name).filter((name) => isTieredTopic(image, name))

/** Returns the ids of this node and of every broker that has its own config defaults. */
function nodesOf({ image, config }: ControllerState): BrokerId[] {
  const hasOwn = (id: BrokerId): boolean => image.configOverrides(ConfigResourceType.broker, String(id)).size > 0
  return [config.values['node.id'] as BrokerId, ...[...image.brokers.keys()].filter(hasOwn)]
}
