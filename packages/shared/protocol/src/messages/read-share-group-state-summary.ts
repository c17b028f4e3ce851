// Generated from src/schema/messages/read-share-group-state-summary.ts by `npm run generate`; edit that and generate again.

import type { Api } from '../api.ts'
import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface ReadShareGroupStateSummaryRequest {
  readonly groupId: string
  readonly topics: readonly ReadStateSummaryData[]
}

export type ReadShareGroupStateSummaryRequestInput = ReadShareGroupStateSummaryRequest

export interface ReadStateSummaryData {
  readonly topicId: string
  readonly partitions: readonly PartitionData[]
}

export type ReadStateSummaryDataInput = ReadStateSummaryData

export interface PartitionData {
  readonly partition: number
  readonly leaderEpoch: number
}

export type PartitionDataInput = PartitionData

export interface ReadShareGroupStateSummaryResponse {
  readonly results: readonly ReadStateSummaryResult[]
}

export interface ReadShareGroupStateSummaryResponseInput {
  readonly results: readonly ReadStateSummaryResultInput[]
}

export interface ReadStateSummaryResult {
  readonly topicId: string
  readonly partitions: readonly PartitionResult[]
}

export interface ReadStateSummaryResultInput {
  readonly topicId: string
  readonly partitions: readonly PartitionResultInput[]
}

export interface PartitionResult {
  readonly partition: number
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly stateEpoch: number
  readonly leaderEpoch: number
  readonly startOffset: number
  /** v1 */
  readonly deliveryCompleteCount: number
  /** tag 10000 */
  readonly logEpochs: readonly LogEpoch[]
  /** tag 10003 */
  readonly seenEndOffset: number
  /** tag 10004 */
  readonly revision: string
}

export interface PartitionResultInput {
  readonly partition: number
  readonly errorCode: number
  readonly errorMessage?: string | null | undefined
  readonly stateEpoch: number
  readonly leaderEpoch: number
  readonly startOffset: number
  readonly deliveryCompleteCount?: number | undefined
  readonly logEpochs?: readonly LogEpochInput[] | undefined
  readonly seenEndOffset?: number | undefined
  readonly revision?: string | undefined
}

export interface LogEpoch {
  readonly epoch: number
  readonly startOffset: number
}

export type LogEpochInput = LogEpoch

export function decodeReadShareGroupStateSummaryRequest(reader: Reader, version: number): ReadShareGroupStateSummaryRequest {
  checkVersion('ReadShareGroupStateSummaryRequest', version, 0, 1)
  const groupId = reader.compactString()
  const topics: ReadStateSummaryData[] = []
  for (let left = reader.compactArrayCount(18); left > 0; left--) topics.push(decodeReadStateSummaryData(reader, version))
  reader.skipTaggedFields()
  return { groupId, topics }
}

export function encodeReadShareGroupStateSummaryRequest(writer: Writer, message: ReadShareGroupStateSummaryRequestInput, version: number): void {
  checkVersion('ReadShareGroupStateSummaryRequest', version, 0, 1)
  const groupId = message.groupId
  writer.compactString(groupId)
  const topics = message.topics
  writer.compactArrayCount(topics.length)
  for (const element of topics) encodeReadStateSummaryData(writer, element, version)
  writer.uvarint(0)
}

export function decodeReadStateSummaryData(reader: Reader, version: number): ReadStateSummaryData {
  const topicId = reader.uuid()
  const partitions: PartitionData[] = []
  for (let left = reader.compactArrayCount(9); left > 0; left--) partitions.push(decodePartitionData(reader, version))
  reader.skipTaggedFields()
  return { topicId, partitions }
}

export function encodeReadStateSummaryData(writer: Writer, message: ReadStateSummaryDataInput, version: number): void {
  const topicId = message.topicId
  writer.uuid(topicId)
  const partitions = message.partitions
  writer.compactArrayCount(partitions.length)
  for (const element of partitions) encodePartitionData(writer, element, version)
  writer.uvarint(0)
}

export function decodePartitionData(reader: Reader, _version: number): PartitionData {
  const partition = reader.int32()
  const leaderEpoch = reader.int32()
  reader.skipTaggedFields()
  return { partition, leaderEpoch }
}

export function encodePartitionData(writer: Writer, message: PartitionDataInput, _version: number): void {
  const partition = message.partition
  writer.int32(partition)
  const leaderEpoch = message.leaderEpoch
  writer.int32(leaderEpoch)
  writer.uvarint(0)
}

export function decodeReadShareGroupStateSummaryResponse(reader: Reader, version: number): ReadShareGroupStateSummaryResponse {
  checkVersion('ReadShareGroupStateSummaryResponse', version, 0, 1)
  const results: ReadStateSummaryResult[] = []
  for (let left = reader.compactArrayCount(18); left > 0; left--) results.push(decodeReadStateSummaryResult(reader, version))
  reader.skipTaggedFields()
  return { results }
}

