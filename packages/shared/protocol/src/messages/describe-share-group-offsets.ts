// Generated from src/schema/messages/describe-share-group-offsets.ts by `npm run generate`; edit that and generate again.

import type { Api } from '../api.ts'
import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface DescribeShareGroupOffsetsRequest {
  readonly groups: readonly DescribeShareGroupOffsetsRequestGroup[]
  /** tag 10006 */
  readonly detail: number
}

export interface DescribeShareGroupOffsetsRequestInput {
  readonly groups: readonly DescribeShareGroupOffsetsRequestGroupInput[]
  readonly detail?: number | undefined
}

export interface DescribeShareGroupOffsetsRequestGroup {
  readonly groupId: string
  readonly topics: readonly DescribeShareGroupOffsetsRequestTopic[] | null
}

export type DescribeShareGroupOffsetsRequestGroupInput = DescribeShareGroupOffsetsRequestGroup

export interface DescribeShareGroupOffsetsRequestTopic {
  readonly topicName: string
  readonly partitions: readonly number[]
}

export type DescribeShareGroupOffsetsRequestTopicInput = DescribeShareGroupOffsetsRequestTopic

export interface DescribeShareGroupOffsetsResponse {
  readonly throttleTimeMs: number
  readonly groups: readonly DescribeShareGroupOffsetsResponseGroup[]
}

export interface DescribeShareGroupOffsetsResponseInput {
  readonly throttleTimeMs?: number | undefined
  readonly groups: readonly DescribeShareGroupOffsetsResponseGroupInput[]
}

export interface DescribeShareGroupOffsetsResponseGroup {
  readonly groupId: string
  readonly topics: readonly DescribeShareGroupOffsetsResponseTopic[]
  readonly errorCode: number
  readonly errorMessage: string | null
}

export interface DescribeShareGroupOffsetsResponseGroupInput {
  readonly groupId: string
  readonly topics: readonly DescribeShareGroupOffsetsResponseTopicInput[]
  readonly errorCode: number
  readonly errorMessage?: string | null | undefined
}

export interface DescribeShareGroupOffsetsResponseTopic {
  readonly topicName: string
  readonly topicId: string
  readonly partitions: readonly DescribeShareGroupOffsetsResponsePartition[]
}

export interface DescribeShareGroupOffsetsResponseTopicInput {
  readonly topicName: string
  readonly topicId: string
  readonly partitions: readonly DescribeShareGroupOffsetsResponsePartitionInput[]
}

export interface DescribeShareGroupOffsetsResponsePartition {
  readonly partitionIndex: number
  readonly startOffset: number
  readonly leaderEpoch: number
  /** v1 */
  readonly lag: number
  readonly errorCode: number
  readonly errorMessage: string | null
  /** tag 10001 */
  readonly notes: readonly RecordNote[]
  /** tag 10003 */
  readonly seenEndOffset: number
  /** tag 10004 */
  readonly revision: string
  /** tag 10005 */
  readonly stateBatches: readonly StateBatch[]
}

