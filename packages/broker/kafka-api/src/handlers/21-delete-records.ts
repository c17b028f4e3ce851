import { isInternalTopic, type TopicImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import {
  DeleteRecordsApi,
  type DeleteRecordsPartition,
  type DeleteRecordsPartitionResultInput,
  type DeleteRecordsTopic,
  type DeleteRecordsTopicResultInput
} from '@gregor/protocol/messages/delete-records'
import type { PortsOf } from '../requests/handler-ports.ts'
import type { RequestContext } from '../requests/request-context.ts'
import { serve } from '../requests/api-registry.ts'
import { findPartition } from '../metadata/topic-reference.ts'

type Ports = PortsOf<'metadata' | 'topicGuards' | 'replicas'>

const NO_WATERMARK = -1

/**
 * DeleteRecords: v0-2
 *
 * Behavior:
 * - The leader deletes the records below an offset (KIP-107). An offset of -1 means the high watermark. Kafka Streams
 *   uses this API to purge its repartition topics.
 * - The response is sent once all live replicas have deleted the records. It contains the low watermark, which is the
 *   lowest start offset of their logs. If the timeout expires first, the response is REQUEST_TIMED_OUT, but the records
 *   are still deleted.
 * - For a tiered topic, the response also waits until the bucket has the new start offset. It is KAFKA_STORAGE_ERROR if
 *   the bucket fails.
 * - Returns POLICY_VIOLATION for topics whose cleanup.policy is only `compact`, and INVALID_TOPIC_EXCEPTION for
 *   internal topics.
 * - Only super users can delete records from a topic that has gregor.protected set.
 *
 * Version notes:
 * - v1: same as v0; v2: flexible
 */
export const deleteRecordsHandler = serve(DeleteRecordsApi, (ports: Ports) => ({
  handle: async ({ topics, timeoutMs }, context) => ({
    throttleTimeMs: 0,
    topics: await Promise.all(topics.map((topic) => deleteOfTopic(ports, topic, { timeoutMs, context })))
  }),
  failed: ({ errorCode }, { topics }) => ({
    throttleTimeMs: 0,
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map((partition) => refused(partition, errorCode))
    }))
  }),
  errorCodes: ({ topics }) => topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode))
}))

async function deleteOfTopic(
  ports: Ports,
  { name, partitions }: DeleteRecordsTopic,
  { timeoutMs, context }: { readonly timeoutMs: number; readonly context: RequestContext }
): Promise<DeleteRecordsTopicResultInput> {
  const topic = ports.metadata.image.topicByName(name)
  const refusal = ports.topicGuards.refusal(topic, context)
  if (refusal !== undefined)
    return { name, partitions: partitions.map((requested) => refused(requested, refusal.errorCode)) }
  // If a partition is listed twice, the last entry wins.
  const distinct = new Map(partitions.map((partition) => [partition.partitionIndex, partition]))
  const results = Array.from(distinct.values(), (requested) => deleteOfPartition(ports, topic, requested, timeoutMs))
  return { name, partitions: await Promise.all(results) }
}

async function deleteOfPartition(
  { replicas }: Ports,
  topic: TopicImage | undefined,
  requested: DeleteRecordsPartition,
  timeoutMs: number
): Promise<DeleteRecordsPartitionResultInput> {
  const { partitionIndex, offset } = requested
  const partition = topic && findPartition(topic, partitionIndex)
  if (topic === undefined || partition === undefined) return refused(requested, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  if (isInternalTopic(topic.name)) return refused(requested, ErrorCode.INVALID_TOPIC_EXCEPTION)
  const outcome = await replicas.deleteRecords({ topicId: topic.id, partition, offset }, { timeoutMs })
  return { partitionIndex, ...outcome }
}

function refused({ partitionIndex }: DeleteRecordsPartition, errorCode: number): DeleteRecordsPartitionResultInput {
  return { partitionIndex, lowWatermark: NO_WATERMARK, errorCode }
}
