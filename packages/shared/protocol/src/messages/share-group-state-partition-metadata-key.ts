// Generated from src/schema/messages/share-group-state-partition-metadata-key.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface ShareGroupStatePartitionMetadataKey {
  readonly groupId: string
}

export type ShareGroupStatePartitionMetadataKeyInput = ShareGroupStatePartitionMetadataKey

export function decodeShareGroupStatePartitionMetadataKey(reader: Reader, version: number): ShareGroupStatePartitionMetadataKey {
  checkVersion('ShareGroupStatePartitionMetadataKey', version, 0, 0)
  const groupId = reader.string()
  return { groupId }
}

export function encodeShareGroupStatePartitionMetadataKey(writer: Writer, message: ShareGroupStatePartitionMetadataKeyInput, version: number): void {
  checkVersion('ShareGroupStatePartitionMetadataKey', version, 0, 0)
  const groupId = message.groupId
  writer.string(groupId)
}

export const ShareGroupStatePartitionMetadataKeyVersions = { min: 0, max: 0 } as const
