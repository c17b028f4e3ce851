import { detachedCopy } from '@gregor/base'
import { ProtocolError } from '@gregor/protocol'
import {
  decodeConsumerGroupCurrentMemberAssignmentValue,
  encodeConsumerGroupCurrentMemberAssignmentValue
} from '@gregor/protocol/messages/consumer-group-current-member-assignment-value'
import {
  decodeConsumerGroupMemberMetadataValue,
  encodeConsumerGroupMemberMetadataValue
} from '@gregor/protocol/messages/consumer-group-member-metadata-value'
import {
  decodeConsumerGroupMetadataValue,
  encodeConsumerGroupMetadataValue
} from '@gregor/protocol/messages/consumer-group-metadata-value'
import {
  decodeConsumerGroupRegularExpressionValue,
  encodeConsumerGroupRegularExpressionValue
} from '@gregor/protocol/messages/consumer-group-regular-expression-value'
import {
  type ConsumerGroupTargetAssignmentMemberValue,
  decodeConsumerGroupTargetAssignmentMemberValue,
  encodeConsumerGroupTargetAssignmentMemberValue
} from '@gregor/protocol/messages/consumer-group-target-assignment-member-value'
import {
  decodeConsumerGroupTargetAssignmentMetadataValue,
  encodeConsumerGroupTargetAssignmentMetadataValue
} from '@gregor/protocol/messages/consumer-group-target-assignment-metadata-value'
import { converted, message, type RecordFormats, type ValueFormat } from '../record-format.ts'
import { type Assignment, assignmentLists, assignmentOf } from './assignment.ts'
import type { ConsumerGroupValue, ConsumerMember, ConsumerRecord, MemberAssignment } from './records.ts'

/** The byte position of the epoch, which follows the version field. */
const GROUP_EPOCH_POSITION = 2

/** Drops Kafka's 64-bit metadata hash if it does not fit in a number. The next heartbeat then rechecks the topics. */
export const groupValue = (
  stored: ValueFormat<{ epoch: number; metadataHash: number }>
): ValueFormat<ConsumerGroupValue> => ({
  encode: ({ epoch, metadataHash = 0 }) => stored.encode({ epoch, metadataHash }),
  decode(bytes) {
    try {
      return stored.decode(bytes)
    } catch (error) {
      if (!(error instanceof ProtocolError) || bytes.length < GROUP_EPOCH_POSITION + 4) throw error
      return { epoch: bytes.readInt32BE(GROUP_EPOCH_POSITION), metadataHash: undefined }
    }
  }
})

export const targetEpoch = (stored: ValueFormat<{ assignmentEpoch: number }>): ValueFormat<number> =>
  converted(
    stored,
    (assignmentEpoch) => ({ assignmentEpoch }),
    ({ assignmentEpoch }) => assignmentEpoch
  )

export const target = (stored: ValueFormat<ConsumerGroupTargetAssignmentMemberValue>): ValueFormat<Assignment> =>
  converted(
    stored,
    (assignment) => ({ topicPartitions: assignmentLists(assignment) }),
    ({ topicPartitions }) => assignmentOf(topicPartitions)
  )

/**
 * The tagged fields of a member that has no classic metadata. There is one field, with tag 0, size 1 and a null marker.
 * The field must be present, because Kafka treats a member without it as a classic member.
 */
const NO_CLASSIC_METADATA = Buffer.from([1, 0, 1, 0])

const storedMember = message(encodeConsumerGroupMemberMetadataValue, decodeConsumerGroupMemberMetadataValue)

const member: ValueFormat<ConsumerMember> = {
  encode(value) {
    const bytes = storedMember.encode(value)
    return value.classicMemberMetadata === null ? Buffer.concat([bytes.subarray(0, -1), NO_CLASSIC_METADATA]) : bytes
  },
  /** Copies the metadata, because a slice would keep the entire read buffer in memory. */
  decode(bytes) {
    const value = storedMember.decode(bytes)
    const classic = value.classicMemberMetadata
    if (classic === null) return value
    const supportedProtocols = classic.supportedProtocols.map(({ name, metadata }) => ({
      name,
      metadata: detachedCopy(metadata)
    }))
    return { ...value, classicMemberMetadata: { ...classic, supportedProtocols } }
  }
}

const current = converted(
  message(encodeConsumerGroupCurrentMemberAssignmentValue, decodeConsumerGroupCurrentMemberAssignmentValue),
  ({ assigned, pendingRevocation, ...rest }: MemberAssignment) => ({
    ...rest,
    assignedPartitions: assignmentLists(assigned),
    partitionsPendingRevocation: assignmentLists(pendingRevocation)
  }),
  ({ assignedPartitions, partitionsPendingRevocation, ...rest }) => ({
    ...rest,
    assigned: assignmentOf(assignedPartitions),
    pendingRevocation: assignmentOf(partitionsPendingRevocation)
  })
)

/** Key type 4 was replaced by the metadata hash. */
export const consumerFormats: RecordFormats<ConsumerRecord> = {
  'consumer-group': {
    keyType: 3,
    key: ['group'],
    value: groupValue(message(encodeConsumerGroupMetadataValue, decodeConsumerGroupMetadataValue))
  },
  'consumer-member': { keyType: 5, key: ['group', 'member'], value: member },
  'consumer-target-epoch': {
    keyType: 6,
    key: ['group'],
    value: targetEpoch(
      message(encodeConsumerGroupTargetAssignmentMetadataValue, decodeConsumerGroupTargetAssignmentMetadataValue)
    )
  },
  'consumer-target': {
    keyType: 7,
    key: ['group', 'member'],
    value: target(
      message(encodeConsumerGroupTargetAssignmentMemberValue, decodeConsumerGroupTargetAssignmentMemberValue)
    )
  },
  'consumer-current': { keyType: 8, key: ['group', 'member'], value: current },
  'consumer-regex': {
    keyType: 16,
    key: ['group', 'regex'],
    value: message(encodeConsumerGroupRegularExpressionValue, decodeConsumerGroupRegularExpressionValue)
  }
}