export interface DescribeShareGroupOffsetsResponsePartitionInput {
  readonly partitionIndex: number
  readonly startOffset: number
  readonly leaderEpoch: number
  readonly lag?: number | undefined
  readonly errorCode: number
  readonly errorMessage?: string | null | undefined
  readonly notes?: readonly RecordNoteInput[] | undefined
  readonly seenEndOffset?: number | undefined
  readonly revision?: string | undefined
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

export function decodeDescribeShareGroupOffsetsRequest(reader: Reader, version: number): DescribeShareGroupOffsetsRequest {
  checkVersion('DescribeShareGroupOffsetsRequest', version, 0, 1)
  const groups: DescribeShareGroupOffsetsRequestGroup[] = []
  for (let left = reader.compactArrayCount(3); left > 0; left--) groups.push(decodeDescribeShareGroupOffsetsRequestGroup(reader, version))
  let detail: number = 0
  for (let left = reader.taggedFieldCount(), tag = -1; left > 0; left--) {
    tag = reader.tag(tag)
    const end = reader.taggedFieldEnd()
    switch (tag) {
      case 10006: {
        detail = reader.int8()
        reader.finishTaggedField(end)
        break
      }
      default:
        reader.skipTaggedField(end)
    }
  }
  return { groups, detail }
}

export function encodeDescribeShareGroupOffsetsRequest(writer: Writer, message: DescribeShareGroupOffsetsRequestInput, version: number): void {
  checkVersion('DescribeShareGroupOffsetsRequest', version, 0, 1)
  const groups = message.groups
  writer.compactArrayCount(groups.length)
  for (const element of groups) encodeDescribeShareGroupOffsetsRequestGroup(writer, element, version)
  const detail = message.detail ?? 0
  {
    const hasDetail = detail !== 0
    writer.uvarint((hasDetail ? 1 : 0))
    if (hasDetail) {
      const start = writer.beginTaggedField(10006)
      writer.int8(detail)
      writer.finishTaggedField(start)
    }
  }
}

export function decodeDescribeShareGroupOffsetsRequestGroup(reader: Reader, version: number): DescribeShareGroupOffsetsRequestGroup {
  const groupId = reader.compactString()
  let topics: DescribeShareGroupOffsetsRequestTopic[] | null = []
  {
    const count = reader.compactNullableArrayCount(3)
    if (count < 0) topics = null
    else {
      topics = []
      for (let left = count; left > 0; left--) topics.push(decodeDescribeShareGroupOffsetsRequestTopic(reader, version))
    }
  }
  reader.skipTaggedFields()
  return { groupId, topics }
}

export function encodeDescribeShareGroupOffsetsRequestGroup(writer: Writer, message: DescribeShareGroupOffsetsRequestGroupInput, version: number): void {
  const groupId = message.groupId
  writer.compactString(groupId)
  const topics = message.topics
  writer.compactArrayCount(topics === null ? -1 : topics.length)
  if (topics !== null) for (const element of topics) encodeDescribeShareGroupOffsetsRequestTopic(writer, element, version)
  writer.uvarint(0)
}

export function decodeDescribeShareGroupOffsetsRequestTopic(reader: Reader, _version: number): DescribeShareGroupOffsetsRequestTopic {
  const topicName = reader.compactString()
  const partitions: number[] = []
  for (let left = reader.compactArrayCount(4); left > 0; left--) partitions.push(reader.int32())
  reader.skipTaggedFields()
  return { topicName, partitions }
}

export function encodeDescribeShareGroupOffsetsRequestTopic(writer: Writer, message: DescribeShareGroupOffsetsRequestTopicInput, _version: number): void {
  const topicName = message.topicName
  writer.compactString(topicName)
  const partitions = message.partitions
  writer.compactArrayCount(partitions.length)
  for (const element of partitions) writer.int32(element)
  writer.uvarint(0)
}

export function decodeDescribeShareGroupOffsetsResponse(reader: Reader, version: number): DescribeShareGroupOffsetsResponse {
  checkVersion('DescribeShareGroupOffsetsResponse', version, 0, 1)
  const throttleTimeMs = reader.int32()
  const groups: DescribeShareGroupOffsetsResponseGroup[] = []
  for (let left = reader.compactArrayCount(6); left > 0; left--) groups.push(decodeDescribeShareGroupOffsetsResponseGroup(reader, version))
  reader.skipTaggedFields()
  return { throttleTimeMs, groups }
}

export function encodeDescribeShareGroupOffsetsResponse(writer: Writer, message: DescribeShareGroupOffsetsResponseInput, version: number): void {
  checkVersion('DescribeShareGroupOffsetsResponse', version, 0, 1)
  const throttleTimeMs = message.throttleTimeMs ?? 0
  writer.int32(throttleTimeMs)
  const groups = message.groups
  writer.compactArrayCount(groups.length)
  for (const element of groups) encodeDescribeShareGroupOffsetsResponseGroup(writer, element, version)
  writer.uvarint(0)
}

export function decodeDescribeShareGroupOffsetsResponseGroup(reader: Reader, version: number): DescribeShareGroupOffsetsResponseGroup {
  const groupId = reader.compactString()
  const topics: DescribeShareGroupOffsetsResponseTopic[] = []
  for (let left = reader.compactArrayCount(19); left > 0; left--) topics.push(decodeDescribeShareGroupOffsetsResponseTopic(reader, version))
  const errorCode = reader.int16()
  const errorMessage = reader.compactNullableString()
  reader.skipTaggedFields()
  return { groupId, topics, errorCode, errorMessage }
}

export function encodeDescribeShareGroupOffsetsResponseGroup(writer: Writer, message: DescribeShareGroupOffsetsResponseGroupInput, version: number): void {
  const groupId = message.groupId
  writer.compactString(groupId)
  const topics = message.topics
  writer.compactArrayCount(topics.length)
  for (const element of topics) encodeDescribeShareGroupOffsetsResponseTopic(writer, element, version)
  const errorCode = message.errorCode
  writer.int16(errorCode)
  const errorMessage = message.errorMessage ?? null
  writer.compactNullableString(errorMessage)
  writer.uvarint(0)
}

export function decodeDescribeShareGroupOffsetsResponseTopic(reader: Reader, version: number): DescribeShareGroupOffsetsResponseTopic {
  const topicName = reader.compactString()
  const topicId = reader.uuid()
  const partitions: DescribeShareGroupOffsetsResponsePartition[] = []
  for (let left = reader.compactArrayCount(20); left > 0; left--) partitions.push(decodeDescribeShareGroupOffsetsResponsePartition(reader, version))
  reader.skipTaggedFields()
  return { topicName, topicId, partitions }
}

export function encodeDescribeShareGroupOffsetsResponseTopic(writer: Writer, message: DescribeShareGroupOffsetsResponseTopicInput, version: number): void {
  const topicName = message.topicName
  writer.compactString(topicName)
  const topicId = message.topicId
  writer.uuid(topicId)
  const partitions = message.partitions
  writer.compactArrayCount(partitions.length)
  for (const element of partitions) encodeDescribeShareGroupOffsetsResponsePartition(writer, element, version)
  writer.uvarint(0)
}

export function decodeDescribeShareGroupOffsetsResponsePartition(reader: Reader, version: number): DescribeShareGroupOffsetsResponsePartition {
  const partitionIndex = reader.int32()
  const startOffset = reader.int64()
  const leaderEpoch = reader.int32()
  const lag: number = version >= 1 ? reader.int64() : -1
  const errorCode = reader.int16()
  const errorMessage = reader.compactNullableString()
  let notes: RecordNote[] = []
  let seenEndOffset: number = -1
  let revision: string = ''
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
      case 10003: {
        seenEndOffset = reader.int64()
        reader.finishTaggedField(end)
        break
      }
      case 10004: {
        revision = reader.compactString()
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
  return { partitionIndex, startOffset, leaderEpoch, lag, errorCode, errorMessage, notes, seenEndOffset, revision, stateBatches }
}

export function encodeDescribeShareGroupOffsetsResponsePartition(writer: Writer, message: DescribeShareGroupOffsetsResponsePartitionInput, version: number): void {
  const partitionIndex = message.partitionIndex
  writer.int32(partitionIndex)
  const startOffset = message.startOffset
  writer.int64(startOffset)
  const leaderEpoch = message.leaderEpoch
  writer.int32(leaderEpoch)
  const lag = message.lag ?? -1
  if (version >= 1) {
    writer.int64(lag)
  }
  const errorCode = message.errorCode
  writer.int16(errorCode)
  const errorMessage = message.errorMessage ?? null
  writer.compactNullableString(errorMessage)
  const notes = message.notes ?? []
  const seenEndOffset = message.seenEndOffset ?? -1
  const revision = message.revision ?? ''
  const stateBatches = message.stateBatches ?? []
  {
    const hasNotes = notes.length !== 0
    const hasSeenEndOffset = seenEndOffset !== -1
    const hasRevision = revision !== ''
    const hasStateBatches = stateBatches.length !== 0
    writer.uvarint((hasNotes ? 1 : 0) + (hasSeenEndOffset ? 1 : 0) + (hasRevision ? 1 : 0) + (hasStateBatches ? 1 : 0))
    if (hasNotes) {
      const start = writer.beginTaggedField(10001)
      writer.compactArrayCount(notes.length)
      for (const element of notes) encodeRecordNote(writer, element, version)
      writer.finishTaggedField(start)
    }
    if (hasSeenEndOffset) {
      const start = writer.beginTaggedField(10003)
      writer.int64(seenEndOffset)
      writer.finishTaggedField(start)
    }
    if (hasRevision) {
      const start = writer.beginTaggedField(10004)
      writer.compactString(revision)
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

export const DescribeShareGroupOffsetsApi: Api<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsRequestInput, DescribeShareGroupOffsetsResponse, DescribeShareGroupOffsetsResponseInput> = {
  key: 90,
  name: 'DescribeShareGroupOffsets',
  versions: { min: 0, max: 1 },
  flexibleFrom: 0,
  decodeRequest: decodeDescribeShareGroupOffsetsRequest,
  encodeRequest: encodeDescribeShareGroupOffsetsRequest,
  decodeResponse: decodeDescribeShareGroupOffsetsResponse,
  encodeResponse: encodeDescribeShareGroupOffsetsResponse
}
