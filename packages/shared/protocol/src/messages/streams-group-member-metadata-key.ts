// Generated from src/schema/messages/streams-group-member-metadata-key.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface StreamsGroupMemberMetadataKey {
  readonly groupId: string
  readonly memberId: string
}

export type StreamsGroupMemberMetadataKeyInput = StreamsGroupMemberMetadataKey

export function decodeStreamsGroupMemberMetadataKey(reader: Reader, version: number): StreamsGroupMemberMetadataKey {
  checkVersion('StreamsGroupMemberMetadataKey', version, 0, 0)
  const groupId = reader.string()
  const memberId = reader.string()
  return { groupId, memberId }
}

export function encodeStreamsGroupMemberMetadataKey(writer: Writer, message: StreamsGroupMemberMetadataKeyInput, version: number): void {
  checkVersion('StreamsGroupMemberMetadataKey', version, 0, 0)
  const groupId = message.groupId
  writer.string(groupId)
  const memberId = message.memberId
  writer.string(memberId)
}

export const StreamsGroupMemberMetadataKeyVersions = { min: 0, max: 0 } as const
