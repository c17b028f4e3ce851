import { type BrokerId, err, LeaderEpoch, ok, PartitionEpoch, type TopicId, unreachable } from '@gregor/base'
import { brokerValues, checkTopicConfigs } from '@gregor/config'
import {
  currentTermOf,
  gregorVersion,
  inheritedHistoryOf,
  isTieredTopic,
  type KeptTopic,
  kinds,
  manifestOf,
  type MetadataRecord,
  termRecords,
  type TopicImage
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { TierChange } from '../../types.ts'
import { configRecords, nameProblem } from '../admin/create-topics.ts'
import { newPartition } from '../admin/new-partition.ts'
import { assignReplicas } from '../admin/replica-assignment.ts'
import { raiseFeature } from '../feature-levels.ts'
import { type Operation, type Refusal, reject } from '../outcome.ts'
import { PRODUCER_ID_RANGE } from '../producer-ids.ts'
import { raiseForSites } from '../sites/site-configs.ts'
import type { ControllerState, OperationContext } from '../state.ts'
import { defaultSources, rulesOfConfigs } from '../topic-rules.ts'
import { type Consequences, LEFT_OUT_LEVEL, TIER_LEVEL, tierOfTopic, unawarePartition } from './tier-configs.ts'

const invalid = (message: string): Consequences => reject(ErrorCode.INVALID_REQUEST, message)

/** Returns the records that must precede a topic's removal, so that its objects are not orphaned in the bucket. */
export function beforeRemoval({ image, config }: ControllerState, topic: TopicImage, wallMs: number): MetadataRecord[] {
  const forgotten = image.origins.get(topic.id) === undefined ? [] : [kinds.origins.record(topic.id, undefined)]
  if (!isTieredTopic(image, topic.name)) return forgotten
  const epoch = topic.partitions.reduce((most, one) => Math.max(most, one.leaderEpoch, one.partitionEpoch), 0)
  const manifest = manifestOf(image, topic, defaultSources(image, config))
  const inherited = inheritedHistoryOf(image, topic.id)
  return [
    ...forgotten,
    kinds.leftovers.record(topic.id, { state: 'kept', deletedMs: wallMs, epoch, manifest, inherited })
  ]
}

/** Returns the records that start an active controller's term, if the cluster has a bucket. See `TopicHistory`. */
export function beginTerm({ image, config }: ControllerState, { random, index }: OperationContext): MetadataRecord[] {
  if (!config.values['remote.log.storage.system.enable'] && currentTermOf(image) === undefined) return []
  return termRecords(image, Buffer.from(random.bytes(8)).toString('hex'), index)
}

/**
 * Ensures that a topic's objects are never being deleted and restored at the same time. The response is undefined on
 * success.
 */
export function changeTier(change: TierChange): Operation<Refusal | undefined> {
  return (state, context) => {
    const decided = decide(state, change, context)
    return decided.ok ? { records: decided.value, response: undefined } : { records: [], response: decided.error }
  }
}

function decide(state: ControllerState, change: TierChange, context: OperationContext): Consequences {
  const { topicId } = change
  const present = state.image.leftovers.get(topicId)?.state
  switch (change.kind) {
    case 'empty':
      return empty(state, topicId, context)
    case 'swept':
      return ok(present === 'emptying' ? [kinds.leftovers.record(topicId, { state: 'swept' })] : [])
    case 'forget': {
      const isOver = present === 'swept' && unawarePartition(state, topicId) === undefined
      return ok(isOver ? [kinds.leftovers.record(topicId, undefined)] : [])
    }
    case 'keep':
      return keep(state, topicId, { state: 'kept', deletedMs: context.wallMs, epoch: 0, manifest: change.manifest })
    case 'restore': {
      const restored = restore(state, change, context)
      return restored.ok && change.validateOnly ? ok([]) : restored
    }
    default:
      return unreachable(change)
  }
}

function empty({ image, config }: ControllerState, topicId: TopicId, { wallMs }: OperationContext): Consequences {
  const leftover = image.leftovers.get(topicId)
  const keptMs = brokerValues(image, config.values['node.id'] as BrokerId, config)['gregor.tier.undelete.ms']
  if (leftover === undefined || (leftover.state === 'kept' && keptMs > 0 && wallMs < leftover.deletedMs + keptMs)) {
    return invalid(`The objects of the topic with id ${topicId} must be kept`)
  }
  return ok(leftover.state === 'emptying' ? [] : [kinds.leftovers.record(topicId, { state: 'emptying' })])
}

function keep(state: ControllerState, topicId: TopicId, kept: KeptTopic): Consequences {
  if (state.image.topics.has(topicId) || state.image.leftovers.get(topicId) !== undefined) return ok([])
  const raised = raiseFeature(state, gregorVersion, TIER_LEVEL)
  return 'code' in raised ? err(raised) : ok([...raised, kinds.leftovers.record(topicId, kept)])
}

function restore(
  state: ControllerState,
  { topicId, manifest, origin, deletedMs, nextProducerId }: TierChange & { readonly kind: 'restore' },
  context: OperationContext
): Consequences {
  const { image } = state
  const { name, replicationFactor } = manifest
  if (image.topics.has(topicId)) return ok([])
  const leftover = image.leftovers.get(topicId)
  if (leftover !== undefined && leftover.state !== 'kept') return invalid("The topic's objects are being deleted")
  if (leftover?.deletedMs !== deletedMs) return invalid('The deleted topic has changed in the meantime: try again')
  if (image.topicByName(name) !== undefined) {
    return invalid(
      `Another topic has the name ${name}, possibly auto-created by a client. Stop the clients, delete that topic, and try again`
    )
  }
  const problem = nameProblem(state, name, new Map())
  if (problem !== undefined) return err(problem)
  const configs = checkTopicConfigs(new Map(Object.entries(manifest.configs)))
  if (!configs.ok) return invalid(configs.error.message)
  const tier = tierOfTopic(state, name, configs.value.values)
  if (!tier.ok) return tier
  // The topic is restored even if this cluster's sites differ from the original ones. The health checks report any
  // placement that does not meet the topic's requirements.
  const sites = raiseForSites(state, configs.value.values)
  if (!sites.ok) return sites
  const raised = origin.history?.leftOut === undefined ? [] : raiseFeature(state, gregorVersion, LEFT_OUT_LEVEL)
  if ('code' in raised) return err(raised)
  const rules = rulesOfConfigs(configs.value.values, defaultSources(image, state.config))
  const assignment = assignReplicas(state, context, {
    partitionCount: origin.partitions.length,
    replicationFactor,
    rules
  })
  if (!assignment.ok) return assignment
  const epochs = { leaderEpoch: LeaderEpoch(origin.epoch), partitionEpoch: PartitionEpoch(origin.epoch) }
  return ok([
    ...tier.value,
    ...sites.value,
    ...raised,
    ...(mustSkipProducerIds(image, nextProducerId) ? [{ type: 'producerIds' as const, nextProducerId }] : []),
    kinds.leftovers.record(topicId, undefined),
    kinds.origins.record(topicId, origin),
    { type: 'topic', topicId, name },
    ...configRecords(name, configs.value.values),
    ...assignment.value.map((replicas, partition) => ({
      ...newPartition(state, { topicId, partition, replicas }, rules),
      ...epochs
    }))
  ])
}

/**
 * A former mirror may contain producer ids from its source cluster's range. This cluster must not start allocating ids
 * in that range.
 */
function mustSkipProducerIds(image: ControllerState['image'], nextProducerId: number): boolean {
  const rangeOf = (id: number): number => Math.floor(id / PRODUCER_ID_RANGE)
  const isForeign =
    image.ambiguousProducerIdsEnd.get() !== undefined && rangeOf(nextProducerId) !== rangeOf(image.nextProducerId)
  return nextProducerId > image.nextProducerId && !isForeign
}
