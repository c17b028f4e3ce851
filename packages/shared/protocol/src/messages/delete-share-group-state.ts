// Generated from src/schema/messages/delete-share-group-state.ts by `npm run generate`; edit that and generate again.

import type { Api } from '../api.ts'
import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface DeleteShareGroupStateRequest {
  readonly groupId: string
  readonly topics: readonly DeleteStateData[]
}

export interface DeleteShareGroupStateRequestInput {
  readonly groupId: string
  readonly topics: readonly DeleteStateDataInput[]
}

export interface DeleteStateData {
  readonly topicId: string
  readonly partitions: readonly PartitionData[]
}

export interface DeleteStateDataInput {
  readonly topicId: string
  readonly partitions: readonly PartitionDataInput[]
}

export interface PartitionData {
  readonly partition: number
  /** tag 10002 */
  readonly ticket: Ticket
}

export interface PartitionDataInput {
  readonly partition: number
  readonly ticket?: TicketInput | undefined
}

export interface Ticket {
  readonly coordinatorPartition: number
  readonly coordinatorEpoch: number
  readonly sequence: number
}

export interface TicketInput {
  readonly coordinatorPartition?: number | undefined
  readonly coordinatorEpoch?: number | undefined
  readonly sequence?: number | undefined
}

export interface DeleteShareGroupStateResponse {
  readonly results: readonly DeleteStateResult[]
}

export interface DeleteShareGroupStateResponseInput {
  readonly results: readonly DeleteStateResultInput[]
}

export interface DeleteStateResult {
  readonly topicId: string
  readonly partitions: readonly PartitionResult[]
}

export interface DeleteStateResultInput {
  readonly topicId: string
  readonly partitions: readonly PartitionResultInput[]
}

export interface PartitionResult {
  readonly partition: number
  readonly errorCode: number
  readonly errorMessage: string | null
}

export interface PartitionResultInput {
  readonly partition: number
  readonly errorCode: number
  readonly errorMessage?: string | null | undefined
}

const DEFAULT_Ticket: Ticket = {
  coordinatorPartition: -1,
  coordinatorEpoch: -1,
  sequence: -1
}

function isDefaultTicket(message: TicketInput): boolean {
  return !((message.coordinatorPartition ?? -1) !== -1) && !((message.coordinatorEpoch ?? -1) !== -1) && !((message.sequence ?? -1) !== -1)
}

export function decodeDeleteShareGroupStateRequest(reader: Reader, version: number): DeleteShareGroupStateRequest {
  checkVersion('DeleteShareGroupStateRequest', version, 0, 0)
  const groupId = reader.compactString()
  const topics: DeleteStateData[] = []
  for (let left = reader.compactArrayCount(18); left > 0; left--) topics.push(decodeDeleteStateData(reader, version))
  reader.skipTaggedFields()
  return { groupId, topics }
}

export function encodeDeleteShareGroupStateRequest(writer: Writer, message: DeleteShareGroupStateRequestInput, version: number): void {
  checkVersion('DeleteShareGroupStateRequest', version, 0, 0)
  const groupId = message.groupId
  writer.compactString(groupId)
  const topics = message.topics
  writer.compactArrayCount(topics.length)
  for (const element of topics) encodeDeleteStateData(writer, element, version)
  writer.uvarint(0)
}

export function decodeDeleteStateData(reader: Reader, version: number): DeleteStateData {
  const topicId = reader.uuid()
  const partitions: PartitionData[] = []
  for (let left = reader.compactArrayCount(5); left > 0; left--) partitions.push(decodePartitionData(reader, version))
  reader.skipTaggedFields()
  return { topicId, partitions }
}

export function encodeDeleteStateData(writer: Writer, message: DeleteStateDataInput, version: number): void {
  const topicId = message.topicId
  writer.uuid(topicId)
  const partitions = message.partitions
  writer.compactArrayCount(partitions.length)
  for (const element of partitions) encodePartitionData(writer, element, version)
  writer.uvarint(0)
}

export function decodePartitionData(reader: Reader, version: number): PartitionData {
  const partition = reader.int32()
  let ticket: Ticket = DEFAULT_Ticket
  for (let left = reader.taggedFieldCount(), tag = -1; left > 0; left--) {
    tag = reader.tag(tag)
    const end = reader.taggedFieldEnd()
    switch (tag) {
      case 10002: {
        ticket = decodeTicket(reader, version)
        reader.finishTaggedField(end)
        break
      }
      default:
        reader.skipTaggedField(end)
    }
  }
  return { partition, ticket }
}

