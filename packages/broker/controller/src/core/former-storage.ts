import { type BrokerId, NO_BROKER, type TopicId } from '@gregor/base'
import {
  type BrokerRegistration,
  type ConfigRecord,
  type FormerReplica,
  kinds,
  type MetadataStore,
  type PartitionImage
} from '@gregor/metadata'

/** Former replicas by partition index. */
type FormerReplicas = Record<number, FormerReplica>

/**
 * If a broker registers with a different storage id, it has either lost its disk or been started without its volume.
 * The volume may come back, so this returns records that list the leaderless partitions that are waiting for it.
 * `former` is the registration that is being replaced.
 */
export function rememberStorage(image: MetadataStore, former: BrokerRegistration): ConfigRecord[] {
  const topics = new Map<TopicId, FormerReplicas>()
  for (const { topicId, partition, leader, leaderEpoch, elr, lastKnownElr } of image.partitionsOf(former.id)) {
    const eligible = elr.includes(former.id)
    if (leader !== NO_BROKER || !(eligible || lastKnownElr.includes(former.id))) continue
    const replicas = topics.get(topicId) ?? {}
    replicas[partition] = { leaderEpoch, eligible, brokerEpoch: former.epoch }
    topics.set(topicId, replicas)
  }
  return Array.from(topics, ([topicId, replicas]) =>
    kinds.formerReplicas.record({ broker: former.id, storageId: former.storageId!, topicId }, replicas)
  )
}

/**
 * Returns what the metadata has recorded about the storage that a broker is registering with. The records in `forget`
 * remove that information. They also remove the information about any other storage that the broker has used, unless a
 * partition is waiting for that storage.
 */
export function recallStorage(
  image: MetadataStore,
  broker: BrokerId,
  storageId: string
): { readonly replicaOf: (partition: PartitionImage) => FormerReplica | undefined; readonly forget: ConfigRecord[] } {
  const returned = new Map<string, FormerReplicas>()
  const forget: ConfigRecord[] = []
  for (const [place, replicas] of image.formerReplicas.entries()) {
    if (place.broker !== broker) continue
    const { topicId } = place
    const isBack = place.storageId === storageId
    const partitions = image.topics.get(topicId)?.partitions ?? []
    if (isBack) returned.set(topicId, replicas)
    if (isBack || !partitions.some((partition) => validReplica(replicas, partition)))
      forget.push(kinds.formerReplicas.record(place, undefined))
  }
  return { replicaOf: (partition) => validReplica(returned.get(partition.topicId), partition), forget }
}

function validReplica(replicas: FormerReplicas | undefined, partition: PartitionImage): FormerReplica | undefined {
  const replica = replicas?.[partition.partition]
  return replica?.leaderEpoch === partition.leaderEpoch ? replica : undefined
}
