// Generated from src/schema/messages/share-group-member-metadata-key.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface ShareGroupMemberMetadataKey {
  readonly groupId: string
  readonly memberId: string
}

export type ShareGroupMemberMetadataKeyInput = ShareGroupMemberMetadataKey

export function decodeShareGroupMemberMetadataKey(reader: Reader, version: number): ShareGroupMemberMetadataKey {
  checkVersion('ShareGroupMemberMetadataKey', version, 0, 0)
  const groupId = reader.string()
  const memberId = reader.string()
  return { groupId, memberId }
}

export function encodeShareGroupMemberMetadataKey(writer: Writer, message: ShareGroupMemberMetadataKeyInput, version: number): void {
  checkVersion('ShareGroupMemberMetadataKey', version, 0, 0)
  const groupId = message.groupId
  writer.string(groupId)
  const memberId = message.memberId
  writer.string(memberId)
}

export const ShareGroupMemberMetadataKeyVersions = { min: 0, max: 0 } as const