export function encodePartitionData(writer: Writer, message: PartitionDataInput, version: number): void {
  const partition = message.partition
  writer.int32(partition)
  const ticket = message.ticket ?? DEFAULT_Ticket
  {
    const hasTicket = !isDefaultTicket(ticket)
    writer.uvarint((hasTicket ? 1 : 0))
    if (hasTicket) {
      const start = writer.beginTaggedField(10002)
      encodeTicket(writer, ticket, version)
      writer.finishTaggedField(start)
    }
  }
}

export function decodeTicket(reader: Reader, _version: number): Ticket {
  const coordinatorPartition = reader.int32()
  const coordinatorEpoch = reader.int32()
  const sequence = reader.int64()
  reader.skipTaggedFields()
  return { coordinatorPartition, coordinatorEpoch, sequence }
}

export function encodeTicket(writer: Writer, message: TicketInput, _version: number): void {
  const coordinatorPartition = message.coordinatorPartition ?? -1
  writer.int32(coordinatorPartition)
  const coordinatorEpoch = message.coordinatorEpoch ?? -1
  writer.int32(coordinatorEpoch)
  const sequence = message.sequence ?? -1
  writer.int64(sequence)
  writer.uvarint(0)
}

export function decodeDeleteShareGroupStateResponse(reader: Reader, version: number): DeleteShareGroupStateResponse {
  checkVersion('DeleteShareGroupStateResponse', version, 0, 0)
  const results: DeleteStateResult[] = []
  for (let left = reader.compactArrayCount(18); left > 0; left--) results.push(decodeDeleteStateResult(reader, version))
  reader.skipTaggedFields()
  return { results }
}

export function encodeDeleteShareGroupStateResponse(writer: Writer, message: DeleteShareGroupStateResponseInput, version: number): void {
  checkVersion('DeleteShareGroupStateResponse', version, 0, 0)
  const results = message.results
  writer.compactArrayCount(results.length)
  for (const element of results) encodeDeleteStateResult(writer, element, version)
  writer.uvarint(0)
}

export function decodeDeleteStateResult(reader: Reader, version: number): DeleteStateResult {
  const topicId = reader.uuid()
  const partitions: PartitionResult[] = []
  for (let left = reader.compactArrayCount(8); left > 0; left--) partitions.push(decodePartitionResult(reader, version))
  reader.skipTaggedFields()
  return { topicId, partitions }
}

export function encodeDeleteStateResult(writer: Writer, message: DeleteStateResultInput, version: number): void {
  const topicId = message.topicId
  writer.uuid(topicId)
  const partitions = message.partitions
  writer.compactArrayCount(partitions.length)
  for (const element of partitions) encodePartitionResult(writer, element, version)
  writer.uvarint(0)
}

export function decodePartitionResult(reader: Reader, _version: number): PartitionResult {
  const partition = reader.int32()
  const errorCode = reader.int16()
  const errorMessage = reader.compactNullableString()
  reader.skipTaggedFields()
  return { partition, errorCode, errorMessage }
}

export function encodePartitionResult(writer: Writer, message: PartitionResultInput, _version: number): void {
  const partition = message.partition
  writer.int32(partition)
  const errorCode = message.errorCode
  writer.int16(errorCode)
  const errorMessage = message.errorMessage ?? null
  writer.compactNullableString(errorMessage)
  writer.uvarint(0)
}

export const DeleteShareGroupStateApi: Api<DeleteShareGroupStateRequest, DeleteShareGroupStateRequestInput, DeleteShareGroupStateResponse, DeleteShareGroupStateResponseInput> = {
  key: 86,
  name: 'DeleteShareGroupState',
  versions: { min: 0, max: 0 },
  flexibleFrom: 0,
  decodeRequest: decodeDeleteShareGroupStateRequest,
  encodeRequest: encodeDeleteShareGroupStateRequest,
  decodeResponse: decodeDeleteShareGroupStateResponse,
  encodeResponse: encodeDeleteShareGroupStateResponse
}
