import { ZERO_TOPIC_ID } from '@gregor/base'
import { holdsSecrets, isInternalTopic, topicNameProblem, type MetadataImage, type TopicImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import {
  DescribeTopicPartitionsApi,
  type DescribeTopicPartitionsRequest,
  type DescribeTopicPartitionsResponseInput,
  type DescribeTopicPartitionsResponseTopicInput
} from '@gregor/protocol/messages/describe-topic-partitions'
import { topicOperations } from '../metadata/authorized-operations.ts'
import { reachabilityOf, viewPartition, type Reachability } from '../metadata/partition-view.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = PortsOf<'metadata' | 'startingBrokers' | 'settings'>

/**
 * DescribeTopicPartitions: v0
 *
 * Behavior:
 * - Returns the requested topics or all topics, sorted by name. Includes the eligible leader replicas (KIP-966).
 * - A response has at most `max.request.partition.size.limit` partitions. The cursor indicates where the next request
 *   should start. A topic that was deleted between two requests is skipped.
 * - While brokers are starting, a response is delayed by up to five seconds if it includes partitions that they are
 *   expected to lead.
 * - If the cursor has a negative partition, each requested topic gets INVALID_REQUEST.
 */
export const describeTopicPartitionsHandler = serve(DescribeTopicPartitionsApi, (ports: Ports) => ({
  handle: async (request, { connection }) => {
    const { image } = ports.metadata
    await ports.startingBrokers.awaitLeaders(() =>
      namesFrom(image, request).flatMap((name) => image.topicByName(name)?.partitions ?? [])
    )
    return describe(ports, request, connection.listener)
  },
  failed: ({ errorCode }, request) => refused(request, errorCode),
  errorCodes: ({ topics }) => topics.map(({ errorCode }) => errorCode)
}))

/** The response has no top-level error, so the error is set on each requested topic. */
function refused({ topics }: DescribeTopicPartitionsRequest, errorCode: number): DescribeTopicPartitionsResponseInput {
  return { topics: topics.map(({ name }) => ({ errorCode, name, topicId: ZERO_TOPIC_ID, partitions: [] })) }
}

function describe(
  { metadata: { image }, settings }: Ports,
  request: DescribeTopicPartitionsRequest,
  listener: string
): DescribeTopicPartitionsResponseInput {
  const { cursor } = request
  if (cursor !== null && cursor.partitionIndex < 0) return refused(request, ErrorCode.INVALID_REQUEST)
  const reachability = reachabilityOf(image, { listener, unreachableCode: ErrorCode.LISTENER_NOT_FOUND })
  const topics: DescribeTopicPartitionsResponseTopicInput[] = []
  const partitionsMax = settings()['max.request.partition.size.limit']
  let space = Math.min(Math.max(request.responsePartitionLimit, 1), partitionsMax)
  for (const name of namesFrom(image, request)) {
    const topic = image.topicByName(name)
    const start = cursor?.topicName === name ? cursor.partitionIndex : 0
    if (topic === undefined) {
      topics.push(unknownTopic(name))
      continue
    }
    if (space === 0) return { topics, nextCursor: { topicName: name, partitionIndex: start } }
    topics.push(describeTopic(image, topic, { start, end: start + space, reachability }))
    const end = Math.min(start + space, topic.partitions.length)
    if (end < topic.partitions.length) return { topics, nextCursor: { topicName: name, partitionIndex: end } }
    space -= Math.max(0, end - start)
  }
  return { topics, nextCursor: null }
}

/** Returns the distinct topic names to describe, starting at the cursor's topic. */
function namesFrom(image: MetadataImage, { topics, cursor }: DescribeTopicPartitionsRequest): string[] {
  const names =
    topics.length === 0 ? Array.from(image.topics.values(), ({ name }) => name) : topics.map(({ name }) => name)
  const sorted = [...new Set(names)].sort()
  return cursor === null ? sorted : sorted.filter((name) => name >= cursor.topicName)
}

function describeTopic(
  image: MetadataImage,
  topic: TopicImage,
  { start, end, reachability }: { start: number; end: number; reachability: Reachability }
): DescribeTopicPartitionsResponseTopicInput {
  return {
    errorCode: ErrorCode.NONE,
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name) || holdsSecrets(image, topic.name),
    partitions: topic.partitions.slice(start, end).map((partition) => ({
      ...viewPartition(partition, reachability),
      eligibleLeaderReplicas: partition.elr,
      lastKnownElr: partition.lastKnownElr
    })),
    topicAuthorizedOperations: topicOperations
  }
}

function unknownTopic(name: string): DescribeTopicPartitionsResponseTopicInput {
  const invalid = topicNameProblem(name) !== undefined
  const errorCode = invalid ? ErrorCode.INVALID_TOPIC_EXCEPTION : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  return { errorCode, name, topicId: ZERO_TOPIC_ID, partitions: [], topicAuthorizedOperations: topicOperations }
}
