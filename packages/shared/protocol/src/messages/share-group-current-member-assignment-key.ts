// Generated from src/schema/messages/share-group-current-member-assignment-key.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface ShareGroupCurrentMemberAssignmentKey {
  readonly groupId: string
  readonly memberId: string
}

export type ShareGroupCurrentMemberAssignmentKeyInput = ShareGroupCurrentMemberAssignmentKey

export function decodeShareGroupCurrentMemberAssignmentKey(reader: Reader, version: number): ShareGroupCurrentMemberAssignmentKey {
  checkVersion('ShareGroupCurrentMemberAssignmentKey', version, 0, 0)
  const groupId = reader.string()
  const memberId = reader.string()
  return { groupId, memberId }
}

export function encodeShareGroupCurrentMemberAssignmentKey(writer: Writer, message: ShareGroupCurrentMemberAssignmentKeyInput, version: number): void {
  checkVersion('ShareGroupCurrentMemberAssignmentKey', version, 0, 0)
  const groupId = message.groupId
  writer.string(groupId)
  const memberId = message.memberId
  writer.string(memberId)
}

export const ShareGroupCurrentMemberAssignmentKeyVersions = { min: 0, max: 0 } as const
