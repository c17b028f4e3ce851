import { detachedCopy } from '@gregor/base'
import { decodeVersioned, encodeVersioned, ProtocolError, type Reader } from '@gregor/protocol'
import {
  decodeConsumerGroupCurrentMemberAssignmentKey,
  encodeConsumerGroupCurrentMemberAssignmentKey
} from '@gregor/protocol/messages/consumer-group-current-member-assignment-key'
import {
  decodeConsumerGroupCurrentMemberAssignmentValue,
  encodeConsumerGroupCurrentMemberAssignmentValue
} from '@gregor/protocol/messages/consumer-group-current-member-assignment-value'
import {
  decodeConsumerGroupMemberMetadataKey,
  encodeConsumerGroupMemberMetadataKey
} from '@gregor/protocol/messages/consumer-group-member-metadata-key'
import {
  decodeConsumerGroupMemberMetadataValue,
  encodeConsumerGroupMemberMetadataValue
} from '@gregor/protocol/messages/consumer-group-member-metadata-value'
import {
  decodeConsumerGroupMetadataKey,
  encodeConsumerGroupMetadataKey
} from '@gregor/protocol/messages/consumer-group-metadata-key'
import {
  decodeConsumerGroupMetadataValue,
  encodeConsumerGroupMetadataValue
} from '@gregor/protocol/messages/consumer-group-metadata-value'
import {
  decodeConsumerGroupRegularExpressionKey,
  encodeConsumerGroupRegularExpressionKey
} from '@gregor/protocol/messages/consumer-group-regular-expression-key'
import {
  decodeConsumerGroupRegularExpressionValue,
  encodeConsumerGroupRegularExpressionValue
} from '@gregor/protocol/messages/consumer-group-regular-expression-value'
import {
  decodeConsumerGroupTargetAssignmentMemberKey,
  encodeConsumerGroupTargetAssignmentMemberKey
} from '@gregor/protocol/messages/consumer-group-target-assignment-member-key'
import {
  decodeConsumerGroupTargetAssignmentMemberValue,
  encodeConsumerGroupTargetAssignmentMemberValue
} from '@gregor/protocol/messages/consumer-group-target-assignment-member-value'
import {
  decodeConsumerGroupTargetAssignmentMetadataKey,
  encodeConsumerGroupTargetAssignmentMetadataKey
} from '@gregor/protocol/messages/consumer-group-target-assignment-metadata-key'
import {
  decodeConsumerGroupTargetAssignmentMetadataValue,
  encodeConsumerGroupTargetAssignmentMetadataValue
} from '@gregor/protocol/messages/consumer-group-target-assignment-metadata-value'
import { assignmentLists, assignmentOf } from './assignment.ts'
import type { ConsumerGroupValue, ConsumerMember, ConsumerRecord, MemberAssignment } from './records.ts'

/** The int16 record type at the start of each consumer group key. Type 4 was replaced by the metadata hash. */
const ConsumerKeyType = { group: 3, member: 5, targetEpoch: 6, target: 7, current: 8, regex: 16 } as const

export const VALUE = { version: 0 } as const

export interface Encoded {
  readonly key: Buffer
  readonly value: Buffer | null
}

export const encodeConsumerRecord = (record: ConsumerRecord): Encoded => ({
  key: encodeKey(record),
  value: encodeValue(record)
})

function encodeKey(record: ConsumerRecord): Buffer {
  const key = { groupId: record.group, memberId: 'member' in record ? record.member : '' }
  switch (record.type) {
    case 'consumer-group':
      return encodeVersioned(encodeConsumerGroupMetadataKey, key, keyOf(ConsumerKeyType.group))
    case 'consumer-member':
      return encodeVersioned(encodeConsumerGroupMemberMetadataKey, key, keyOf(ConsumerKeyType.member))
    case 'consumer-target-epoch':
      return encodeVersioned(encodeConsumerGroupTargetAssignmentMetadataKey, key, keyOf(ConsumerKeyType.targetEpoch))
    case 'consumer-target':
      return encodeVersioned(encodeConsumerGroupTargetAssignmentMemberKey, key, keyOf(ConsumerKeyType.target))
    case 'consumer-current':
      return encodeVersioned(encodeConsumerGroupCurrentMemberAssignmentKey, key, keyOf(ConsumerKeyType.current))
    case 'consumer-regex': {
      const regexKey = { groupId: record.group, regularExpression: record.regex }
      return encodeVersioned(encodeConsumerGroupRegularExpressionKey, regexKey, keyOf(ConsumerKeyType.regex))
    }
  }
}

function encodeValue({ type, value }: ConsumerRecord): Buffer | null {
  if (value === null) return null
  switch (type) {
    case 'consumer-group':
      return encodeVersioned(encodeConsumerGroupMetadataValue, defined(value), VALUE)
    case 'consumer-member':
      return encodeMember(value)
    case 'consumer-target-epoch':
      return encodeVersioned(encodeConsumerGroupTargetAssignmentMetadataValue, { assignmentEpoch: value }, VALUE)
    case 'consumer-target': {
      const topicPartitions = assignmentLists(value)
      return encodeVersioned(encodeConsumerGroupTargetAssignmentMemberValue, { topicPartitions }, VALUE)
    }
    case 'consumer-current':
      return encodeCurrent(value)
    case 'consumer-regex':
      return encodeVersioned(encodeConsumerGroupRegularExpressionValue, value, VALUE)
  }
}

