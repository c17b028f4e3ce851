import { detachedCopy, ZERO_TOPIC_ID } from '@gregor/base'
import { decodeVersioned, encodeVersioned, Reader, Writer } from '@gregor/protocol'
import {
  decodeGroupMetadataValue,
  encodeGroupMetadataValue,
  type GroupMetadataValue
} from '@gregor/protocol/messages/group-metadata-value'
import { decodeOffsetCommitKey, encodeOffsetCommitKey } from '@gregor/protocol/messages/offset-commit-key'
import { decodeOffsetCommitValue, encodeOffsetCommitValue } from '@gregor/protocol/messages/offset-commit-value'
import type { RecordCodec } from '../runtime/core.ts'
import { consumerFormats } from './consumer/record-formats.ts'
import { converted, message, type RecordFormat, type RecordFormats } from './record-format.ts'
import type { CommittedOffset, GroupLevelRecord, GroupRecord } from './records.ts'
import { shareFormats } from './share/record-formats.ts'
import { streamsFormats } from './streams/record-formats.ts'

/** The key type of an offset. Before 0.9, Kafka used type 0. */
const OFFSET_KEY_TYPE = 1
const LEGACY_OFFSET_KEY_TYPE = 0

/** The newest version that Kafka 2.1 and later can read. From version 4 on, offset values include a topic id. */
const GROUP_VALUE_VERSION = 3
const OFFSET_VALUE_VERSION = 3
const OFFSET_VALUE_VERSION_WITH_TOPIC_ID = 4
const OFFSET_VALUE_VERSION_WITH_EXPIRY = 1

const classicGroup = converted(
  message(encodeGroupMetadataValue, decodeGroupMetadataValue, GROUP_VALUE_VERSION),
  (value: GroupMetadataValue) => value,
  (decoded) => ({
    ...decoded,
    members: decoded.members.map((member) => ({
      ...member,
      subscription: detachedCopy(member.subscription),
      assignment: detachedCopy(member.assignment)
    }))
  })
)

const formats: RecordFormats<GroupLevelRecord> = {
  group: { keyType: 2, key: ['group'], value: classicGroup },
  ...consumerFormats,
  ...shareFormats,
  ...streamsFormats
}

const byKeyType = new Map(Object.entries(formats).map(([type, format]) => [format.keyType, { type, format }]))

/** Kafka's format of __consumer_offsets. Records of unknown types are ignored. */
export const groupRecordCodec: RecordCodec<GroupRecord> = {
  encode(record) {
    if (record.type === 'offset') {
      const key = encodeVersioned(encodeOffsetCommitKey, record.key, { version: 0, prefix: OFFSET_KEY_TYPE })
      return { key, value: record.value && encodeOffset(record.value) }
    }
    const format: RecordFormat<string, unknown> = formats[record.type]
    const key = new Writer(128)
    key.int16(format.keyType)
    for (const field of format.key) key.string(record[field as 'group'])
    return { key: key.toBuffer(), value: record.value === null ? null : format.value.encode(record.value) }
  },

  decode(key, value) {
    const reader = new Reader(key)
    const keyType = reader.int16()
    if (keyType === OFFSET_KEY_TYPE || keyType === LEGACY_OFFSET_KEY_TYPE) {
      return { type: 'offset', key: decodeOffsetCommitKey(reader, 0), value: value && decodeOffset(value) }
    }
    const known = byKeyType.get(keyType)
    if (known === undefined) return undefined
    const { type, format } = known
    const fields = Object.fromEntries(format.key.map((field) => [field, reader.string()]))
    return { type, ...fields, value: value && format.value.decode(value) } as GroupLevelRecord
  }
}

function encodeOffset(value: CommittedOffset): Buffer {
  const { commitTimestampMs: commitTimestamp, expireTimestampMs: expireTimestamp, mark } = value
  const marked = mark && { sourceOffset: mark.offset, sourceMetadata: mark.metadata, isOwn: mark.isOwn }
  return encodeVersioned(
    encodeOffsetCommitValue,
    { ...value, commitTimestamp, expireTimestamp, ...marked },
    { version: offsetVersion(value) }
  )
}

/** Only version 1 has the expiry time, and only version 4 has the topic id. If both are set, version 1 is used. */
function offsetVersion({ expireTimestampMs, topicId, mark }: CommittedOffset): number {
  if (mark !== undefined) return OFFSET_VALUE_VERSION_WITH_TOPIC_ID
  if (expireTimestampMs !== -1) return OFFSET_VALUE_VERSION_WITH_EXPIRY
  return topicId === ZERO_TOPIC_ID ? OFFSET_VALUE_VERSION : OFFSET_VALUE_VERSION_WITH_TOPIC_ID
}

function decodeOffset(value: Buffer): CommittedOffset {
  const decoded = decodeVersioned(decodeOffsetCommitValue, value)
  const { offset, leaderEpoch, metadata, commitTimestamp, expireTimestamp, topicId } = decoded
  const { sourceOffset, sourceMetadata, isOwn } = decoded
  return {
    offset,
    leaderEpoch,
    metadata,
    commitTimestampMs: commitTimestamp,
    expireTimestampMs: expireTimestamp,
    topicId,
    ...(sourceMetadata !== null && { mark: { isOwn, offset: sourceOffset, metadata: sourceMetadata } })
  }
}
