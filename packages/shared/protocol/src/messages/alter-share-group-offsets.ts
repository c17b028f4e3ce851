// Generated from src/schema/messages/alter-share-group-offsets.ts by `npm run generate`; edit that and generate again.

import type { Api } from '../api.ts'
import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface AlterShareGroupOffsetsRequest {
  readonly groupId: string
  readonly topics: readonly AlterShareGroupOffsetsRequestTopic[]
}

export interface AlterShareGroupOffsetsRequestInput {
  readonly groupId: string
  readonly topics: readonly AlterShareGroupOffsetsRequestTopicInput[]
}

export interface AlterShareGroupOffsetsRequestTopic {
  readonly topicName: string
  readonly partitions: readonly AlterShareGroupOffsetsRequestPartition[]
}

export interface AlterShareGroupOffsetsRequestTopicInput {
  readonly topicName: string
  readonly partitions: readonly AlterShareGroupOffsetsRequestPartitionInput[]
}

export interface AlterShareGroupOffsetsRequestPartition {
  readonly partitionIndex: number
  readonly startOffset: number
  /** tag 10001 */
  readonly notes: readonly RecordNote[]
  /** tag 10005 */
  readonly stateBatches: readonly StateBatch[]
}

export interface AlterShareGroupOffsetsRequestPartitionInput {
  readonly partitionIndex: number
  readonly startOffset: number
  readonly notes?: readonly RecordNoteInput[] | undefined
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

export interface StateBatch {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryState: number
  readonly deliveryCount: number
}

export type StateBatchInput = StateBatch

export interface AlterShareGroupOffsetsResponse {
  readonly throttleTimeMs: number
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly responses: readonly AlterShareGroupOffsetsResponseTopic[]
}

export interface AlterShareGroupOffsetsResponseInput {
  readonly throttleTimeMs?: number | undefined
  readonly errorCode: number
  readonly errorMessage?: string | null | undefined
  readonly responses: readonly AlterShareGroupOffsetsResponseTopicInput[]
}

export interface AlterShareGroupOffsetsResponseTopic {
  readonly topicName: string
  readonly topicId: string
  readonly partitions: readonly AlterShareGroupOffsetsResponsePartition[]
}

export interface AlterShareGroupOffsetsResponseTopicInput {
  readonly topicName: string
  readonly topicId: string
  readonly partitions: readonly AlterShareGroupOffsetsResponsePartitionInput[]
}

export interface AlterShareGroupOffsetsResponsePartition {
  readonly partitionIndex: number
  readonly errorCode: number
  readonly errorMessage: string | null
}

export interface AlterShareGroupOffsetsResponsePartitionInput {
  readonly partitionIndex: number
  readonly errorCode: number
  readonly errorMessage?: string | null | undefined
}

export function decodeAlterShareGroupOffsetsRequest(reader: Reader, version: number): AlterShareGroupOffsetsRequest {
  checkVersion('AlterShareGroupOffsetsRequest', version, 0, 0)
  const groupId = reader.compactString()
  const topics: AlterShareGroupOffsetsRequestTopic[] = []
  for (let left = reader.compactArrayCount(3); left > 0; left--) topics.push(decodeAlterShareGroupOffsetsRequestTopic(reader, version))
  reader.skipTaggedFields()
  return { groupId, topics }
}

export function encodeAlterShareGroupOffsetsRequest(writer: Writer, message: AlterShareGroupOffsetsRequestInput, version: number): void {
  checkVersion('AlterShareGroupOffsetsRequest', version, 0, 0)
  const groupId = message.groupId
  writer.compactString(groupId)
  const topics = message.topics
  writer.compactArrayCount(topics.length)
  for (const element of topics) encodeAlterShareGroupOffsetsRequestTopic(writer, element, version)
  writer.uvarint(0)
}

export function decodeAlterShareGroupOffsetsRequestTopic(reader: Reader, version: number): AlterShareGroupOffsetsRequestTopic {
  const topicName = reader.compactString()
  const partitions: AlterShareGroupOffsetsRequestPartition[] = []
  for (let left = reader.compactArrayCount(13); left > 0; left--) partitions.push(decodeAlterShareGroupOffsetsRequestPartition(reader, version))
  reader.skipTaggedFields()
  return { topicName, partitions }
}

export function encodeAlterShareGroupOffsetsRequestTopic(writer: Writer, message: AlterShareGroupOffsetsRequestTopicInput, version: number): void {
  const topicName = message.topicName
  writer.compactString(topicName)
  const partitions = message.partitions
  writer.compactArrayCount(partitions.length)
  for (const element of partitions) encodeAlterShareGroupOffsetsRequestPartition(writer, element, version)
  writer.uvarint(0)
}

export function decodeAlterShareGroupOffsetsRequestPartition(reader: Reader, version: number): AlterShareGroupOffsetsRequestPartition {
  const partitionIndex = reader.int32()
  const startOffset = reader.int64()
  let notes: RecordNote[] = []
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
  return { partitionIndex, startOffset, notes, stateBatches }
}

export function encodeAlterShareGroupOffsetsRequestPartition(writer: Writer, message: AlterShareGroupOffsetsRequestPartitionInput, version: number): void {
  const partitionIndex = message.partitionIndex
  writer.int32(partitionIndex)
  const startOffset = message.startOffset
  writer.int64(startOffset)
  const notes = message.notes ?? []
  const stateBatches = message.stateBatches ?? []
  {
    const hasNotes = notes.length !== 0
    const hasStateBatches = stateBatches.length !== 0
    writer.uvarint((hasNotes ? 1 : 0) + (hasStateBatches ? 1 : 0))
    if (hasNotes) {
      const start = writer.beginTaggedField(10001)
      writer.compactArrayCount(notes.length)
      for (const element of notes) encodeRecordNote(writer, element, version)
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

export function decodeAlterShareGroupOffsetsResponse(reader: Reader, version: number): AlterShareGroupOffsetsResponse {
  checkVersion('AlterShareGroupOffsetsResponse', version, 0, 0)
  const throttleTimeMs = reader.int32()
  const errorCode = reader.int16()
  const errorMessage = reader.compactNullableString()
  const responses: AlterShareGroupOffsetsResponseTopic[] = []
  for (let left = reader.compactArrayCount(19); left > 0; left--) responses.push(decodeAlterShareGroupOffsetsResponseTopic(reader, version))
  reader.skipTaggedFields()
  return { throttleTimeMs, errorCode, errorMessage, responses }
}

export function encodeAlterShareGroupOffsetsResponse(writer: Writer, message: AlterShareGroupOffsetsResponseInput, version: number): void {
  checkVersion('AlterShareGroupOffsetsResponse', version, 0, 0)
  const throttleTimeMs = message.throttleTimeMs ?? 0
  writer.int32(throttleTimeMs)
  const errorCode = message.errorCode
  writer.int16(errorCode)
  const errorMessage = message.errorMessage ?? null
  writer.compactNullableString(errorMessage)
  const responses = message.responses
  writer.compactArrayCount(responses.length)
  for (const element of responses) encodeAlterShareGroupOffsetsResponseTopic(writer, element, version)
  writer.uvarint(0)
}

export function decodeAlterShareGroupOffsetsResponseTopic(reader: Reader, version: number): AlterShareGroupOffsetsResponseTopic {
  const topicName = reader.compactString()
  const topicId = reader.uuid()
  const partitions: AlterShareGroupOffsetsResponsePartition[] = []
  for (let left = reader.compactArrayCount(8); left > 0; left--) partitions.push(decodeAlterShareGroupOffsetsResponsePartition(reader, version))
  reader.skipTaggedFields()
  return { topicName, topicId, partitions }
}

export function encodeAlterShareGroupOffsetsResponseTopic(writer: Writer, message: AlterShareGroupOffsetsResponseTopicInput, version: number): void {
  const topicName = message.topicName
  writer.compactString(topicName)
  const topicId = message.topicId
  writer.uuid(topicId)
  const partitions = message.partitions
  writer.compactArrayCount(partitions.length)
  for (const element of partitions) encodeAlterShareGroupOffsetsResponsePartition(writer, element, version)
  writer.uvarint(0)
}

export function decodeAlterShareGroupOffsetsResponsePartition(reader: Reader, _version: number): AlterShareGroupOffsetsResponsePartition {
  const partitionIndex = reader.int32()
  const errorCode = reader.int16()
  const errorMessage = reader.compactNullableString()
  reader.skipTaggedFields()
  return { partitionIndex, errorCode, errorMessage }
}

export function encodeAlterShareGroupOffsetsResponsePartition(writer: Writer, message: AlterShareGroupOffsetsResponsePartitionInput, _version: number): void {
  const partitionIndex = message.partitionIndex
  writer.int32(partitionIndex)
  const errorCode = message.errorCode
  writer.int16(errorCode)
  const errorMessage = message.errorMessage ?? null
  writer.compactNullableString(errorMessage)
  writer.uvarint(0)
}

export const AlterShareGroupOffsetsApi: Api<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsRequestInput, AlterShareGroupOffsetsResponse, AlterShareGroupOffsetsResponseInput> = {
  key: 91,
  name: 'AlterShareGroupOffsets',
  versions: { min: 0, max: 0 },
  flexibleFrom: 0,
  decodeRequest: decodeAlterShareGroupOffsetsRequest,
  encodeRequest: encodeAlterShareGroupOffsetsRequest,
  decodeResponse: decodeAlterShareGroupOffsetsResponse,
  encodeResponse: encodeAlterShareGroupOffsetsResponse
}
