import { type BrokerEpoch, type BrokerId, NO_BROKER, type TopicId } from '@gregor/base'
import type { BrokerRegistration, ConfigRecord, MetadataStore, PartitionImage } from '@gregor/metadata'

/**
 * If a broker registers with a different storage id, it has either lost its disk or been started without its volume.
 * Because the volume may come back, the metadata tracks which leaderless partitions were waiting for that volume. This
 * information is stored as configs, under a resource type that older versions preserve but ignore. There is one
 * resource for each combination of broker, storage and topic.
 */
const RESOURCE_TYPE = 1_021
const key = 'partitions'

/**
 * A replica on the broker's previous storage. The entry is valid until another broker becomes the leader in a new
 * leader epoch.
 */
interface FormerReplica {
  readonly leaderEpoch: number
  /** True if this was an eligible leader replica (KIP-966). False if it was the last known leader. */
  readonly eligible: boolean
  /** The last incarnation that used the storage. */
  readonly brokerEpoch: BrokerEpoch
}

/** Former replicas by partition index. */
type FormerReplicas = Record<number, FormerReplica>

const nameOf = (broker: BrokerId, storageId: string, topicId: TopicId): string => `${broker} ${storageId} ${topicId}`

function record(resourceName: string, replicas: FormerReplicas | undefined): ConfigRecord {
  return { type: 'config', resourceType: RESOURCE_TYPE, resourceName, key, value: replicas && JSON.stringify(replicas) }
}

/**
 * `former` is the registration that is being replaced. Returns records that list the partitions that are waiting for
 * that registration's storage.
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
  return Array.from(topics, ([topicId, replicas]) => record(nameOf(former.id, former.storageId!, topicId), replicas))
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
  for (const { type, name, values } of image.configResources()) {
    if (type !== RESOURCE_TYPE || !name.startsWith(`${broker} `)) continue
    const topicId = name.slice(name.lastIndexOf(' ') + 1) as TopicId
    const replicas = JSON.parse(values.get(key)!) as FormerReplicas
    const isBack = name === nameOf(broker, storageId, topicId)
    const partitions = image.topics.get(topicId)?.partitions ?? []
    if (isBack) returned.set(topicId, replicas)
    if (isBack || !partitions.some((partition) => validReplica(replicas, partition)))
      forget.push(record(name, undefined))
  }
  return { replicaOf: (partition) => validReplica(returned.get(partition.topicId), partition), forget }
}

function validReplica(replicas: FormerReplicas | undefined, partition: PartitionImage): FormerReplica | undefined {
  const replica = replicas?.[partition.partition]
  return replica?.leaderEpoch === partition.leaderEpoch ? replica : undefined
}