/** Returns undefined for other record types. Throws if the bytes are invalid. */
export function decodeConsumerRecord(type: number, key: Buffer, value: Buffer | null): ConsumerRecord | undefined {
  switch (type) {
    case ConsumerKeyType.group: {
      const { groupId: group } = decodeVersioned(decodeConsumerGroupMetadataKey, key, VALUE)
      return {
        type: 'consumer-group',
        group,
        value: value && decodeGroupValue(decodeConsumerGroupMetadataValue, value)
      }
    }
    case ConsumerKeyType.member: {
      const { groupId: group, memberId: member } = decodeVersioned(decodeConsumerGroupMemberMetadataKey, key, VALUE)
      return { type: 'consumer-member', group, member, value: value && decodeMember(value) }
    }
    case ConsumerKeyType.targetEpoch: {
      const { groupId: group } = decodeVersioned(decodeConsumerGroupTargetAssignmentMetadataKey, key, VALUE)
      const decoded = value && decodeVersioned(decodeConsumerGroupTargetAssignmentMetadataValue, value)
      return { type: 'consumer-target-epoch', group, value: decoded && decoded.assignmentEpoch }
    }
    case ConsumerKeyType.target: {
      const decodedKey = decodeVersioned(decodeConsumerGroupTargetAssignmentMemberKey, key, VALUE)
      const { groupId: group, memberId: member } = decodedKey
      const decoded = value && decodeVersioned(decodeConsumerGroupTargetAssignmentMemberValue, value)
      return { type: 'consumer-target', group, member, value: decoded && assignmentOf(decoded.topicPartitions) }
    }
    case ConsumerKeyType.current: {
      const decodedKey = decodeVersioned(decodeConsumerGroupCurrentMemberAssignmentKey, key, VALUE)
      const { groupId: group, memberId: member } = decodedKey
      return { type: 'consumer-current', group, member, value: value && decodeCurrent(value) }
    }
    case ConsumerKeyType.regex: {
      const decodedKey = decodeVersioned(decodeConsumerGroupRegularExpressionKey, key, VALUE)
      const { groupId: group, regularExpression: regex } = decodedKey
      const resolved = value && decodeVersioned(decodeConsumerGroupRegularExpressionValue, value)
      return { type: 'consumer-regex', group, regex, value: resolved }
    }
    default:
      return undefined
  }
}

export const keyOf = (prefix: number): { readonly version: number; readonly prefix: number } => ({ version: 0, prefix })

const defined = ({ epoch, metadataHash }: ConsumerGroupValue) =>
  metadataHash === undefined ? { epoch } : { epoch, metadataHash }

/** The byte position of the epoch, which follows the version field. */
const GROUP_EPOCH_POSITION = 2

/** Drops Kafka's 64-bit metadata hash if it does not fit in a number. The next heartbeat then rechecks the topics. */
export function decodeGroupValue(
  decode: (reader: Reader, version: number) => ConsumerGroupValue,
  value: Buffer
): ConsumerGroupValue {
  try {
    return decodeVersioned(decode, value)
  } catch (error) {
    if (!(error instanceof ProtocolError) || value.length < GROUP_EPOCH_POSITION + 4) throw error
    return { epoch: value.readInt32BE(GROUP_EPOCH_POSITION), metadataHash: undefined }
  }
}

/**
 * The tagged fields of a member that has no classic metadata. There is one field, with tag 0, size 1 and a null marker.
 * The field must be present, because Kafka treats a member without it as a classic member.
 */
const NO_CLASSIC_METADATA = Buffer.from([1, 0, 1, 0])

function encodeMember(member: ConsumerMember): Buffer {
  const bytes = encodeVersioned(encodeConsumerGroupMemberMetadataValue, member, VALUE)
  return member.classicMemberMetadata === null ? Buffer.concat([bytes.subarray(0, -1), NO_CLASSIC_METADATA]) : bytes
}

/** Copies the metadata, because a slice would keep the entire read buffer in memory. */
function decodeMember(value: Buffer): ConsumerMember {
  const member = decodeVersioned(decodeConsumerGroupMemberMetadataValue, value)
  const classic = member.classicMemberMetadata
  if (classic === null) return member
  const supportedProtocols = classic.supportedProtocols.map(({ name, metadata }) => ({
    name,
    metadata: detachedCopy(metadata)
  }))
  return { ...member, classicMemberMetadata: { ...classic, supportedProtocols } }
}

function encodeCurrent({ assigned, pendingRevocation, ...rest }: MemberAssignment): Buffer {
  const value = {
    ...rest,
    assignedPartitions: assignmentLists(assigned),
    partitionsPendingRevocation: assignmentLists(pendingRevocation)
  }
  return encodeVersioned(encodeConsumerGroupCurrentMemberAssignmentValue, value, VALUE)
}

function decodeCurrent(value: Buffer): MemberAssignment {
  const decoded = decodeVersioned(decodeConsumerGroupCurrentMemberAssignmentValue, value)
  const { memberEpoch, previousMemberEpoch, state } = decoded
  return {
    memberEpoch,
    previousMemberEpoch,
    state,
    assigned: assignmentOf(decoded.assignedPartitions),
    pendingRevocation: assignmentOf(decoded.partitionsPendingRevocation)
  }
}
