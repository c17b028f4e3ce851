// Generated from src/schema/messages/share-group-target-assignment-metadata-key.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface ShareGroupTargetAssignmentMetadataKey {
  readonly groupId: string
}

export type ShareGroupTargetAssignmentMetadataKeyInput = ShareGroupTargetAssignmentMetadataKey

export function decodeShareGroupTargetAssignmentMetadataKey(reader: Reader, version: number): ShareGroupTargetAssignmentMetadataKey {
  checkVersion('ShareGroupTargetAssignmentMetadataKey', version, 0, 0)
  const groupId = reader.string()
  return { groupId }
}

export function encodeShareGroupTargetAssignmentMetadataKey(writer: Writer, message: ShareGroupTargetAssignmentMetadataKeyInput, version: number): void {
  checkVersion('ShareGroupTargetAssignmentMetadataKey', version, 0, 0)
  const groupId = message.groupId
  writer.string(groupId)
}

export const ShareGroupTargetAssignmentMetadataKeyVersions = { min: 0, max: 0 } as const
