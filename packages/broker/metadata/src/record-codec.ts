import {
  BrokerEpoch,
  BrokerId,
  invariant,
  LeaderEpoch,
  PartitionEpoch,
  PartitionIndex,
  TopicId,
  unreachable
} from '@gregor/base'
import {
  MetadataBatch,
  type BrokerFencingRecord as WireFencing,
  type ConfigRecord as WireConfig,
  type MetadataRecord as WireRecord,
  type MetadataRecordInput,
  type ChangedPartition as WireChange,
  type ChangedPartitionInput,
  type PartitionRecord as WirePartition,
  type RegisterBrokerRecord as WireRegistration,
  type RegisterBrokerRecordInput
} from '@gregor/rpc'
import { kinds } from './kinds/table.ts'
import type {
  BrokerFencingRecord,
  ChangedFields,
  MetadataRecord,
  PartitionRecord,
  RegisterBrokerRecord
} from './records.ts'
import type { BrokerRegistration } from './types.ts'

/** Encodes records as the payload of a Raft entry or a snapshot. The records take effect atomically. */
export function encodeMetadataBatch(records: readonly MetadataRecord[]): Buffer {
  return MetadataBatch.encode({ records: records.map(toWire) })
}

/** Throws if the bytes are malformed, which means that the log is corrupt or was written by a newer version. */
export function decodeMetadataBatch(bytes: Uint8Array): MetadataRecord[] {
  return MetadataBatch.decode(bytes).records.map(fromWire)
}

function toWire(record: MetadataRecord): MetadataRecordInput {
  switch (record.type) {
    case 'cluster':
      return { cluster: record }
    case 'registerBroker':
      return { registerBroker: registrationToWire(record.registration) }
    case 'brokerFencing':
      return { brokerFencing: record }
    case 'unregisterBroker':
      return { unregisterBroker: record }
    case 'topic':
      return { topic: record }
    case 'removeTopic':
      return { removeTopic: record }
    case 'partition':
      return { partition: record }
    case 'partitionChanges':
      return { partitionChanges: { topicId: record.topicId, changes: record.changes.map(changeToWire) } }
    case 'config':
      return { config: record }
    case 'producerIds':
      return { producerIds: record }
    case 'quorumMember':
      return { quorumMember: record.member }
    case 'removeQuorumMember':
      return { removeQuorumMember: record }
    case 'reassignment':
      return { config: kinds.reassignments.record(record, record.reassignment) }
    case 'acl':
      return { config: kinds.acls.record(record.acl, true) }
    case 'removeAcl':
      return { config: kinds.acls.record(record.acl, undefined) }
    default:
      return unreachable(record)
  }
}

function configFromWire(record: WireConfig): MetadataRecord {
  if (record.resourceType === kinds.reassignments.type) {
    const [place, reassignment] = kinds.reassignments.read(record)
    return { type: 'reassignment', ...place, reassignment }
  }
  if (record.resourceType !== kinds.acls.type) return { type: 'config', ...record }
  const [acl, exists] = kinds.acls.read(record)
  return { type: exists ? 'acl' : 'removeAcl', acl }
}

function registrationToWire({ id, epoch, rack, ...rest }: BrokerRegistration): RegisterBrokerRecordInput {
  return { ...rest, brokerId: id, brokerEpoch: epoch, rack: rack ?? '' }
}

