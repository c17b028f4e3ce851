import type { BrokerEpoch, BrokerId, LeaderEpoch, PartitionEpoch, PartitionIndex, TopicId } from '@gregor/base'
import type { ConfigurationsImage } from '@gregor/config'
import type { Acl } from './acls/acl.ts'
import type { KindViews } from './kinds/views.ts'
import type { Reassignment } from './reassignment.ts'

/** The address that a broker advertises to the clients of one listener. */
export interface Endpoint {
  readonly name: string
  readonly host: string
  readonly port: number
  readonly securityProtocol: string
}

export interface BrokerRegistration {
  readonly id: BrokerId
  readonly incarnationId: string
  readonly epoch: BrokerEpoch
  readonly endpoints: readonly Endpoint[]
  readonly rpcHost: string
  readonly rpcPort: number
  readonly rack: string | undefined
  /** The id of the data directory. Empty or undefined if unknown. A new id means that the old data is lost. */
  readonly storageId?: string
  /** The broker's `supportedFeatures`. Empty or undefined if 0.1.0 registered the broker. */
  readonly features?: string
  /** A fenced broker leads no partition and is in no ISR. */
  readonly fenced: boolean
  readonly inControlledShutdown: boolean
}

/**
 * A node that has a copy of the metadata log. As in Kafka (KIP-853), a voter is identified by both its node id and its
 * directory. This is because a node that switches to another directory loses its votes and the entries that it has
 * acknowledged. The Raft membership determines which nodes are currently voters.
 */
export interface QuorumMember {
  readonly nodeId: BrokerId
  /** The `directory.id` of the member's metadata log directory, or empty if unknown. */
  readonly directoryId: string
  /** Address of the member's gRPC server. */
  readonly host: string
  readonly port: number
  /** True if the member is a voter or will become one once it has caught up. */
  readonly voter: boolean
}

/** The state of one partition, decided by the controller. */
export interface PartitionImage {
  readonly topicId: TopicId
  readonly topic: string
  readonly partition: PartitionIndex
  /** The replicas, preferred leader first. */
  readonly replicas: readonly BrokerId[]
  readonly isr: readonly BrokerId[]
  /** Eligible leader replicas (KIP-966). */
  readonly elr: readonly BrokerId[]
  readonly lastKnownElr: readonly BrokerId[]
  /** NO_BROKER when no replica can lead. */
  readonly leader: BrokerId
  readonly leaderEpoch: LeaderEpoch
  readonly partitionEpoch: PartitionEpoch
}

export interface TopicImage {
  readonly id: TopicId
  readonly name: string
  /** The partitions by index, without gaps. */
  readonly partitions: readonly PartitionImage[]
}

/** The cluster metadata at one index of the metadata log. This is a read-only view of a mutable image. */
export interface MetadataImage extends Omit<ConfigurationsImage, keyof KindViews>, KindViews {
  /** Index of the last applied entry, or 0 if there is none. */
  readonly appliedIndex: number
  /** Undefined until the cluster is created. */
  readonly clusterId: string | undefined
  readonly brokers: ReadonlyMap<BrokerId, BrokerRegistration>
  readonly topics: ReadonlyMap<TopicId, TopicImage>
  readonly nextProducerId: number
  /** The voters and learners. Empty until the first active controller has recorded them. */
  readonly quorumMembers: ReadonlyMap<BrokerId, QuorumMember>
  /** ACLs keyed by `aclText`. */
  readonly acls: ReadonlyMap<string, Acl>
  readonly reassignments: ReadonlyMap<TopicId, ReadonlyMap<PartitionIndex, Reassignment>>
  topicByName(name: string): TopicImage | undefined
  partition(topicId: TopicId, partition: PartitionIndex): PartitionImage | undefined
  reassignment(topicId: TopicId, partition: PartitionIndex): Reassignment | undefined
  /** Returns the partitions that have a replica on `broker`. Does not scan all topics. */
  partitionsOf(broker: BrokerId): Iterable<PartitionImage>
}

/** The changes made by one batch of records. A broker uses them to update only the affected state. */
export interface MetadataDelta {
  /** The new or changed partitions, with their old and new states. The old state of a new partition is undefined. */
  readonly partitions: readonly { readonly before: PartitionImage | undefined; readonly after: PartitionImage }[]
  readonly removedTopics: readonly TopicImage[]
  /** Brokers that were registered, fenced, unfenced, moved or removed. */
  readonly brokers: readonly BrokerId[]
  readonly configs: readonly { readonly type: number; readonly name: string }[]
  readonly clusterIdSet: boolean
  /** Members of the quorum that were added, changed or removed. */
  readonly quorumMembers: readonly BrokerId[]
  readonly aclsChanged: boolean
}
