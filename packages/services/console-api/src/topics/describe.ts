import { withoutFailed } from '@gregor/admin/brokers'
import { extentsOf } from '@gregor/admin/topics'
import { brokerValues } from '@gregor/config'
import { type HttpRequest, permissions, topicConfigOf } from '@gregor/http'
import { forwardingOf, isReadOnly, type PartitionImage, requiredReplicas, type TopicImage } from '@gregor/metadata'
import { deadLetterGroups } from '../groups/redrive.ts'
import { healthOf, unfencedFailures } from '../partition-health.ts'
import type { LocalNode } from '../vitals/vitals.ts'
import type { TopicList, TopicPartitionRow, TopicPartitions, TopicRow, TopicSummary } from './responses.ts'
import { sizesOf } from './sizes.ts'
import { gapsOf } from './gaps.ts'
import { topicOf } from './topic-of.ts'
import { isInternal } from './internal.ts'

const worstFirst = ['offline', 'underMinIsr', 'underReplicated'] as const

export function visibleTopics({ node, caller }: HttpRequest): TopicImage[] {
  return [...node.metadata.image.topics.values()].filter(({ name }) => caller.may(permissions.topic.describe, name))
}

/** Uses only local metadata while there is a controller, so it is fast even if there are thousands of topics. */
export async function listTopics(request: HttpRequest, local: LocalNode): Promise<TopicList> {
  const topics = visibleTopics(request)
    .map(await rowMaker(request, local))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
  const create = mayCreateAny(request) ? undefined : 'Create on a topic or the cluster'
  return { topics, isFiltered: request.node.authorizer !== undefined, denied: { create } }
}

/** Returns whether the caller is allowed to create at least one topic. If so, the caller may open the form. */
function mayCreateAny({ node, caller }: HttpRequest): boolean {
  if (caller.may(permissions.cluster.create) || caller.may(permissions.topic.create, '*')) return true
  return [...node.metadata.image.acls.values()].some(
    ({ principal, resourceName }) =>
      [caller.principal, 'User:*'].includes(principal) && caller.may(permissions.topic.create, resourceName)
  )
}

async function rowMaker({ node }: HttpRequest, local: LocalNode): Promise<(topic: TopicImage) => TopicRow> {
  const judge = healthOf(node, await unfencedFailures(node, local))
  return ({ id, name, partitions }) => {
    const { image } = node.metadata
    const mirror = image.mirrors.get(id)
    const healths = partitions.map(judge)
    return {
      name,
      isInternal: isInternal(name),
      partitions: partitions.length,
      replicas: partitions[0] === undefined ? 0 : requiredReplicas(image, partitions[0]),
      health: worstFirst.find((health) => healths.includes(health)) ?? 'inSync',
      mirror: isReadOnly(mirror) ? { link: mirror.link, forwardsWrites: forwardingOf(image, id) !== undefined } : null
    }
  }
}

export async function describeTopic(request: HttpRequest, local: LocalNode): Promise<TopicSummary> {
  const topic = topicOf(request, permissions.topic.describe)
  const lacks = (operation: keyof typeof permissions.topic) =>
    request.caller.lacks(permissions.topic[operation], topic.name)
  const config = topicConfigOf(request.node, topic.name)
  const values = brokerValues(request.node.metadata.image, request.node.nodeId, request.node.config)
  const keeps = { policy: config['cleanup.policy'], ms: config['retention.ms'], bytes: config['retention.bytes'] }
  return {
    ...(await rowMaker(request, local))(topic),
    isTiered: config['remote.storage.enable'],
    keeps: lacks('describeConfigs') === undefined ? keeps : null,
    undeleteMs: config['remote.storage.enable'] ? values['gregor.tier.undelete.ms'] : 0,
    deadLettersOf: deadLetterGroups(request.node, topic.name).filter((group) =>
      request.caller.may(permissions.group.describe, group)
    ),
    denied: { read: lacks('read'), write: lacks('write'), grow: lacks('alter'), delete: lacks('delete') }
  }
}

export async function describePartitions(request: HttpRequest, local: LocalNode): Promise<TopicPartitions> {
  const { node, caller } = request
  const topic = topicOf(request, permissions.topic.describe)
  const failed = await unfencedFailures(node, local)
  const recorded = [...topic.partitions]
  const partitions = recorded.map((partition) => withoutFailed(partition, failed))
  // The sizes of out-of-sync replicas show how far behind they are.
  const measuring = sizesOf(request, partitions, ({ leader, replicas, isr }) =>
    replicas.filter((id) => (id === leader || !isr.includes(id)) && !failed.includes(id))
  )
  const [extents, sizes] = await Promise.all([extentsOf(request.session.cluster, partitions, measuring), measuring])
  const judge = healthOf(node, failed)
  const rowOf = (partition: PartitionImage, index: number): TopicPartitionRow => ({
    partition: partition.partition,
    leader: partition.leader,
    replicas: partition.replicas,
    isr: partition.isr,
    down: partition.replicas.filter(
      (id) => failed.includes(id) || node.metadata.image.brokers.get(id)?.fenced !== false
    ),
    health: judge(recorded[index]!),
    gaps: gapsOf(partition, node.metadata.image, sizes, failed),
    sinceMs: local.onsetOf(recorded[index]!)?.lackingMs ?? null,
    start: extents[index]!.startOffset?.toString() ?? null,
    end: extents[index]!.endOffset?.toString() ?? null,
    bytes: extents[index]!.sizeBytes
  })
  const bytes = caller.lacks(permissions.cluster.describe)
  return {
    partitions: partitions.map(rowOf),
    denied: { bytes, why: bytes ?? caller.lacks(permissions.topic.describeConfigs, topic.name) }
  }
}