export function encodeReadShareGroupStateSummaryResponse(writer: Writer, message: ReadShareGroupStateSummaryResponseInput, version: number): void {
  checkVersion('ReadShareGroupStateSummaryResponse', version, 0, 1)
  const results = message.results
  writer.compactArrayCount(results.length)
  for (const element of results) encodeReadStateSummaryResult(writer, element, version)
  writer.uvarint(0)
}

export function decodeReadStateSummaryResult(reader: Reader, version: number): ReadStateSummaryResult {
  const topicId = reader.uuid()
  const partitions: PartitionResult[] = []
  for (let left = reader.compactArrayCount(24); left > 0; left--) partitions.push(decodePartitionResult(reader, version))
  reader.skipTaggedFields()
  return { topicId, partitions }
}

export function encodeReadStateSummaryResult(writer: Writer, message: ReadStateSummaryResultInput, version: number): void {
  const topicId = message.topicId
  writer.uuid(topicId)
  const partitions = message.partitions
  writer.compactArrayCount(partitions.length)
  for (const element of partitions) encodePartitionResult(writer, element, version)
  writer.uvarint(0)
}

export function decodePartitionResult(reader: Reader, version: number): PartitionResult {
  const partition = reader.int32()
  const errorCode = reader.int16()
  const errorMessage = reader.compactNullableString()
  const stateEpoch = reader.int32()
  const leaderEpoch = reader.int32()
  const startOffset = reader.int64()
  const deliveryCompleteCount: number = version >= 1 ? reader.int32() : -1
  let logEpochs: LogEpoch[] = []
  let seenEndOffset: number = -1
  let revision: string = ''
  for (let left = reader.taggedFieldCount(), tag = -1; left > 0; left--) {
    tag = reader.tag(tag)
    const end = reader.taggedFieldEnd()
    switch (tag) {
      case 10000: {
        logEpochs = []
        for (let left = reader.compactArrayCount(13); left > 0; left--) logEpochs.push(decodeLogEpoch(reader, version))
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
      default:
        reader.skipTaggedField(end)
    }
  }
  return { partition, errorCode, errorMessage, stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount, logEpochs, seenEndOffset, revision }
}

export function encodePartitionResult(writer: Writer, message: PartitionResultInput, version: number): void {
  const partition = message.partition
  writer.int32(partition)
  const errorCode = message.errorCode
  writer.int16(errorCode)
  const errorMessage = message.errorMessage ?? null
  writer.compactNullableString(errorMessage)
  const stateEpoch = message.stateEpoch
  writer.int32(stateEpoch)
  const leaderEpoch = message.leaderEpoch
  writer.int32(leaderEpoch)
  const startOffset = message.startOffset
  writer.int64(startOffset)
  const deliveryCompleteCount = message.deliveryCompleteCount ?? -1
  if (version >= 1) {
    writer.int32(deliveryCompleteCount)
  }
  const logEpochs = message.logEpochs ?? []
  const seenEndOffset = message.seenEndOffset ?? -1
  const revision = message.revision ?? ''
  {
    const hasLogEpochs = logEpochs.length !== 0
    const hasSeenEndOffset = seenEndOffset !== -1
    const hasRevision = revision !== ''
    writer.uvarint((hasLogEpochs ? 1 : 0) + (hasSeenEndOffset ? 1 : 0) + (hasRevision ? 1 : 0))
    if (hasLogEpochs) {
      const start = writer.beginTaggedField(10000)
      writer.compactArrayCount(logEpochs.length)
      for (const element of logEpochs) encodeLogEpoch(writer, element, version)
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
  }
}

export function decodeLogEpoch(reader: Reader, _version: number): LogEpoch {
  const epoch = reader.int32()
  const startOffset = reader.int64()
  reader.skipTaggedFields()
  return { epoch, startOffset }
}

export function encodeLogEpoch(writer: Writer, message: LogEpochInput, _version: number): void {
  const epoch = message.epoch
  writer.int32(epoch)
  const startOffset = message.startOffset
  writer.int64(startOffset)
  writer.uvarint(0)
}

export const ReadShareGroupStateSummaryApi: Api<ReadShareGroupStateSummaryRequest, ReadShareGroupStateSummaryRequestInput, ReadShareGroupStateSummaryResponse, ReadShareGroupStateSummaryResponseInput> = {
  key: 87,
  name: 'ReadShareGroupStateSummary',
  versions: { min: 0, max: 1 },
  flexibleFrom: 0,
  decodeRequest: decodeReadShareGroupStateSummaryRequest,
  encodeRequest: encodeReadShareGroupStateSummaryRequest,
  decodeResponse: decodeReadShareGroupStateSummaryResponse,
  encodeResponse: encodeReadShareGroupStateSummaryResponse
}
