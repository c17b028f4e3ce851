// Generated from src/schema/messages/streams-group-target-assignment-metadata-key.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface StreamsGroupTargetAssignmentMetadataKey {
  readonly groupId: string
}

export type StreamsGroupTargetAssignmentMetadataKeyInput = StreamsGroupTargetAssignmentMetadataKey

export function decodeStreamsGroupTargetAssignmentMetadataKey(reader: Reader, version: number): StreamsGroupTargetAssignmentMetadataKey {
  checkVersion('StreamsGroupTargetAssignmentMetadataKey', version, 0, 0)
  const groupId = reader.string()
  return { groupId }
}

export function encodeStreamsGroupTargetAssignmentMetadataKey(writer: Writer, message: StreamsGroupTargetAssignmentMetadataKeyInput, version: number): void {
  checkVersion('StreamsGroupTargetAssignmentMetadataKey', version, 0, 0)
  const groupId = message.groupId
  writer.string(groupId)
}

export const StreamsGroupTargetAssignmentMetadataKeyVersions = { min: 0, max: 0 } as const
