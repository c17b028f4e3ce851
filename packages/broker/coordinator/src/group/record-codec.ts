import { detachedCopy, ZERO_TOPIC_ID } from '@gregor/base'
import { decodeVersioned, encodeVersioned, versionedPrefix } from '@gregor/protocol'
import { decodeGroupMetadataKey, encodeGroupMetadataKey } from '@gregor/protocol/messages/group-metadata-key'
import {
  decodeGroupMetadataValue,
  encodeGroupMetadataValue,
  type GroupMetadataValue
} from '@gregor/protocol/messages/group-metadata-value'
import { decodeOffsetCommitKey, encodeOffsetCommitKey } from '@gregor/protocol/messages/offset-commit-key'
import { decodeOffsetCommitValue, encodeOffsetCommitValue } from '@gregor/protocol/messages/offset-commit-value'
import type { RecordCodec } from '../runtime/core.ts'
import { decodeConsumerRecord, encodeConsumerRecord } from './consumer/record-codec.ts'
import type { CommittedOffset, GroupRecord } from './records.ts'
import { decodeShareRecord, encodeShareRecord } from './share/record-codec.ts'
import { decodeStreamsRecord, encodeStreamsRecord } from './streams/record-codec.ts'
import { isStreamsRecord } from './streams/records.ts'

/** The int16 record type that starts each key in __consumer_offsets. Before 0.9, Kafka used type 0 for offsets. */
const KeyType = { legacyOffset: 0, offset: 1, group: 2 } as const

/** The newest version that Kafka 2.1 and later can read. From version 4 on, offset values include a topic id. */
const GROUP_VALUE_VERSION = 3
const OFFSET_VALUE_VERSION = 3
const OFFSET_VALUE_VERSION_WITH_TOPIC_ID = 4
const OFFSET_VALUE_VERSION_WITH_EXPIRY = 1

/** Kafka's format of __consumer_offsets. Records of unknown types are ignored. */
export const groupRecordCodec: RecordCodec<GroupRecord> = {
  encode(record) {
    switch (record.type) {
      case 'offset': {
        const key = encodeVersioned(encodeOffsetCommitKey, record.key, { version: 0, prefix: KeyType.offset })
        return { key, value: record.value === null ? null : encodeOffset(record.value) }
      }
      case 'group': {
        const group = { group: record.group }
        const key = encodeVersioned(encodeGroupMetadataKey, group, { version: 0, prefix: KeyType.group })
        return { key, value: record.value === null ? null : encodeGroup(record.value) }
      }
      case 'share-member':
      case 'share-group':
      case 'share-target-epoch':
      case 'share-target':
      case 'share-current':
      case 'share-states':
        return encodeShareRecord(record)
      default:
        return isStreamsRecord(record) ? encodeStreamsRecord(record) : encodeConsumerRecord(record)
    }
  },

  decode(key, value) {
    const type = versionedPrefix(key)
    switch (type) {
      case KeyType.legacyOffset:
      case KeyType.offset: {
        const offsetKey = decodeVersioned(decodeOffsetCommitKey, key, { version: 0 })
        return { type: 'offset', key: offsetKey, value: value === null ? null : decodeOffset(value) }
      }
      case KeyType.group: {
        const { group } = decodeVersioned(decodeGroupMetadataKey, key, { version: 0 })
        return { type: 'group', group, value: value === null ? null : decodeGroup(value) }
      }
      default:
        return (
          decodeConsumerRecord(type, key, value) ??
          decodeShareRecord(type, key, value) ??
          decodeStreamsRecord(type, key, value)
        )
    }
  }
}

function encodeOffset(value: CommittedOffset): Buffer {
  const { commitTimestampMs: commitTimestamp, expireTimestampMs: expireTimestamp } = value
  return encodeVersioned(
    encodeOffsetCommitValue,
    { ...value, commitTimestamp, expireTimestamp },
    { version: offsetVersion(value) }
  )
}

/** Only version 1 has the expiry time, and only version 4 has the topic id. If both are set, version 1 is used. */
function offsetVersion({ expireTimestampMs, topicId }: CommittedOffset): number {
  if (expireTimestampMs !== -1) return OFFSET_VALUE_VERSION_WITH_EXPIRY
  return topicId === ZERO_TOPIC_ID ? OFFSET_VALUE_VERSION : OFFSET_VALUE_VERSION_WITH_TOPIC_ID
}

function decodeOffset(value: Buffer): CommittedOffset {
  const decoded = decodeVersioned(decodeOffsetCommitValue, value)
  const { offset, leaderEpoch, metadata, commitTimestamp, expireTimestamp, topicId } = decoded
  return {
    offset,
    leaderEpoch,
    metadata,
    commitTimestampMs: commitTimestamp,
    expireTimestampMs: expireTimestamp,
    topicId
  }
}

function encodeGroup(value: GroupMetadataValue): Buffer {
  return encodeVersioned(encodeGroupMetadataValue, value, { version: GROUP_VALUE_VERSION })
}

function decodeGroup(value: Buffer): GroupMetadataValue {
  const decoded = decodeVersioned(decodeGroupMetadataValue, value)
  const members = decoded.members.map((member) => ({
    ...member,
    subscription: detachedCopy(member.subscription),
    assignment: detachedCopy(member.assignment)
  }))
  return { ...decoded, members }
}
