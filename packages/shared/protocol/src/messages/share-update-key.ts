// Generated from src/schema/messages/share-update-key.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface ShareUpdateKey {
  readonly groupId: string
  readonly topicId: string
  readonly partition: number
}

export type ShareUpdateKeyInput = ShareUpdateKey

export function decodeShareUpdateKey(reader: Reader, version: number): ShareUpdateKey {
  checkVersion('ShareUpdateKey', version, 0, 0)
  const groupId = reader.string()
  const topicId = reader.uuid()
  const partition = reader.int32()
  return { groupId, topicId, partition }
}

export function encodeShareUpdateKey(writer: Writer, message: ShareUpdateKeyInput, version: number): void {
  checkVersion('ShareUpdateKey', version, 0, 0)
  const groupId = message.groupId
  writer.string(groupId)
  const topicId = message.topicId
  writer.uuid(topicId)
  const partition = message.partition
  writer.int32(partition)
}

export const ShareUpdateKeyVersions = { min: 0, max: 0 } as const
