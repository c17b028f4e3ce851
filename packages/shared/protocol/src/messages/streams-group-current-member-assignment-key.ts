// Generated from src/schema/messages/streams-group-current-member-assignment-key.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface StreamsGroupCurrentMemberAssignmentKey {
  readonly groupId: string
  readonly memberId: string
}

export type StreamsGroupCurrentMemberAssignmentKeyInput = StreamsGroupCurrentMemberAssignmentKey

export function decodeStreamsGroupCurrentMemberAssignmentKey(reader: Reader, version: number): StreamsGroupCurrentMemberAssignmentKey {
  checkVersion('StreamsGroupCurrentMemberAssignmentKey', version, 0, 0)
  const groupId = reader.string()
  const memberId = reader.string()
  return { groupId, memberId }
}

export function encodeStreamsGroupCurrentMemberAssignmentKey(writer: Writer, message: StreamsGroupCurrentMemberAssignmentKeyInput, version: number): void {
  checkVersion('StreamsGroupCurrentMemberAssignmentKey', version, 0, 0)
  const groupId = message.groupId
  writer.string(groupId)
  const memberId = message.memberId
  writer.string(memberId)
}

export const StreamsGroupCurrentMemberAssignmentKeyVersions = { min: 0, max: 0 } as const
