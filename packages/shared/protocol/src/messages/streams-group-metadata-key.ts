// Generated from src/schema/messages/streams-group-metadata-key.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface StreamsGroupMetadataKey {
  readonly groupId: string
}

export type StreamsGroupMetadataKeyInput = StreamsGroupMetadataKey

export function decodeStreamsGroupMetadataKey(reader: Reader, version: number): StreamsGroupMetadataKey {
  checkVersion('StreamsGroupMetadataKey', version, 0, 0)
  const groupId = reader.string()
  return { groupId }
}

export function encodeStreamsGroupMetadataKey(writer: Writer, message: StreamsGroupMetadataKeyInput, version: number): void {
  checkVersion('StreamsGroupMetadataKey', version, 0, 0)
  const groupId = message.groupId
  writer.string(groupId)
}

export const StreamsGroupMetadataKeyVersions = { min: 0, max: 0 } as const
