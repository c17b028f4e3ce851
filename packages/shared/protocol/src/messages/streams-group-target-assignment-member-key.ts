// Generated from src/schema/messages/streams-group-target-assignment-member-key.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface StreamsGroupTargetAssignmentMemberKey {
  readonly groupId: string
  readonly memberId: string
}

export type StreamsGroupTargetAssignmentMemberKeyInput = StreamsGroupTargetAssignmentMemberKey

export function decodeStreamsGroupTargetAssignmentMemberKey(reader: Reader, version: number): StreamsGroupTargetAssignmentMemberKey {
  checkVersion('StreamsGroupTargetAssignmentMemberKey', version, 0, 0)
  const groupId = reader.string()
  const memberId = reader.string()
  return { groupId, memberId }
}

export function encodeStreamsGroupTargetAssignmentMemberKey(writer: Writer, message: StreamsGroupTargetAssignmentMemberKeyInput, version: number): void {
  checkVersion('StreamsGroupTargetAssignmentMemberKey', version, 0, 0)
  const groupId = message.groupId
  writer.string(groupId)
  const memberId = message.memberId
  writer.string(memberId)
}

export const StreamsGroupTargetAssignmentMemberKeyVersions = { min: 0, max: 0 } as const
