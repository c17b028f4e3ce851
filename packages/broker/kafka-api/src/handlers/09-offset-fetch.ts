import { TopicId } from '@gregor/base'
import type { MetadataImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import {
  OffsetFetchApi,
  type OffsetFetchRequest,
  type OffsetFetchRequestGroup,
  type OffsetFetchRequestTopic,
  type OffsetFetchRequestTopics,
  type OffsetFetchResponseGroup,
  type OffsetFetchResponseInput,
  type OffsetFetchResponseTopics
} from '@gregor/protocol/messages/offset-fetch'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = PortsOf<'metadata' | 'groups'>

/**
 * OffsetFetch: v1-10
 *
 * Behavior:
 * - Returns committed offsets of one group (before v8) or several, for the listed topics or for all topics (null).
 * - With require_stable, an offset in an open transaction gets UNSTABLE_OFFSET_COMMIT, and the client retries.
 *
 * Version notes:
 * - v2: null for all topics; v5: leader epochs; v7: require_stable (KIP-447)
 * - v8: several groups (KIP-709); v9: member epochs of consumer groups (KIP-848)
 * - v10: topic ids instead of names. An unknown id gets UNKNOWN_TOPIC_ID; a request for all topics omits deleted topics
 */
export const offsetFetchHandler = serve(OffsetFetchApi, (ports: Ports) => ({
  handle: (request, { apiVersion }) =>
    apiVersion >= 10 ? fetchByIds(ports, request, apiVersion) : ports.groups.fetchOffsets(request, apiVersion),
  failed: ({ errorCode }, { topics, groups }, { apiVersion }) => {
    if (apiVersion >= 8) return { groups: groups.map(({ groupId }) => ({ groupId, topics: [], errorCode })) }
    const refuse = (partitionIndex: number) => ({ partitionIndex, errorCode, committedOffset: -1, metadata: '' })
    const partitionsOf = ({ name, partitionIndexes }: OffsetFetchRequestTopic) => ({
      name,
      partitions: partitionIndexes.map(refuse)
    })
    return { errorCode, topics: (topics ?? []).map(partitionsOf) }
  },
  errorCodes: ({ errorCode = 0, groups = [] }) => [errorCode, ...groups.map((group) => group.errorCode ?? 0)]
}))

async function fetchByIds(
  { metadata, groups }: Ports,
  request: OffsetFetchRequest,
  version: number
): Promise<OffsetFetchResponseInput> {
  const { image } = metadata
  const named = request.groups.map((group) => nameTopics(image, group))
  const response = await groups.fetchOffsets({ ...request, groups: named }, version)
  return {
    groups: response.groups.map((result, index) => {
      const requested = request.groups[index]
      return requested?.topics === null || requested === undefined
        ? withIds(image, result)
        : withUnknown(requested.topics, result)
    })
  }
}

/** Resolves the group's topic ids to names, and omits unknown ids. */
function nameTopics(image: MetadataImage, group: OffsetFetchRequestGroup): OffsetFetchRequestGroup {
  if (group.topics === null) return group
  const topics = group.topics
    .map((topic) => ({ ...topic, name: image.topics.get(TopicId(topic.topicId))?.name }))
    .filter((topic): topic is OffsetFetchRequestTopics => topic.name !== undefined)
  return { ...group, topics }
}

/** Adds the current topic ids to a response that lists all offsets of a group. */
function withIds(image: MetadataImage, result: OffsetFetchResponseGroup): OffsetFetchResponseGroup {
  const topics = result.topics
    .map((topic) => ({ ...topic, topicId: image.topicByName(topic.name)?.id }))
    .filter((topic): topic is OffsetFetchResponseTopics & { topicId: TopicId } => topic.topicId !== undefined)
  return { ...result, topics }
}

/** Builds the response in request order, with an error for each unknown topic id. */
function withUnknown(
  requested: readonly OffsetFetchRequestTopics[],
  result: OffsetFetchResponseGroup
): OffsetFetchResponseGroup {
  const known = new Map(result.topics.map((topic) => [topic.topicId, topic]))
  return {
    ...result,
    topics: requested.map((topic) => known.get(topic.topicId) ?? failedTopic(topic, ErrorCode.UNKNOWN_TOPIC_ID))
  }
}

export function failedTopic(
  { name, topicId, partitionIndexes }: OffsetFetchRequestTopics,
  errorCode: number
): OffsetFetchResponseTopics {
  const partitions = partitionIndexes.map((partitionIndex) => ({
    partitionIndex,
    committedOffset: -1,
    committedLeaderEpoch: -1,
    metadata: '',
    errorCode
  }))
  return { name, topicId, partitions }
}
