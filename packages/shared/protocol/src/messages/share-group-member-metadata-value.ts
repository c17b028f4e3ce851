// Generated from src/schema/messages/share-group-member-metadata-value.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface ShareGroupMemberMetadataValue {
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly subscribedTopicNames: readonly string[]
}

export type ShareGroupMemberMetadataValueInput = ShareGroupMemberMetadataValue

export function decodeShareGroupMemberMetadataValue(reader: Reader, version: number): ShareGroupMemberMetadataValue {
  checkVersion('ShareGroupMemberMetadataValue', version, 0, 0)
  const rackId = reader.compactNullableString()
  const clientId = reader.compactString()
  const clientHost = reader.compactString()
  const subscribedTopicNames: string[] = []
  for (let left = reader.compactArrayCount(1); left > 0; left--) subscribedTopicNames.push(reader.compactString())
  reader.skipTaggedFields()
  return { rackId, clientId, clientHost, subscribedTopicNames }
}

export function encodeShareGroupMemberMetadataValue(writer: Writer, message: ShareGroupMemberMetadataValueInput, version: number): void {
  checkVersion('ShareGroupMemberMetadataValue', version, 0, 0)
  const rackId = message.rackId
  writer.compactNullableString(rackId)
  const clientId = message.clientId
  writer.compactString(clientId)
  const clientHost = message.clientHost
  writer.compactString(clientHost)
  const subscribedTopicNames = message.subscribedTopicNames
  writer.compactArrayCount(subscribedTopicNames.length)
  for (const element of subscribedTopicNames) writer.compactString(element)
  writer.uvarint(0)
}

export const ShareGroupMemberMetadataValueVersions = { min: 0, max: 0 } as const
