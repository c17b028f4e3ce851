import type { BrokerEpoch, BrokerId, LeaderEpoch, PartitionEpoch, PartitionIndex, TopicId } from '@gregor/base'
import type { ConfigurationsImage } from '@gregor/config'
import type { Acl } from './acls/acl.ts'
import type { Reassignment } from './reassignment.ts'

/** The address of a broker for clients of one listener. */
export interface Endpoint {
  readonly name: string
  readonly host: string
  readonly port: number
  readonly securityProtocol: string
}

/** A registered broker. */
export interface BrokerRegistration {
  readonly id: BrokerId
  readonly incarnationId: string
  readonly epoch: BrokerEpoch
  readonly endpoints: readonly Endpoint[]
  readonly rpcHost: string
  readonly rpcPort: number
  /** `broker.rack`; undefined = none. */
  readonly rack: string | undefined
  /** The id of its data folder: a different one than before means that the old data are lost. '' or undefined = unknown. */
  readonly storageId?: string
  /** The features that it supports (`supportedFeatures`); '' or undefined = those of the first release. */
  readonly features?: string
  /** A fenced broker leads no partition and is in no ISR. */
  readonly fenced: boolean
  readonly inControlledShutdown: boolean
}

/**
 * A node with a copy of the metadata log. As in Kafka (KIP-853), a voter is identified by node and folder: the same node with
 * another folder has forgotten its promises. Raft's membership determines who currently votes.
 */
export interface QuorumMember {
  readonly nodeId: BrokerId
  /** `directory.id` of the folder of its metadata log; '' = unknown. */
  readonly directoryId: string
  /** Address of its gRPC server. */
  readonly host: string
  readonly port: number
  /** It votes, or will when it has caught up. */
  readonly voter: boolean
}

/** The state of one partition, decided by the controller. */
export interface PartitionImage {
  readonly topicId: TopicId
  readonly topic: string
  readonly partition: PartitionIndex
  /** In order of preference. */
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
  /** By partition index, without gaps. */
  readonly partitions: readonly PartitionImage[]
}

/** The cluster's metadata at one index of the metadata log: a read-only view of an image that changes. */
export interface MetadataImage extends ConfigurationsImage {
  /** Index of the last applied entry; 0 = none. */
  readonly appliedIndex: number
  /** Undefined until the cluster is created. */
  readonly clusterId: string | undefined
  readonly brokers: ReadonlyMap<BrokerId, BrokerRegistration>
  readonly topics: ReadonlyMap<TopicId, TopicImage>
  readonly nextProducerId: number
  /** Voters and learners; empty until the first active controller has recorded them. */
  readonly quorumMembers: ReadonlyMap<BrokerId, QuorumMember>
  /** By their texts. */
  readonly acls: ReadonlyMap<string, Acl>
  /** The partitions that move to other brokers. */
  readonly reassignments: ReadonlyMap<TopicId, ReadonlyMap<PartitionIndex, Reassignment>>
  topicByName(name: string): TopicImage | undefined
  partition(topicId: TopicId, partition: PartitionIndex): PartitionImage | undefined
  /** Where the partition moves from and to; undefined when it does not move. */
  reassignment(topicId: TopicId, partition: PartitionIndex): Reassignment | undefined
  /** The partitions with a replica on `broker`, without scanning all topics. */
  partitionsOf(broker: BrokerId): Iterable<PartitionImage>
}

/** The changes of one batch of records, so that a broker updates only those. */
export interface MetadataDelta {
  /** New or changed partitions, with the states before (undefined when new) and after. */
  readonly partitions: readonly { readonly before: PartitionImage | undefined; readonly after: PartitionImage }[]
  readonly removedTopics: readonly TopicImage[]
  /** Brokers that were registered, fenced, unfenced, moved or removed. */
  readonly brokers: readonly BrokerId[]
  readonly configs: readonly { readonly type: number; readonly name: string }[]
  readonly clusterIdSet: boolean
  /** Members of the quorum that were added, changed or removed. */
  readonly quorumMembers: readonly BrokerId[]
  /** Whether ACLs were added or removed. */
  readonly aclsChanged: boolean
}
