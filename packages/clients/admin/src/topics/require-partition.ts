import { type Cluster, type TopicPartition, unknownPartition } from '@gregor/client'

export async function requirePartition(cluster: Cluster, wanted: TopicPartition) {
  const { partitions } = await cluster.topic(wanted.topic)
  const found = partitions.find(({ partitionIndex }) => partitionIndex === wanted.partition)
  if (found === undefined) throw unknownPartition(wanted, partitions.length)
  return found
}
