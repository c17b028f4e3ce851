import { type Cluster, KafkaError, type TopicPartition } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'

export const unknownPartition = ({ topic, partition }: TopicPartition, count: number): KafkaError =>
  new KafkaError(`topic ${topic} has no partition ${partition}; valid partitions are 0 to ${count - 1}`, {
    code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  })

export async function requirePartition(cluster: Cluster, wanted: TopicPartition) {
  const { partitions } = await cluster.topic(wanted.topic)
  const found = partitions.find(({ partitionIndex }) => partitionIndex === wanted.partition)
  if (found === undefined) throw unknownPartition(wanted, partitions.length)
  return found
}
