import {
  decodeShareGroupCurrentMemberAssignmentValue,
  encodeShareGroupCurrentMemberAssignmentValue
} from '@gregor/protocol/messages/share-group-current-member-assignment-value'
import {
  decodeShareGroupMemberMetadataValue,
  encodeShareGroupMemberMetadataValue
} from '@gregor/protocol/messages/share-group-member-metadata-value'
import {
  decodeShareGroupMetadataValue,
  encodeShareGroupMetadataValue
} from '@gregor/protocol/messages/share-group-metadata-value'
import {
  decodeShareGroupStatePartitionMetadataValue,
  encodeShareGroupStatePartitionMetadataValue
} from '@gregor/protocol/messages/share-group-state-partition-metadata-value'
import {
  decodeShareGroupTargetAssignmentMemberValue,
  encodeShareGroupTargetAssignmentMemberValue
} from '@gregor/protocol/messages/share-group-target-assignment-member-value'
import {
  decodeShareGroupTargetAssignmentMetadataValue,
  encodeShareGroupTargetAssignmentMetadataValue
} from '@gregor/protocol/messages/share-group-target-assignment-metadata-value'
import { type Assignment, assignmentLists, assignmentOf } from '../consumer/assignment.ts'
import { groupValue, target, targetEpoch } from '../consumer/record-formats.ts'
import { MemberState } from '../consumer/records.ts'
import { converted, message, type RecordFormats } from '../record-format.ts'
import type { NamedStatePartitions, ShareAssignment, ShareRecord } from './records.ts'

const current = converted(
  message(encodeShareGroupCurrentMemberAssignmentValue, decodeShareGroupCurrentMemberAssignmentValue),
  ({ assigned, ...epochs }: ShareAssignment) => ({
    ...epochs,
    state: MemberState.stable,
    assignedPartitions: assignmentLists(assigned)
  }),
  ({ memberEpoch, previousMemberEpoch, assignedPartitions }) => ({
    memberEpoch,
    previousMemberEpoch,
    assigned: assignmentOf(assignedPartitions)
  })
)

const states = converted(
  message(encodeShareGroupStatePartitionMetadataValue, decodeShareGroupStatePartitionMetadataValue),
  ({ initializing, initialized, deleting, topicNames }: NamedStatePartitions) => {
    const topic = (topicId: string) => ({ topicId, topicName: topicNames.get(topicId)! })
    const lists = (topics: Assignment) => Array.from(topics, ([id, partitions]) => ({ ...topic(id), partitions }))
    return {
      initializingTopics: lists(initializing),
      initializedTopics: lists(initialized),
      deletingTopics: Array.from(deleting, topic)
    }
  },
  ({ initializingTopics, initializedTopics, deletingTopics }) => {
    const topics = [...initializingTopics, ...initializedTopics, ...deletingTopics]
    return {
      initializing: assignmentOf(initializingTopics),
      initialized: assignmentOf(initializedTopics),
      deleting: new Set(deletingTopics.map(({ topicId }) => topicId)),
      topicNames: new Map(topics.map(({ topicId, topicName }) => [topicId, topicName]))
    }
  }
)

export const shareFormats: RecordFormats<ShareRecord> = {
  'share-member': {
    keyType: 10,
    key: ['group', 'member'],
    value: message(encodeShareGroupMemberMetadataValue, decodeShareGroupMemberMetadataValue)
  },
  'share-group': {
    keyType: 11,
    key: ['group'],
    value: groupValue(message(encodeShareGroupMetadataValue, decodeShareGroupMetadataValue))
  },
  'share-target-epoch': {
    keyType: 12,
    key: ['group'],
    value: targetEpoch(
      message(encodeShareGroupTargetAssignmentMetadataValue, decodeShareGroupTargetAssignmentMetadataValue)
    )
  },
  'share-target': {
    keyType: 13,
    key: ['group', 'member'],
    value: target(message(encodeShareGroupTargetAssignmentMemberValue, decodeShareGroupTargetAssignmentMemberValue))
  },
  'share-current': { keyType: 14, key: ['group', 'member'], value: current },
  'share-states': { keyType: 15, key: ['group'], value: states }
}
