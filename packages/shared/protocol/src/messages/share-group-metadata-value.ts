// Generated from src/schema/messages/share-group-metadata-value.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface ShareGroupMetadataValue {
  readonly epoch: number
  readonly metadataHash: number
}

export type ShareGroupMetadataValueInput = ShareGroupMetadataValue

export function decodeShareGroupMetadataValue(reader: Reader, version: number): ShareGroupMetadataValue {
  checkVersion('ShareGroupMetadataValue', version, 0, 0)
  const epoch = reader.int32()
  const metadataHash = reader.int64()
  reader.skipTaggedFields()
  return { epoch, metadataHash }
}

export function encodeShareGroupMetadataValue(writer: Writer, message: ShareGroupMetadataValueInput, version: number): void {
  checkVersion('ShareGroupMetadataValue', version, 0, 0)
  const epoch = message.epoch
  writer.int32(epoch)
  const metadataHash = message.metadataHash
  writer.int64(metadataHash)
  writer.uvarint(0)
}

export const ShareGroupMetadataValueVersions = { min: 0, max: 0 } as const
