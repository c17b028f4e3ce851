// Generated from src/schema/messages/describe-cluster.ts by `npm run generate`; edit that and generate again.

import type { Api } from '../api.ts'
import { checkVersion, notInVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface DescribeClusterRequest {
  readonly includeClusterAuthorizedOperations: boolean
  /** v1+ */
  readonly endpointType: number
  /** v2 */
  readonly includeFencedBrokers: boolean
  /** tag 10000 */
  readonly callName: string | null
  /** tag 10001 */
  readonly callInput: Buffer | null
}

export interface DescribeClusterRequestInput {
  readonly includeClusterAuthorizedOperations: boolean
  readonly endpointType?: number | undefined
  readonly includeFencedBrokers?: boolean | undefined
  readonly callName?: string | null | undefined
  readonly callInput?: Buffer | null | undefined
}

export interface DescribeClusterResponse {
  readonly throttleTimeMs: number
  readonly errorCode: number
  readonly errorMessage: string | null
  /** v1+ */
  readonly endpointType: number
  readonly clusterId: string
  readonly controllerId: number
  readonly brokers: readonly DescribeClusterBroker[]
  readonly clusterAuthorizedOperations: number
  /** tag 10000 */
  readonly callStatus: number
  /** tag 10001 */
  readonly callReply: Buffer | null
}

export interface DescribeClusterResponseInput {
  readonly throttleTimeMs?: number | undefined
  readonly errorCode: number
  readonly errorMessage?: string | null | undefined
  readonly endpointType?: number | undefined
  readonly clusterId: string
  readonly controllerId?: number | undefined
  readonly brokers: readonly DescribeClusterBrokerInput[]
  readonly clusterAuthorizedOperations?: number | undefined
  readonly callStatus?: number | undefined
  readonly callReply?: Buffer | null | undefined
}

export interface DescribeClusterBroker {
  readonly brokerId: number
  readonly host: string
  readonly port: number
  readonly rack: string | null
  /** v2 */
  readonly isFenced: boolean
}

export interface DescribeClusterBrokerInput {
  readonly brokerId: number
  readonly host: string
  readonly port: number
  readonly rack?: string | null | undefined
  readonly isFenced?: boolean | undefined
}

export function decodeDescribeClusterRequest(reader: Reader, version: number): DescribeClusterRequest {
  checkVersion('DescribeClusterRequest', version, 0, 2)
  const includeClusterAuthorizedOperations = reader.bool()
  const endpointType: number = version >= 1 ? reader.int8() : 1
  const includeFencedBrokers: boolean = version >= 2 ? reader.bool() : false
  let callName: string | null = null
  let callInput: Buffer | null = null
  for (let left = reader.taggedFieldCount(), tag = -1; left > 0; left--) {
    tag = reader.tag(tag)
    const end = reader.taggedFieldEnd()
    switch (tag) {
      case 10000: {
        callName = reader.compactNullableString()
        reader.finishTaggedField(end)
        break
      }
      case 10001: {
        callInput = reader.compactNullableBytes()
        reader.finishTaggedField(end)
        break
      }
      default:
        reader.skipTaggedField(end)
    }
  }
  return { includeClusterAuthorizedOperations, endpointType, includeFencedBrokers, callName, callInput }
}

export function encodeDescribeClusterRequest(writer: Writer, message: DescribeClusterRequestInput, version: number): void {
  checkVersion('DescribeClusterRequest', version, 0, 2)
  const includeClusterAuthorizedOperations = message.includeClusterAuthorizedOperations
  writer.bool(includeClusterAuthorizedOperations)
  const endpointType = message.endpointType ?? 1
  if (version >= 1) {
    writer.int8(endpointType)
  } else if (endpointType !== 1) notInVersion('DescribeClusterRequest.endpointType', version)
  const includeFencedBrokers = message.includeFencedBrokers ?? false
  if (version >= 2) {
    writer.bool(includeFencedBrokers)
  } else if (includeFencedBrokers !== false) notInVersion('DescribeClusterRequest.includeFencedBrokers', version)
  const callName = message.callName ?? null
  const callInput = message.callInput ?? null
  {
    const hasCallName = callName !== null
    const hasCallInput = callInput !== null
    writer.uvarint((hasCallName ? 1 : 0) + (hasCallInput ? 1 : 0))
    if (hasCallName) {
      const start = writer.beginTaggedField(10000)
      writer.compactNullableString(callName)
      writer.finishTaggedField(start)
    }
    if (hasCallInput) {
      const start = writer.beginTaggedField(10001)
      writer.compactNullableBytes(callInput)
      writer.finishTaggedField(start)
    }
  }
}

export function decodeDescribeClusterResponse(reader: Reader, version: number): DescribeClusterResponse {
  checkVersion('DescribeClusterResponse', version, 0, 2)
  const throttleTimeMs = reader.int32()
  const errorCode = reader.int16()
  const errorMessage = reader.compactNullableString()
  const endpointType: number = version >= 1 ? reader.int8() : 1
  const clusterId = reader.compactString()
  const controllerId = reader.int32()
  const brokers: DescribeClusterBroker[] = []
  for (let left = reader.compactArrayCount(11); left > 0; left--) brokers.push(decodeDescribeClusterBroker(reader, version))
  const clusterAuthorizedOperations = reader.int32()
  let callStatus: number = 404
  let callReply: Buffer | null = null
  for (let left = reader.taggedFieldCount(), tag = -1; left > 0; left--) {
    tag = reader.tag(tag)
    const end = reader.taggedFieldEnd()
    switch (tag) {
      case 10000: {
        callStatus = reader.int16()
        reader.finishTaggedField(end)
        break
      }
      case 10001: {
        callReply = reader.compactNullableBytes()
        reader.finishTaggedField(end)
        break
      }
      default:
        reader.skipTaggedField(end)
    }
  }
  return { throttleTimeMs, errorCode, errorMessage, endpointType, clusterId, controllerId, brokers, clusterAuthorizedOperations, callStatus, callReply }
}

export function encodeDescribeClusterResponse(writer: Writer, message: DescribeClusterResponseInput, version: number): void {
  checkVersion('DescribeClusterResponse', version, 0, 2)
  const throttleTimeMs = message.throttleTimeMs ?? 0
  writer.int32(throttleTimeMs)
  const errorCode = message.errorCode
  writer.int16(errorCode)
  const errorMessage = message.errorMessage ?? null
  writer.compactNullableString(errorMessage)
  const endpointType = message.endpointType ?? 1
  if (version >= 1) {
    writer.int8(endpointType)
  } else if (endpointType !== 1) notInVersion('DescribeClusterResponse.endpointType', version)
  const clusterId = message.clusterId
  writer.compactString(clusterId)
  const controllerId = message.controllerId ?? -1
  writer.int32(controllerId)
  const brokers = message.brokers
  writer.compactArrayCount(brokers.length)
  for (const element of brokers) encodeDescribeClusterBroker(writer, element, version)
  const clusterAuthorizedOperations = message.clusterAuthorizedOperations ?? -2147483648
  writer.int32(clusterAuthorizedOperations)
  const callStatus = message.callStatus ?? 404
  const callReply = message.callReply ?? null
  {
    const hasCallStatus = callStatus !== 404
    const hasCallReply = callReply !== null
    writer.uvarint((hasCallStatus ? 1 : 0) + (hasCallReply ? 1 : 0))
    if (hasCallStatus) {
      const start = writer.beginTaggedField(10000)
      writer.int16(callStatus)
      writer.finishTaggedField(start)
    }
    if (hasCallReply) {
      const start = writer.beginTaggedField(10001)
      writer.compactNullableBytes(callReply)
      writer.finishTaggedField(start)
    }
  }
}

export function decodeDescribeClusterBroker(reader: Reader, version: number): DescribeClusterBroker {
  const brokerId = reader.int32()
  const host = reader.compactString()
  const port = reader.int32()
  const rack = reader.compactNullableString()
  const isFenced: boolean = version >= 2 ? reader.bool() : false
  reader.skipTaggedFields()
  return { brokerId, host, port, rack, isFenced }
}

export function encodeDescribeClusterBroker(writer: Writer, message: DescribeClusterBrokerInput, version: number): void {
  const brokerId = message.brokerId
  writer.int32(brokerId)
  const host = message.host
  writer.compactString(host)
  const port = message.port
  writer.int32(port)
  const rack = message.rack ?? null
  writer.compactNullableString(rack)
  const isFenced = message.isFenced ?? false
  if (version >= 2) {
    writer.bool(isFenced)
  } else if (isFenced !== false) notInVersion('DescribeClusterBroker.isFenced', version)
  writer.uvarint(0)
}

export const DescribeClusterApi: Api<DescribeClusterRequest, DescribeClusterRequestInput, DescribeClusterResponse, DescribeClusterResponseInput> = {
  key: 60,
  name: 'DescribeCluster',
  versions: { min: 0, max: 2 },
  flexibleFrom: 0,
  decodeRequest: decodeDescribeClusterRequest,
  encodeRequest: encodeDescribeClusterRequest,
  decodeResponse: decodeDescribeClusterResponse,
  encodeResponse: encodeDescribeClusterResponse
}
