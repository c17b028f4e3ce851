// Generated from src/schema/messages/share-group-state-partition-metadata-value.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface ShareGroupStatePartitionMetadataValue {
  readonly initializingTopics: readonly TopicPartitionsInfo[]
  readonly initializedTopics: readonly TopicPartitionsInfo[]
  readonly deletingTopics: readonly TopicInfo[]
}

export type ShareGroupStatePartitionMetadataValueInput = ShareGroupStatePartitionMetadataValue

export interface TopicPartitionsInfo {
  readonly topicId: string
  readonly topicName: string
  readonly partitions: readonly number[]
}

export type TopicPartitionsInfoInput = TopicPartitionsInfo

export interface TopicInfo {
  readonly topicId: string
  readonly topicName: string
}

export type TopicInfoInput = TopicInfo

export function decodeShareGroupStatePartitionMetadataValue(reader: Reader, version: number): ShareGroupStatePartitionMetadataValue {
  checkVersion('ShareGroupStatePartitionMetadataValue', version, 0, 0)
  const initializingTopics: TopicPartitionsInfo[] = []
  for (let left = reader.compactArrayCount(19); left > 0; left--) initializingTopics.push(decodeTopicPartitionsInfo(reader, version))
  const initializedTopics: TopicPartitionsInfo[] = []
  for (let left = reader.compactArrayCount(19); left > 0; left--) initializedTopics.push(decodeTopicPartitionsInfo(reader, version))
  const deletingTopics: TopicInfo[] = []
  for (let left = reader.compactArrayCount(18); left > 0; left--) deletingTopics.push(decodeTopicInfo(reader, version))
  reader.skipTaggedFields()
  return { initializingTopics, initializedTopics, deletingTopics }
}

export function encodeShareGroupStatePartitionMetadataValue(writer: Writer, message: ShareGroupStatePartitionMetadataValueInput, version: number): void {
  checkVersion('ShareGroupStatePartitionMetadataValue', version, 0, 0)
  const initializingTopics = message.initializingTopics
  writer.compactArrayCount(initializingTopics.length)
  for (const element of initializingTopics) encodeTopicPartitionsInfo(writer, element, version)
  const initializedTopics = message.initializedTopics
  writer.compactArrayCount(initializedTopics.length)
  for (const element of initializedTopics) encodeTopicPartitionsInfo(writer, element, version)
  const deletingTopics = message.deletingTopics
  writer.compactArrayCount(deletingTopics.length)
  for (const element of deletingTopics) encodeTopicInfo(writer, element, version)
  writer.uvarint(0)
}

export function decodeTopicPartitionsInfo(reader: Reader, _version: number): TopicPartitionsInfo {
  const topicId = reader.uuid()
  const topicName = reader.compactString()
  const partitions: number[] = []
  for (let left = reader.compactArrayCount(4); left > 0; left--) partitions.push(reader.int32())
  reader.skipTaggedFields()
  return { topicId, topicName, partitions }
}

export function encodeTopicPartitionsInfo(writer: Writer, message: TopicPartitionsInfoInput, _version: number): void {
  const topicId = message.topicId
  writer.uuid(topicId)
  const topicName = message.topicName
  writer.compactString(topicName)
  const partitions = message.partitions
  writer.compactArrayCount(partitions.length)
  for (const element of partitions) writer.int32(element)
  writer.uvarint(0)
}

export function decodeTopicInfo(reader: Reader, _version: number): TopicInfo {
  const topicId = reader.uuid()
  const topicName = reader.compactString()
  reader.skipTaggedFields()
  return { topicId, topicName }
}

export function encodeTopicInfo(writer: Writer, message: TopicInfoInput, _version: number): void {
  const topicId = message.topicId
  writer.uuid(topicId)
  const topicName = message.topicName
  writer.compactString(topicName)
  writer.uvarint(0)
}

export const ShareGroupStatePartitionMetadataValueVersions = { min: 0, max: 0 } as const
