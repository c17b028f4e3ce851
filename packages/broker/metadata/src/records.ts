import type { BrokerEpoch, BrokerId, TopicId } from '@gregor/base'
import type { Acl } from './acls/acl.ts'
import type { ConfigRecord } from './config-record.ts'
import { type AnyKind, kindAt, kinds } from './kinds/table.ts'
import type { ReassignmentRecord } from './reassignment.ts'
import type { BrokerRegistration, PartitionImage, QuorumMember } from './types.ts'

/** One change to the cluster's metadata. This is the MetadataRecord of `proto/metadata.proto`, with branded ids. */
export type MetadataRecord =
  | ClusterRecord
  | RegisterBrokerRecord
  | BrokerFencingRecord
  | UnregisterBrokerRecord
  | TopicRecord
  | RemoveTopicRecord
  | PartitionRecord
  | PartitionChangesRecord
  | ConfigRecord
  | ProducerIdsRecord
  | QuorumMemberRecord
  | RemoveQuorumMemberRecord
  | ReassignmentRecord
  | AclRecord
  | RemoveAclRecord

/** Returns the row of `kinds` whose value a record sets or removes, if there is one. */
export function kindOf(record: MetadataRecord): AnyKind | undefined {
  if (record.type === 'config') return kindAt(record.resourceType, record.resourceName, record.key)
  if (record.type === 'acl' || record.type === 'removeAcl') return kinds.acls
  return record.type === 'reassignment' ? kinds.reassignments : undefined
}

/** The cluster id, written once when the cluster is created. */
export interface ClusterRecord {
  readonly type: 'cluster'
  readonly clusterId: string
}

/** Registers a new incarnation of a broker, replacing the earlier registration. */
export interface RegisterBrokerRecord {
  readonly type: 'registerBroker'
  readonly registration: BrokerRegistration
}

/** Fences or unfences one incarnation, or marks it as shutting down. The record is ignored if the epoch differs. */
export interface BrokerFencingRecord {
  readonly type: 'brokerFencing'
  readonly brokerId: BrokerId
  readonly brokerEpoch: BrokerEpoch
  readonly fenced: boolean
  readonly inControlledShutdown: boolean
}

export interface UnregisterBrokerRecord {
  readonly type: 'unregisterBroker'
  readonly brokerId: BrokerId
  readonly brokerEpoch: BrokerEpoch
}

export interface TopicRecord {
  readonly type: 'topic'
  readonly topicId: TopicId
  readonly name: string
}

/** Removes a topic with its partitions and configs. */
export interface RemoveTopicRecord {
  readonly type: 'removeTopic'
  readonly topicId: TopicId
}

/** The complete state of a new or changed partition. The partitions of a topic are created in order. */
export interface PartitionRecord extends Omit<PartitionImage, 'topic'> {
  readonly type: 'partition'
}

/** A compact encoding of several consecutive records that change existing partitions of one topic. */
export interface PartitionChangesRecord {
  readonly type: 'partitionChanges'
  readonly topicId: TopicId
  readonly changes: readonly ChangedFields[]
}

type ChangeableField = Exclude<keyof PartitionRecord, 'type' | 'topicId' | 'partition' | 'partitionEpoch'>

/** One change to a partition. A field is undefined if it is unchanged. */
export type ChangedFields = Pick<PartitionRecord, 'partition' | 'partitionEpoch'> & {
  readonly [Field in ChangeableField]: PartitionRecord[Field] | undefined
}

/** Marks all producer ids below the given id as allocated. */
export interface ProducerIdsRecord {
  readonly type: 'producerIds'
  readonly nextProducerId: number
}

/** Registers a node and its metadata log directory (KIP-853). This record replaces any earlier one for the node. */
export interface QuorumMemberRecord {
  readonly type: 'quorumMember'
  readonly member: QuorumMember
}

export interface RemoveQuorumMemberRecord {
  readonly type: 'removeQuorumMember'
  readonly nodeId: BrokerId
}

/** Adds an ACL. Has no effect if the ACL already exists. */
export interface AclRecord {
  readonly type: 'acl'
  readonly acl: Acl
}

export interface RemoveAclRecord {
  readonly type: 'removeAcl'
  readonly acl: Acl
}
