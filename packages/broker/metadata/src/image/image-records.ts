import type { MetadataRecord, PartitionRecord } from '../records.ts'
import type { MetadataImage, PartitionImage } from '../types.ts'

export function partitionRecord(partition: PartitionImage): PartitionRecord {
  const { topic: _, ...state } = partition
  return { type: 'partition', ...state }
}

/**
 * Lazily converts the image to records, which form the content of a snapshot. Later changes to the image do not affect
 * the result. This call copies only references, because the states of partitions, brokers and configs are immutable.
 */
export function imageRecords(image: MetadataImage): Iterable<MetadataRecord> {
  const { clusterId, nextProducerId } = image
  const members = [...image.quorumMembers.values()]
  const brokers = [...image.brokers.values()]
  const topics = Array.from(image.topics.values(), ({ id, name, partitions }) => ({
    id,
    name,
    partitions: partitions.slice()
  }))
  const moves = Array.from(image.reassignments, ([topicId, moving]) => ({ topicId, moving: [...moving] }))
  const configs = [...image.configResources()]
  const acls = [...image.acls.values()]
  return (function* (): Generator<MetadataRecord> {
    if (clusterId !== undefined) yield { type: 'cluster', clusterId }
    for (const member of members) yield { type: 'quorumMember', member }
    for (const registration of brokers) yield { type: 'registerBroker', registration }
    for (const topic of topics) {
      yield { type: 'topic', topicId: topic.id, name: topic.name }
      for (const partition of topic.partitions) yield partitionRecord(partition)
    }
    for (const { topicId, moving } of moves) {
      for (const [partition, reassignment] of moving) yield { type: 'reassignment', topicId, partition, reassignment }
    }
    for (const { type: resourceType, name: resourceName, values } of configs) {
      for (const [key, value] of values) yield { type: 'config', resourceType, resourceName, key, value }
    }
    for (const acl of acls) yield { type: 'acl', acl }
    if (nextProducerId > 0) yield { type: 'producerIds', nextProducerId }
  })()
}
