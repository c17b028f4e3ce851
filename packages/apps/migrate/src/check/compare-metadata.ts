import { TopicId } from '@gregor/base'
import { aclText, type MetadataImage } from '@gregor/metadata'
import type { KafkaImage } from '../kafka/kafka-image.ts'
import { isMoving } from '../plan/import-partition.ts'
import type { Counts, MetadataInventory } from './inventory.ts'

export function metadataInventory({ topics, acls }: KafkaImage): MetadataInventory {
  return {
    topics: Array.from(topics.values(), ({ id, name, partitions }) => ({
      id,
      name,
      replicas: partitions.map((partition) => (isMoving(partition) ? null : partition.replicas))
    })),
    acls: [...new Set(Array.from(acls.values(), aclText))]
  }
}

export function compareMetadata(
  { topics, acls }: MetadataInventory,
  image: MetadataImage
): { readonly served: Partial<Counts>; readonly mismatches: readonly string[] } {
  const servedAcls = new Set(Array.from(image.acls.values(), aclText))
  const lostAcls = acls.filter((acl) => !servedAcls.has(acl))
  const lostTopics = topics.filter(({ id, name, replicas }) => {
    const topic = image.topics.get(TopicId(id))
    if (topic?.name !== name || topic.partitions.length !== replicas.length) return true
    return replicas.some((brokers, index) => brokers && brokers.join() !== topic.partitions[index]!.replicas.join())
  })
  return {
    served: { topics: topics.length - lostTopics.length, acls: acls.length - lostAcls.length },
    mismatches: [
      ...lostTopics.map(
        ({ name }) => `Topic ${name} is missing, or its partitions or replicas differ from those in Kafka`
      ),
      ...lostAcls.map((acl) => `The ACL ${acl} is missing`)
    ]
  }
}
