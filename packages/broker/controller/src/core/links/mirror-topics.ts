import { err, LeaderEpoch, ok, PartitionEpoch, randomUuid, TopicId } from '@gregor/base'
import { checkTopicConfigs, ConfigResourceType } from '@gregor/config'
import {
  copiedJobsOf,
  isCopiedConfig,
  isInternalTopic,
  isJobResource,
  isReadOnly,
  jobsTopic,
  kinds,
  type Link,
  type LinkChange,
  type MetadataRecord,
  type Mirror,
  mirrorFactor,
  type NewMirror,
  type TopicImage
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { configChange, kindOf } from '../admin/config-resources.ts'
import { factorOf } from '../admin/create-partitions.ts'
import { configRecords, nameProblem } from '../admin/create-topics.ts'
import { newPartition } from '../admin/new-partition.ts'
import { assignReplicas } from '../admin/replica-assignment.ts'
import { reject, REQUEST_RECORDS_MAX } from '../outcome.ts'
import type { ControllerState, OperationContext } from '../state.ts'
import { topicRules } from '../topic-rules.ts'
import type { Consequences } from '../tier/tier-configs.ts'
import { checkSourceEpochs, EPOCH_HEADROOM, highestEpochOf, withEpoch } from './mirror-states.ts'
import { withoutCut } from './store-cuts.ts'

export function addMirror(
  state: ControllerState,
  link: Link,
  topic: NewMirror,
  context: OperationContext
): Consequences {
  const { image } = state
  const { name, sourceTopicId, sourceEpochs } = topic
  const existing = image.topicByName(name)
  const mirror = existing && image.mirrors.get(existing.id)
  const topicId = sourceTopicId ?? existing?.id ?? TopicId(randomUuid(context.random))
  const isSameTopic = existing?.id === topicId
  if (isSameTopic && isReadOnly(mirror) && mirror.link === link.name) return ok([])
  if (link.state === 'ended') return reject(ErrorCode.POLICY_VIOLATION, `Link ${link.name} has ended`)
  const checked = checkSourceEpochs(sourceEpochs ?? [])
  if (!checked.ok) return checked
  const hasSourceId = sourceTopicId !== undefined
  const copying: Mirror = {
    link: link.name,
    topicId,
    hasSourceId,
    state: 'copying',
    reversals: topic.reversals,
    takeoverPoints: topic.takeoverPoints,
    takeoverAtMs: topic.takeoverAtMs,
    sourceProducerIdsEnd: topic.sourceProducerIdsEnd,
    sinceMs: context.wallMs
  }
  if (isSameTopic && hasSourceId && topic.adoptsTopic === true && !isReadOnly(mirror)) {
    const configs = copyConfigs(state, link, name, topic.configs)
    if (!configs.ok) return configs
    // The new epoch makes every replica reapply its leader or follower role, this time as a mirror.
    const epochs = existing.partitions.map((partition) =>
      withEpoch(partition, Math.max(partition.leaderEpoch + 1, epochAheadOf(sourceEpochs, partition.partition)))
    )
    return ok([
      ...withoutCut(image, image.mirrors.get(topicId)?.link ?? link.name, topicId),
      kinds.mirrors.record(topicId, { ...copying, adoptedAtMs: context.wallMs }),
      ...epochs,
      ...configs.value
    ])
  }
  const problem = nameProblem(state, name, new Map())
  if (problem !== undefined) return err(problem)
  const isCopiedState = copiedJobsOf(link).some(({ stateTopic }) => stateTopic === name) && name !== jobsTopic
  if (isInternalTopic(name) || (isJobResource(name) && !isCopiedState))
    return reject(ErrorCode.INVALID_TOPIC_EXCEPTION, `Topic ${name} is internal`)
  if (image.topics.has(topicId) || image.leftovers.get(topicId) !== undefined) {
    const message = `The id of topic ${name} belongs to another topic of this cluster, or to a deleted topic that is still in the bucket`
    return reject(ErrorCode.TOPIC_ALREADY_EXISTS, message)
  }
  const replicationFactor = mirrorFactor(image, state.config.values['default.replication.factor'])
  const partitions = newPartitions(
    state,
    { topicId, first: 0, count: topic.partitions, replicationFactor, sourceEpochs },
    context
  )
  if (!partitions.ok) return partitions
  const configs = configRecords(
    name,
    new Map([...(link.keepsRecords ? archiveConfigs : []), ...copiedConfigs(link, topic.configs)])
  )
  return ok([kinds.mirrors.record(topicId, copying), { type: 'topic', topicId, name }, ...configs, ...partitions.value])
}

/** This cluster's default retention may be shorter than the source's, so an archive starts without any retention. */
const archiveConfigs = Object.entries({ 'retention.ms': '-1', 'retention.bytes': '-1' })

const epochAheadOf = (sourceEpochs: NewMirror['sourceEpochs'], partition: number): number =>
  Math.max(0, sourceEpochs?.[partition] ?? 0) + EPOCH_HEADROOM

export function updateMirror(
  state: ControllerState,
  { topicId, partitions, configs }: LinkChange & { readonly kind: 'update-mirror' },
  context: OperationContext
): Consequences {
  const topic = state.image.topics.get(topicId)
  const mirror = state.image.mirrors.get(topicId)
  // The request may come from a broker that has not yet seen the deletion or the promotion.
  if (topic === undefined || !isReadOnly(mirror)) return ok([])
  const grown = grow(state, topic, partitions ?? 0, context)
  if (!grown.ok || configs === undefined) return grown
  const changed = copyConfigs(state, state.image.links.get(mirror.link)!, topic.name, configs)
  return changed.ok ? ok([...changed.value, ...grown.value]) : changed
}

function grow(state: ControllerState, topic: TopicImage, count: number, context: OperationContext): Consequences {
  const first = topic.partitions.length
  if (count <= first) return ok([])
  const replicationFactor = factorOf(state, topic)
  return newPartitions(state, { topicId: topic.id, first, count: count - first, replicationFactor }, context)
}

function newPartitions(
  state: ControllerState,
  added: {
    readonly topicId: TopicId
    readonly first: number
    readonly count: number
    readonly replicationFactor: number
    readonly sourceEpochs?: NewMirror['sourceEpochs']
  },
  context: OperationContext
): Consequences {
  const { topicId, first, count, replicationFactor } = added
  if (count < 1 || count > REQUEST_RECORDS_MAX) {
    return reject(ErrorCode.INVALID_PARTITIONS, `A link can create 1 to ${REQUEST_RECORDS_MAX} partitions at a time`)
  }
  // A new mirror has no placement configs of its own, so the defaults apply.
  const rules = topicRules(state.image, state.config)(state.image.topics.get(topicId)?.name ?? '')
  const assigned = assignReplicas(state, context, {
    partitionCount: count,
    replicationFactor,
    firstPartition: first,
    rules
  })
  if (!assigned.ok) return assigned
  const unusedEpoch = (state.image.deletedEpochs.get(topicId) ?? -1) + 1
  // If the source topic was once a mirror itself, its new partitions start at the topic's highest epoch.
  const lowestEpoch = Math.max(unusedEpoch, highestEpochOf(state.image.topics.get(topicId)))
  return ok(
    assigned.value.map((replicas, index): MetadataRecord => ({
      ...newPartition(state, { topicId, partition: first + index, replicas }, rules),
      leaderEpoch: LeaderEpoch(Math.max(lowestEpoch, epochAheadOf(added.sourceEpochs, first + index))),
      partitionEpoch: PartitionEpoch(unusedEpoch)
    }))
  )
}

/**
 * Skips any config that this version does not accept, so that such a config does not prevent records from being copied.
 */
function copiedConfigs(link: Link, configs: NewMirror['configs']): Map<string, string> {
  const copied = new Map<string, string>()
  for (const entry of Object.entries(configs)) {
    const checked = isCopiedConfig(entry[0], link) ? checkTopicConfigs(new Map([entry])) : undefined
    if (checked?.ok) for (const [key, value] of checked.value.values) copied.set(key, value)
  }
  return copied
}

function copyConfigs(state: ControllerState, link: Link, name: string, configs: NewMirror['configs']): Consequences {
  const resource = { resourceType: ConfigResourceType.topic, resourceName: name }
  const kind = kindOf(state, resource)
  if (!kind.ok) return kind
  const local = [...state.image.configOverrides(ConfigResourceType.topic, name)].filter(
    ([key]) => !isCopiedConfig(key, link)
  )
  const after = new Map([...local, ...copiedConfigs(link, configs)])
  const changed = configChange(state, resource, { kind: kind.value, after })
  return changed.ok ? ok(changed.value.records) : changed
}
