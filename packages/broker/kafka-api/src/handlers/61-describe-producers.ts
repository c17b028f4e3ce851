import { isReadOnly, type TopicImage } from '@gregor/metadata'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import { DescribeProducersApi, type PartitionResponseInput } from '@gregor/protocol/messages/describe-producers'
import type { Replicas } from '@gregor/replication'
import { serve } from '../requests/api-registry.ts'
import { findPartition } from '../metadata/topic-reference.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * DescribeProducers: v0
 *
 * Behavior:
 * - Returns the active producers of a partition (KIP-664), with the first offsets of their open transactions. Every
 *   replica responds from its own log, because `kafka-transactions find-hanging --broker-id` asks a single broker about
 *   all of that broker's partitions.
 * - For a read-only mirror, even a successful response includes an error message. The message tells Gregor's tools that
 *   the open transactions are not hanging, although no coordinator in this cluster knows about them.
 */
export const describeProducersHandler = serve(DescribeProducersApi, (ports: PortsOf<'metadata' | 'replicas'>) => ({
  handle: ({ topics }) => ({
    topics: topics.map(({ name, partitionIndexes }) => {
      const topic = ports.metadata.image.topicByName(name)
      const mirror = topic && ports.metadata.image.mirrors.get(topic.id)
      const errorMessage = isReadOnly(mirror)
        ? `These transactions are committed or aborted by the source cluster of link ${mirror.link}.`
        : null
      return {
        name,
        partitions: partitionIndexes.map((index) => ({ errorMessage, ...describe(ports.replicas, topic, index) }))
      }
    })
  }),
  failed: ({ errorCode }, { topics }) => ({
    topics: topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((index) => failed(index, errorCode))
    }))
  }),
  errorCodes: ({ topics }) => topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode))
}))

function describe(replicas: Replicas, topic: TopicImage | undefined, partitionIndex: number): PartitionResponseInput {
  const partition = topic && findPartition(topic, partitionIndex)
  if (topic === undefined || partition === undefined) {
    return failed(partitionIndex, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  }
  const { errorCode, producers } = replicas.activeProducers(topic.id, partition)
  if (errorCode !== ErrorCode.NONE) return failed(partitionIndex, errorCode)
  return {
    partitionIndex,
    errorCode,
    activeProducers: producers.map((producer) => ({
      producerId: producer.producerId,
      producerEpoch: producer.producerEpoch,
      lastSequence: producer.lastSequence,
      lastTimestamp: producer.lastTimestampMs,
      coordinatorEpoch: producer.coordinatorEpoch,
      currentTxnStartOffset: producer.currentTransactionStartOffset
    }))
  }
}

function failed(partitionIndex: number, errorCode: number): PartitionResponseInput {
  return { partitionIndex, errorCode, errorMessage: errorInfo(errorCode).message, activeProducers: [] }
}
