import { decodeVersioned, encodeVersioned } from '@gregor/protocol'
import {
  decodeShareGroupCurrentMemberAssignmentKey,
  encodeShareGroupCurrentMemberAssignmentKey
} from '@gregor/protocol/messages/share-group-current-member-assignment-key'
import {
  decodeShareGroupCurrentMemberAssignmentValue,
  encodeShareGroupCurrentMemberAssignmentValue
} from '@gregor/protocol/messages/share-group-current-member-assignment-value'
import {
  decodeShareGroupMemberMetadataKey,
  encodeShareGroupMemberMetadataKey
} from '@gregor/protocol/messages/share-group-member-metadata-key'
import {
  decodeShareGroupMemberMetadataValue,
  encodeShareGroupMemberMetadataValue
} from '@gregor/protocol/messages/share-group-member-metadata-value'
import {
  decodeShareGroupMetadataKey,
  encodeShareGroupMetadataKey
} from '@gregor/protocol/messages/share-group-metadata-key'
import {
  decodeShareGroupMetadataValue,
  encodeShareGroupMetadataValue
} from '@gregor/protocol/messages/share-group-metadata-value'
import {
  decodeShareGroupStatePartitionMetadataKey,
  encodeShareGroupStatePartitionMetadataKey
} from '@gregor/protocol/messages/share-group-state-partition-metadata-key'
import {
  decodeShareGroupStatePartitionMetadataValue,
  encodeShareGroupStatePartitionMetadataValue
} from '@gregor/protocol/messages/share-group-state-partition-metadata-value'
import {
  decodeShareGroupTargetAssignmentMemberKey,
  encodeShareGroupTargetAssignmentMemberKey
} from '@gregor/protocol/messages/share-group-target-assignment-member-key'
import {
  decodeShareGroupTargetAssignmentMemberValue,
  encodeShareGroupTargetAssignmentMemberValue
} from '@gregor/protocol/messages/share-group-target-assignment-member-value'
import {
  decodeShareGroupTargetAssignmentMetadataKey,
  encodeShareGroupTargetAssignmentMetadataKey
} from '@gregor/protocol/messages/share-group-target-assignment-metadata-key'
import {
  decodeShareGroupTargetAssignmentMetadataValue,
  encodeShareGroupTargetAssignmentMetadataValue
} from '@gregor/protocol/messages/share-group-target-assignment-metadata-value'
import { type Assignment, assignmentLists, assignmentOf } from '../consumer/assignment.ts'
import { decodeGroupValue, type Encoded, keyOf, VALUE } from '../consumer/record-codec.ts'
import { MemberState } from '../consumer/records.ts'
import type { NamedStatePartitions, ShareAssignment, ShareRecord } from './records.ts'

/** The int16 record type at the start of each share group key. */
const ShareKeyType = { member: 10, group: 11, targetEpoch: 12, target: 13, current: 14, states: 15 } as const

export const encodeShareRecord = (record: ShareRecord): Encoded => ({
  key: encodeKey(record),
  value: encodeValue(record)
})

function encodeKey(record: ShareRecord): Buffer {
  const key = { groupId: record.group, memberId: 'member' in record ? record.member : '' }
  switch (record.type) {
    case 'share-member':
      return encodeVersioned(encodeShareGroupMemberMetadataKey, key, keyOf(ShareKeyType.member))
    case 'share-group':
      return encodeVersioned(encodeShareGroupMetadataKey, key, keyOf(ShareKeyType.group))
    case 'share-target-epoch':
      return encodeVersioned(encodeShareGroupTargetAssignmentMetadataKey, key, keyOf(ShareKeyType.targetEpoch))
    case 'share-target':
      return encodeVersioned(encodeShareGroupTargetAssignmentMemberKey, key, keyOf(ShareKeyType.target))
    case 'share-current':
      return encodeVersioned(encodeShareGroupCurrentMemberAssignmentKey, key, keyOf(ShareKeyType.current))
    case 'share-states':
      return encodeVersioned(encodeShareGroupStatePartitionMetadataKey, key, keyOf(ShareKeyType.states))
  }
}

