// Generated from src/schema/messages/share-group-metadata-key.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface ShareGroupMetadataKey {
  readonly groupId: string
}

export type ShareGroupMetadataKeyInput = ShareGroupMetadataKey

export function decodeShareGroupMetadataKey(reader: Reader, version: number): ShareGroupMetadataKey {
  checkVersion('ShareGroupMetadataKey', version, 0, 0)
  const groupId = reader.string()
  return { groupId }
}

export function encodeShareGroupMetadataKey(writer: Writer, message: ShareGroupMetadataKeyInput, version: number): void {
  checkVersion('ShareGroupMetadataKey', version, 0, 0)
  const groupId = message.groupId
  writer.string(groupId)
}

export const ShareGroupMetadataKeyVersions = { min: 0, max: 0 } as const
