// Generated from src/schema/messages/initialize-share-group-state.ts by `npm run generate`; edit that and generate again.

import type { Api } from '../api.ts'
import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface InitializeShareGroupStateRequest {
  readonly groupId: string
  readonly topics: readonly InitializeStateData[]
}

export interface InitializeShareGroupStateRequestInput {
  readonly groupId: string
  readonly topics: readonly InitializeStateDataInput[]
}

export interface InitializeStateData {
  readonly topicId: string
  readonly partitions: readonly PartitionData[]
}

export interface InitializeStateDataInput {
  readonly topicId: string
  readonly partitions: readonly PartitionDataInput[]
}

export interface PartitionData {
  readonly partition: number
  readonly stateEpoch: number
  readonly startOffset: number
  /** tag 10001 */
  readonly notes: readonly RecordNote[]
  /** tag 10002 */
  readonly ticket: Ticket
  /** tag 10005 */
  readonly stateBatches: readonly StateBatch[]
}

export interface PartitionDataInput {
  readonly partition: number
  readonly stateEpoch: number
  readonly startOffset: number
  readonly notes?: readonly RecordNoteInput[] | undefined
  readonly ticket?: TicketInput | undefined
  readonly stateBatches?: readonly StateBatchInput[] | undefined
}

export interface RecordNote {
  readonly offset: number
  readonly revision: number
  readonly failedAttempt: number
  readonly errorText: string
  readonly cause: string
  readonly undeliveredAttempt: number
}

export type RecordNoteInput = RecordNote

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

export interface StateBatch {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryState: number
  readonly deliveryCount: number
}

export type StateBatchInput = StateBatch

export interface InitializeShareGroupStateResponse {
  readonly results: readonly InitializeStateResult[]
}

export interface InitializeShareGroupStateResponseInput {
  readonly results: readonly InitializeStateResultInput[]
}

export interface InitializeStateResult {
  readonly topicId: string
  readonly partitions: readonly PartitionResult[]
}