function encodeValue({ type, value }: ShareRecord): Buffer | null {
  if (value === null) return null
  switch (type) {
    case 'share-member':
      return encodeVersioned(encodeShareGroupMemberMetadataValue, value, VALUE)
    case 'share-group':
      return encodeVersioned(encodeShareGroupMetadataValue, { ...value, metadataHash: value.metadataHash ?? 0 }, VALUE)
    case 'share-target-epoch':
      return encodeVersioned(encodeShareGroupTargetAssignmentMetadataValue, { assignmentEpoch: value }, VALUE)
    case 'share-target':
      return encodeVersioned(
        encodeShareGroupTargetAssignmentMemberValue,
        { topicPartitions: assignmentLists(value) },
        VALUE
      )
    case 'share-current':
      return encodeCurrent(value)
    case 'share-states':
      return encodeStates(value)
  }
}

/** Returns undefined for other record types. Throws if the bytes are invalid. */
export function decodeShareRecord(type: number, key: Buffer, value: Buffer | null): ShareRecord | undefined {
  switch (type) {
    case ShareKeyType.member: {
      const { groupId: group, memberId: member } = decodeVersioned(decodeShareGroupMemberMetadataKey, key, VALUE)
      const decoded = value && decodeVersioned(decodeShareGroupMemberMetadataValue, value)
      return { type: 'share-member', group, member, value: decoded }
    }
    case ShareKeyType.group: {
      const { groupId: group } = decodeVersioned(decodeShareGroupMetadataKey, key, VALUE)
      return { type: 'share-group', group, value: value && decodeGroupValue(decodeShareGroupMetadataValue, value) }
    }
    case ShareKeyType.targetEpoch: {
      const { groupId: group } = decodeVersioned(decodeShareGroupTargetAssignmentMetadataKey, key, VALUE)
      const decoded = value && decodeVersioned(decodeShareGroupTargetAssignmentMetadataValue, value)
      return { type: 'share-target-epoch', group, value: decoded && decoded.assignmentEpoch }
    }
    case ShareKeyType.target: {
      const { groupId, memberId: member } = decodeVersioned(decodeShareGroupTargetAssignmentMemberKey, key, VALUE)
      const decoded = value && decodeVersioned(decodeShareGroupTargetAssignmentMemberValue, value)
      return { type: 'share-target', group: groupId, member, value: decoded && assignmentOf(decoded.topicPartitions) }
    }
    case ShareKeyType.current: {
      const { groupId, memberId: member } = decodeVersioned(decodeShareGroupCurrentMemberAssignmentKey, key, VALUE)
      return { type: 'share-current', group: groupId, member, value: value && decodeCurrent(value) }
    }
    case ShareKeyType.states: {
      const { groupId: group } = decodeVersioned(decodeShareGroupStatePartitionMetadataKey, key, VALUE)
      return { type: 'share-states', group, value: value && decodeStates(value) }
    }
    default:
      return undefined
  }
}

function encodeCurrent({ assigned, ...epochs }: ShareAssignment): Buffer {
  const value = { ...epochs, state: MemberState.stable, assignedPartitions: assignmentLists(assigned) }
  return encodeVersioned(encodeShareGroupCurrentMemberAssignmentValue, value, VALUE)
}

function decodeCurrent(value: Buffer): ShareAssignment {
  const decoded = decodeVersioned(decodeShareGroupCurrentMemberAssignmentValue, value)
  const { memberEpoch, previousMemberEpoch, assignedPartitions } = decoded
  return { memberEpoch, previousMemberEpoch, assigned: assignmentOf(assignedPartitions) }
}

function encodeStates({ initializing, initialized, deleting, topicNames }: NamedStatePartitions): Buffer {
  const topic = (topicId: string) => ({ topicId, topicName: topicNames.get(topicId)! })
  const lists = (topics: Assignment) => Array.from(topics, ([id, partitions]) => ({ ...topic(id), partitions }))
  const value = {
    initializingTopics: lists(initializing),
    initializedTopics: lists(initialized),
    deletingTopics: Array.from(deleting, topic)
  }
  return encodeVersioned(encodeShareGroupStatePartitionMetadataValue, value, VALUE)
}

function decodeStates(value: Buffer): NamedStatePartitions {
  const decoded = decodeVersioned(decodeShareGroupStatePartitionMetadataValue, value)
  const { initializingTopics, initializedTopics, deletingTopics } = decoded
  const topics = [...initializingTopics, ...initializedTopics, ...deletingTopics]
  return {
    initializing: assignmentOf(initializingTopics),
    initialized: assignmentOf(initializedTopics),
    deleting: new Set(deletingTopics.map(({ topicId }) => topicId)),
    topicNames: new Map(topics.map(({ topicId, topicName }) => [topicId, topicName]))
  }
}
