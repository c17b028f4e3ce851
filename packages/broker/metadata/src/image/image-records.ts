import { configRecord, type MetadataRecord, type PartitionRecord } from '../records.ts'
import type { MetadataImage, PartitionImage } from '../types.ts'

export function partitionRecord(partition: PartitionImage): PartitionRecord {
  const { topic: _, ...state } = partition
  return { type: 'partition', ...state }
}

/** Converts the image to records, which form the content of a snapshot. */
export function imageRecords(image: MetadataImage): MetadataRecord[] {
  const records: MetadataRecord[] = []
  if (image.clusterId !== undefined) records.push({ type: 'cluster', clusterId: image.clusterId })
  for (const member of image.quorumMembers.values()) records.push({ type: 'quorumMember', member })
  for (const registration of image.brokers.values()) records.push({ type: 'registerBroker', registration })
  for (const topic of image.topics.values()) {
    records.push({ type: 'topic', topicId: topic.id, name: topic.name })
    for (const partition of topic.partitions) records.push(partitionRecord(partition))
  }
  for (const [topicId, moving] of image.reassignments) {
    for (const [partition, reassignment] of moving) {
      records.push({ type: 'reassignment', topicId, partition, reassignment })
    }
  }
  for (const { type, name, values } of image.configResources()) {
    for (const [key, value] of values) records.push(configRecord(type, name, key, value))
  }
  for (const acl of image.acls.values()) records.push({ type: 'acl', acl })
  if (image.nextProducerId > 0) records.push({ type: 'producerIds', nextProducerId: image.nextProducerId })
  return records
}
