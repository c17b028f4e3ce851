import { LeaderEpoch } from '@gregor/base'
import type { MetadataImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import {
  ListOffsetsApi,
  type ListOffsetsPartition,
  type ListOffsetsPartitionResponseInput,
  type ListOffsetsRequest,
  type ListOffsetsTopic
} from '@gregor/protocol/messages/list-offsets'
import { OffsetSpec } from '@gregor/replication'
import { groupClient } from '../groups/group-client.ts'
import { serve } from '../requests/api-registry.ts'
import { findPartition } from '../metadata/topic-reference.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import type { RequestContext } from '../requests/request-context.ts'

type Ports = PortsOf<'metadata' | 'replicas' | 'groups'>

/** Maps each special timestamp to the version that introduced it. */
const SPEC_VERSION_MIN: ReadonlyMap<number, number> = new Map([
  [OffsetSpec.latest, 0],
  [OffsetSpec.earliest, 0],
  [OffsetSpec.maxTimestamp, 7],
  [OffsetSpec.earliestLocal, 8],
  [OffsetSpec.latestTiered, 9],
  [OffsetSpec.earliestPendingUpload, 11]
])

/**
 * ListOffsets: v1-11
 *
 * Behavior:
 * - The leader returns the first offset at or after a timestamp, or one of the special offsets. -1 means not found.
 * - A partition listed twice is rejected with INVALID_REQUEST.
 * - The replica id is ignored. Every client is treated as a consumer.
 * - The leader remembers the offsets that it returned, to measure the lag of consumers that have not committed yet.
 * - Lookups by timestamp include tiered storage. The latest tiered offset and the earliest pending upload are -1 if the
 *   topic is not tiered. They are also -1 until a new leader has listed the objects in the storage bucket.
 *
 * Version notes:
 * - v2: isolation level; v4: leader epochs (KIP-320)
 * - v7: -3, the largest timestamp (KIP-734); v8: -4, the earliest local (KIP-405); v9: -5, the latest tiered
 *   (KIP-1005); v10: a timeout for remote reads, ignored in favor of the broker's own; v11: -6, the earliest pending
 *   upload (KIP-1023)
 */
export const listOffsetsHandler = serve(ListOffsetsApi, (ports: Ports) => ({
  handle: async (request, context) => {
    const duplicates = duplicatePartitions(request)
    const topics = request.topics.map(async (topic) => ({
      name: topic.name,
      partitions: await Promise.all(
        topic.partitions.map((partition) => listOffset(ports, { request, topic, partition, context, duplicates }))
      )
    }))
    return { topics: await Promise.all(topics) }
  },
  failed: ({ errorCode }, { topics }) => ({
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map((partition) => failed(partition, errorCode))
    }))
  }),
  errorCodes: ({ topics }) => topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode))
}))

function duplicatePartitions(request: ListOffsetsRequest): ReadonlySet<string> {
  const seen = new Set<string>()
  const duplicates = new Set<string>()
  for (const { name, partitions } of request.topics) {
    for (const { partitionIndex } of partitions) {
      const key = `${name}-${partitionIndex}`
      if (seen.has(key)) duplicates.add(key)
      seen.add(key)
    }
  }
  return duplicates
}

async function listOffset(
  { metadata, replicas, groups }: Ports,
  options: {
    readonly request: ListOffsetsRequest
    readonly topic: ListOffsetsTopic
    readonly partition: ListOffsetsPartition
    readonly context: RequestContext
    readonly duplicates: ReadonlySet<string>
  }
): Promise<ListOffsetsPartitionResponseInput> {
  const { request, topic, partition, context, duplicates } = options
  const { apiVersion: version, connection } = context
  const { timestamp, partitionIndex } = partition
  if (duplicates.has(`${topic.name}-${partitionIndex}`)) return failed(partition, ErrorCode.INVALID_REQUEST)
  const place = locate(metadata.image, topic.name, partitionIndex)
  if (place === undefined) return failed(partition, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  if (timestamp < 0 && version < (SPEC_VERSION_MIN.get(timestamp) ?? Infinity)) {
    return failed(partition, ErrorCode.UNSUPPORTED_VERSION)
  }
  const entry = { ...place, timestamp, currentLeaderEpoch: LeaderEpoch(partition.currentLeaderEpoch) }
  const outcome = await replicas.listOffset(entry, { readCommitted: request.isolationLevel === 1 })
  const { errorCode, offset, timestampMs, leaderEpoch } = outcome
  if (errorCode === ErrorCode.NONE && timestamp >= OffsetSpec.earliest) {
    const { clientId, clientHost } = groupClient(context)
    const client = { topicId: place.topicId, partition: partitionIndex, clientId, clientHost }
    groups.offsetLookups.note(client, connection.id, offset)
  }
  const found = { partitionIndex, errorCode, offset, timestamp: timestampMs }
  return version >= 4 ? { ...found, leaderEpoch } : found
}

function locate(image: MetadataImage, name: string, index: number) {
  const topic = image.topicByName(name)
  const partition = topic && findPartition(topic, index)
  return topic === undefined || partition === undefined ? undefined : { topicId: topic.id, partition }
}

/** The offset and the timestamp default to -1. */
function failed({ partitionIndex }: ListOffsetsPartition, errorCode: number): ListOffsetsPartitionResponseInput {
  return { partitionIndex, errorCode }
}