function fromWire(record: WireRecord): MetadataRecord {
  if (record.partition !== undefined) return partitionFromWire(record.partition)
  if (record.partitionChanges !== undefined) {
    const { topicId, changes } = record.partitionChanges
    return { type: 'partitionChanges', topicId: TopicId(topicId), changes: changes.map(changeFromWire) }
  }
  if (record.registerBroker !== undefined) return registrationFromWire(record.registerBroker)
  if (record.brokerFencing !== undefined) return fencingFromWire(record.brokerFencing)
  if (record.topic !== undefined) {
    return { type: 'topic', topicId: TopicId(record.topic.topicId), name: record.topic.name }
  }
  if (record.removeTopic !== undefined) return { type: 'removeTopic', topicId: TopicId(record.removeTopic.topicId) }
  if (record.config !== undefined) return configFromWire(record.config)
  if (record.producerIds !== undefined) return { type: 'producerIds', ...record.producerIds }
  if (record.cluster !== undefined) return { type: 'cluster', clusterId: record.cluster.clusterId }
  if (record.quorumMember !== undefined) {
    const { nodeId, ...member } = record.quorumMember
    return { type: 'quorumMember', member: { ...member, nodeId: BrokerId(nodeId) } }
  }
  if (record.removeQuorumMember !== undefined) {
    return { type: 'removeQuorumMember', nodeId: BrokerId(record.removeQuorumMember.nodeId) }
  }
  const { unregisterBroker } = record
  invariant(unregisterBroker !== undefined, 'a metadata record has a type that this version does not recognize')
  const { brokerId, brokerEpoch } = unregisterBroker
  return { type: 'unregisterBroker', brokerId: BrokerId(brokerId), brokerEpoch: BrokerEpoch(brokerEpoch) }
}

function partitionFromWire(record: WirePartition): PartitionRecord {
  return {
    type: 'partition',
    topicId: TopicId(record.topicId),
    partition: PartitionIndex(record.partition),
    replicas: brokersFromWire(record.replicas),
    isr: brokersFromWire(record.isr),
    elr: brokersFromWire(record.elr),
    lastKnownElr: brokersFromWire(record.lastKnownElr),
    leader: BrokerId(record.leader),
    leaderEpoch: LeaderEpoch(record.leaderEpoch),
    partitionEpoch: PartitionEpoch(record.partitionEpoch)
  }
}

function changeToWire(change: ChangedFields): ChangedPartitionInput {
  const { partition, partitionEpoch, replicas, isr, elr, lastKnownElr, leader, leaderEpoch } = change
  return {
    partition,
    partitionEpoch,
    replicas: replicas && { ids: replicas },
    isr: isr && { ids: isr },
    elr: elr && { ids: elr },
    lastKnownElr: lastKnownElr && { ids: lastKnownElr },
    leader,
    leaderEpoch
  }
}

function changeFromWire(change: WireChange): ChangedFields {
  const { replicas, isr, elr, lastKnownElr, leader, leaderEpoch } = change
  return {
    partition: PartitionIndex(change.partition),
    partitionEpoch: PartitionEpoch(change.partitionEpoch),
    replicas: replicas && brokersFromWire(replicas.ids),
    isr: isr && brokersFromWire(isr.ids),
    elr: elr && brokersFromWire(elr.ids),
    lastKnownElr: lastKnownElr && brokersFromWire(lastKnownElr.ids),
    leader: leader === undefined ? undefined : BrokerId(leader),
    leaderEpoch: leaderEpoch === undefined ? undefined : LeaderEpoch(leaderEpoch)
  }
}

const nobody: readonly BrokerId[] = []

/** Copies this long-lived array to save memory. An array built with `push` reserves space for 17 elements. */
function brokersFromWire(brokers: readonly number[]): readonly BrokerId[] {
  return brokers.length === 0 ? nobody : (brokers.slice() as BrokerId[])
}

function registrationFromWire({ brokerId, brokerEpoch, rack, ...rest }: WireRegistration): RegisterBrokerRecord {
  const ids = { id: BrokerId(brokerId), epoch: BrokerEpoch(brokerEpoch) }
  return { type: 'registerBroker', registration: { ...rest, ...ids, rack: rack === '' ? undefined : rack } }
}

function fencingFromWire({ brokerId, brokerEpoch, ...state }: WireFencing): BrokerFencingRecord {
  return { type: 'brokerFencing', brokerId: BrokerId(brokerId), brokerEpoch: BrokerEpoch(brokerEpoch), ...state }
}
