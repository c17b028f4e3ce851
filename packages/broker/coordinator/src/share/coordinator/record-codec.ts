import { PartitionIndex, TopicId } from '@gregor/base'
import { decodeVersioned, encodeVersioned, versionedPrefix } from '@gregor/protocol'
import { decodeShareSnapshotKey, encodeShareSnapshotKey } from '@gregor/protocol/messages/share-snapshot-key'
import {
  decodeShareSnapshotValue,
  encodeShareSnapshotValue,
  type ShareSnapshotValue
} from '@gregor/protocol/messages/share-snapshot-value'
import { decodeShareUpdateKey, encodeShareUpdateKey } from '@gregor/protocol/messages/share-update-key'
import {
  decodeShareUpdateValue,
  encodeShareUpdateValue,
  type ShareUpdateValue
} from '@gregor/protocol/messages/share-update-value'
import type { RecordCodec } from '../../runtime/core.ts'
import type { SharePartitionKey } from '../share-states.ts'

export type ShareStateRecord =
  | { readonly type: 'snapshot'; readonly key: SharePartitionKey; readonly value: ShareSnapshotValue }
  | { readonly type: 'update'; readonly key: SharePartitionKey; readonly value: ShareUpdateValue }
  | { readonly type: 'tombstone'; readonly key: SharePartitionKey }

/** The int16 record type at the start of a key. */
const KeyType = { snapshot: 0, update: 1 } as const

const VERSION = 0

/** Kafka's format of __share_group_state. */
export const shareStateCodec: RecordCodec<ShareStateRecord> = {
  encode(record) {
    if (record.type === 'update') {
      return {
        key: encodeVersioned(encodeShareUpdateKey, record.key, { version: VERSION, prefix: KeyType.update }),
        value: encodeVersioned(encodeShareUpdateValue, record.value, { version: VERSION })
      }
    }
    return {
      key: encodeVersioned(encodeShareSnapshotKey, record.key, { version: VERSION, prefix: KeyType.snapshot }),
      value:
        record.type === 'tombstone'
          ? null
          : encodeVersioned(encodeShareSnapshotValue, record.value, { version: VERSION })
    }
  },

  decode(keyBytes, value) {
    const type = versionedPrefix(keyBytes)
    if (type !== KeyType.snapshot && type !== KeyType.update) return undefined
    const decodeKey = type === KeyType.snapshot ? decodeShareSnapshotKey : decodeShareUpdateKey
    const { groupId, topicId, partition } = decodeVersioned(decodeKey, keyBytes, { version: VERSION })
    const key = { groupId, topicId: TopicId(topicId), partition: PartitionIndex(partition) }
    if (value === null) return { type: 'tombstone', key }
    return type === KeyType.snapshot
      ? { type: 'snapshot', key, value: decodeVersioned(decodeShareSnapshotValue, value) }
      : { type: 'update', key, value: decodeVersioned(decodeShareUpdateValue, value) }
  }
}