export interface InitializeStateResultInput {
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

export function decodeInitializeShareGroupStateRequest(reader: Reader, version: number): InitializeShareGroupStateRequest {
  checkVersion('InitializeShareGroupStateRequest', version, 0, 0)
  const groupId = reader.compactString()
  const topics: InitializeStateData[] = []
  for (let left = reader.compactArrayCount(18); left > 0; left--) topics.push(decodeInitializeStateData(reader, version))
  reader.skipTaggedFields()
  return { groupId, topics }
}

export function encodeInitializeShareGroupStateRequest(writer: Writer, message: InitializeShareGroupStateRequestInput, version: number): void {
  checkVersion('InitializeShareGroupStateRequest', version, 0, 0)
  const groupId = message.groupId
  writer.compactString(groupId)
  const topics = message.topics
  writer.compactArrayCount(topics.length)
  for (const element of topics) encodeInitializeStateData(writer, element, version)
  writer.uvarint(0)
}

export function decodeInitializeStateData(reader: Reader, version: number): InitializeStateData {
  const topicId = reader.uuid()
  const partitions: PartitionData[] = []
  for (let left = reader.compactArrayCount(17); left > 0; left--) partitions.push(decodePartitionData(reader, version))
  reader.skipTaggedFields()
  return { topicId, partitions }
}

export function encodeInitializeStateData(writer: Writer, message: InitializeStateDataInput, version: number): void {
  const topicId = message.topicId
  writer.uuid(topicId)
  const partitions = message.partitions
  writer.compactArrayCount(partitions.length)
  for (const element of partitions) encodePartitionData(writer, element, version)
  writer.uvarint(0)
}

export function decodePartitionData(reader: Reader, version: number): PartitionData {
  const partition = reader.int32()
  const stateEpoch = reader.int32()
  const startOffset = reader.int64()
  let notes: RecordNote[] = []
  let ticket: Ticket = DEFAULT_Ticket
  let stateBatches: StateBatch[] = []
  for (let left = reader.taggedFieldCount(), tag = -1; left > 0; left--) {
    tag = reader.tag(tag)
    const end = reader.taggedFieldEnd()
    switch (tag) {
      case 10001: {
        notes = []
        for (let left = reader.compactArrayCount(23); left > 0; left--) notes.push(decodeRecordNote(reader, version))
        reader.finishTaggedField(end)
        break
      }
      case 10002: {
        ticket = decodeTicket(reader, version)
        reader.finishTaggedField(end)
        break
      }
      case 10005: {
        stateBatches = []
        for (let left = reader.compactArrayCount(20); left > 0; left--) stateBatches.push(decodeStateBatch(reader, version))
        reader.finishTaggedField(end)
        break
      }
      default:
        reader.skipTaggedField(end)
    }
  }
  return { partition, stateEpoch, startOffset, notes, ticket, stateBatches }
}

export function encodePartitionData(writer: Writer, message: PartitionDataInput, version: number): void {
  const partition = message.partition
  writer.int32(partition)
  const stateEpoch = message.stateEpoch
  writer.int32(stateEpoch)
  const startOffset = message.startOffset
  writer.int64(startOffset)
  const notes = message.notes ?? []
  const ticket = message.ticket ?? DEFAULT_Ticket
  const stateBatches = message.stateBatches ?? []
  {
    const hasNotes = notes.length !== 0
    const hasTicket = !isDefaultTicket(ticket)
    const hasStateBatches = stateBatches.length !== 0
    writer.uvarint((hasNotes ? 1 : 0) + (hasTicket ? 1 : 0) + (hasStateBatches ? 1 : 0))
    if (hasNotes) {
      const start = writer.beginTaggedField(10001)
      writer.compactArrayCount(notes.length)
      for (const element of notes) encodeRecordNote(writer, element, version)
      writer.finishTaggedField(start)
    }
    if (hasTicket) {
      const start = writer.beginTaggedField(10002)
      encodeTicket(writer, ticket, version)
      writer.finishTaggedField(start)
    }
    if (hasStateBatches) {
      const start = writer.beginTaggedField(10005)
      writer.compactArrayCount(stateBatches.length)
      for (const element of stateBatches) encodeStateBatch(writer, element, version)
      writer.finishTaggedField(start)
    }
  }
}

export function decodeRecordNote(reader: Reader, _version: number): RecordNote {
  const offset = reader.int64()
  const revision = reader.int64()
  const failedAttempt = reader.int16()
  const errorText = reader.compactString()
  const cause = reader.compactString()
  const undeliveredAttempt = reader.int16()
  reader.skipTaggedFields()
  return { offset, revision, failedAttempt, errorText, cause, undeliveredAttempt }
}

export function encodeRecordNote(writer: Writer, message: RecordNoteInput, _version: number): void {
  const offset = message.offset
  writer.int64(offset)
  const revision = message.revision
  writer.int64(revision)
  const failedAttempt = message.failedAttempt
  writer.int16(failedAttempt)
  const errorText = message.errorText
  writer.compactString(errorText)
  const cause = message.cause
  writer.compactString(cause)
  const undeliveredAttempt = message.undeliveredAttempt
  writer.int16(undeliveredAttempt)
  writer.uvarint(0)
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

export function decodeStateBatch(reader: Reader, _version: number): StateBatch {
  const firstOffset = reader.int64()
  const lastOffset = reader.int64()
  const deliveryState = reader.int8()
  const deliveryCount = reader.int16()
  reader.skipTaggedFields()
  return { firstOffset, lastOffset, deliveryState, deliveryCount }
}

export function encodeStateBatch(writer: Writer, message: StateBatchInput, _version: number): void {
  const firstOffset = message.firstOffset
  writer.int64(firstOffset)
  const lastOffset = message.lastOffset
  writer.int64(lastOffset)
  const deliveryState = message.deliveryState
  writer.int8(deliveryState)
  const deliveryCount = message.deliveryCount
  writer.int16(deliveryCount)
  writer.uvarint(0)
}

export function decodeInitializeShareGroupStateResponse(reader: Reader, version: number): InitializeShareGroupStateResponse {
  checkVersion('InitializeShareGroupStateResponse', version, 0, 0)
  const results: InitializeStateResult[] = []
  for (let left = reader.compactArrayCount(18); left > 0; left--) results.push(decodeInitializeStateResult(reader, version))
  reader.skipTaggedFields()
  return { results }
}

export function encodeInitializeShareGroupStateResponse(writer: Writer, message: InitializeShareGroupStateResponseInput, version: number): void {
  checkVersion('InitializeShareGroupStateResponse', version, 0, 0)
  const results = message.results
  writer.compactArrayCount(results.length)
  for (const element of results) encodeInitializeStateResult(writer, element, version)
  writer.uvarint(0)
}

export function decodeInitializeStateResult(reader: Reader, version: number): InitializeStateResult {
  const topicId = reader.uuid()
  const partitions: PartitionResult[] = []
  for (let left = reader.compactArrayCount(8); left > 0; left--) partitions.push(decodePartitionResult(reader, version))
  reader.skipTaggedFields()
  return { topicId, partitions }
}

export function encodeInitializeStateResult(writer: Writer, message: InitializeStateResultInput, version: number): void {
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

export const InitializeShareGroupStateApi: Api<InitializeShareGroupStateRequest, InitializeShareGroupStateRequestInput, InitializeShareGroupStateResponse, InitializeShareGroupStateResponseInput> = {
  key: 83,
  name: 'InitializeShareGroupState',
  versions: { min: 0, max: 0 },
  flexibleFrom: 0,
  decodeRequest: decodeInitializeShareGroupStateRequest,
  encodeRequest: encodeInitializeShareGroupStateRequest,
  decodeResponse: decodeInitializeShareGroupStateResponse,
  encodeResponse: encodeInitializeShareGroupStateResponse
}
