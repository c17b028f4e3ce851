// Generated from src/schema/messages/streams-group-member-metadata-value.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface StreamsGroupMemberMetadataValue {
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly rebalanceTimeoutMs: number
  readonly topologyEpoch: number
  readonly processId: string
  readonly userEndpoint: Endpoint | null
  readonly clientTags: readonly KeyValue[]
}

export interface StreamsGroupMemberMetadataValueInput {
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly rebalanceTimeoutMs?: number | undefined
  readonly topologyEpoch: number
  readonly processId: string
  readonly userEndpoint?: EndpointInput | null | undefined
  readonly clientTags: readonly KeyValueInput[]
}

export interface Endpoint {
  readonly host: string
  readonly port: number
}

export type EndpointInput = Endpoint

export interface KeyValue {
  readonly key: string
  readonly value: string
}

export type KeyValueInput = KeyValue

export function decodeStreamsGroupMemberMetadataValue(reader: Reader, version: number): StreamsGroupMemberMetadataValue {
  checkVersion('StreamsGroupMemberMetadataValue', version, 0, 0)
  const instanceId = reader.compactNullableString()
  const rackId = reader.compactNullableString()
  const clientId = reader.compactString()
  const clientHost = reader.compactString()
  const rebalanceTimeoutMs = reader.int32()
  const topologyEpoch = reader.int32()
  const processId = reader.compactString()
  const userEndpoint = (reader.structPresent() ? decodeEndpoint(reader, version) : null)
  const clientTags: KeyValue[] = []
  for (let left = reader.compactArrayCount(3); left > 0; left--) clientTags.push(decodeKeyValue(reader, version))
  reader.skipTaggedFields()
  return { instanceId, rackId, clientId, clientHost, rebalanceTimeoutMs, topologyEpoch, processId, userEndpoint, clientTags }
}

export function encodeStreamsGroupMemberMetadataValue(writer: Writer, message: StreamsGroupMemberMetadataValueInput, version: number): void {
  checkVersion('StreamsGroupMemberMetadataValue', version, 0, 0)
  const instanceId = message.instanceId
  writer.compactNullableString(instanceId)
  const rackId = message.rackId
  writer.compactNullableString(rackId)
  const clientId = message.clientId
  writer.compactString(clientId)
  const clientHost = message.clientHost
  writer.compactString(clientHost)
  const rebalanceTimeoutMs = message.rebalanceTimeoutMs ?? -1
  writer.int32(rebalanceTimeoutMs)
  const topologyEpoch = message.topologyEpoch
  writer.int32(topologyEpoch)
  const processId = message.processId
  writer.compactString(processId)
  const userEndpoint = message.userEndpoint ?? null
  if (userEndpoint === null) writer.int8(-1)
  else {
    writer.int8(1)
    encodeEndpoint(writer, userEndpoint, version)
  }
  const clientTags = message.clientTags
  writer.compactArrayCount(clientTags.length)
  for (const element of clientTags) encodeKeyValue(writer, element, version)
  writer.uvarint(0)
}

export function decodeEndpoint(reader: Reader, _version: number): Endpoint {
  const host = reader.compactString()
  const port = reader.uint16()
  reader.skipTaggedFields()
  return { host, port }
}

export function encodeEndpoint(writer: Writer, message: EndpointInput, _version: number): void {
  const host = message.host
  writer.compactString(host)
  const port = message.port
  writer.uint16(port)
  writer.uvarint(0)
}

export function decodeKeyValue(reader: Reader, _version: number): KeyValue {
  const key = reader.compactString()
  const value = reader.compactString()
  reader.skipTaggedFields()
  return { key, value }
}

export function encodeKeyValue(writer: Writer, message: KeyValueInput, _version: number): void {
  const key = message.key
  writer.compactString(key)
  const value = message.value
  writer.compactString(value)
  writer.uvarint(0)
}

export const StreamsGroupMemberMetadataValueVersions = { min: 0, max: 0 } as const
