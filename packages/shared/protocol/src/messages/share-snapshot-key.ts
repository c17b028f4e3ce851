// Generated from src/schema/messages/share-snapshot-key.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface ShareSnapshotKey {
  readonly groupId: string
  readonly topicId: string
  readonly partition: number
}

export type ShareSnapshotKeyInput = ShareSnapshotKey

export function decodeShareSnapshotKey(reader: Reader, version: number): ShareSnapshotKey {
  checkVersion('ShareSnapshotKey', version, 0, 0)
  const groupId = reader.string()
  const topicId = reader.uuid()
  const partition = reader.int32()
  return { groupId, topicId, partition }
}

export function encodeShareSnapshotKey(writer: Writer, message: ShareSnapshotKeyInput, version: number): void {
  checkVersion('ShareSnapshotKey', version, 0, 0)
  const groupId = message.groupId
  writer.string(groupId)
  const topicId = message.topicId
  writer.uuid(topicId)
  const partition = message.partition
  writer.int32(partition)
}

export const ShareSnapshotKeyVersions = { min: 0, max: 0 } as const
