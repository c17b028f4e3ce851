// Generated from src/schema/messages/streams-group-topology-value.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface StreamsGroupTopologyValue {
  readonly epoch: number
  readonly subtopologies: readonly Subtopology[]
}

export type StreamsGroupTopologyValueInput = StreamsGroupTopologyValue

export interface Subtopology {
  readonly subtopologyId: string
  readonly sourceTopics: readonly string[]
  readonly sourceTopicRegex: readonly string[]
  readonly stateChangelogTopics: readonly TopicInfo[]
  readonly repartitionSinkTopics: readonly string[]
  readonly repartitionSourceTopics: readonly TopicInfo[]
  readonly copartitionGroups: readonly CopartitionGroup[]
}

export type SubtopologyInput = Subtopology

export interface TopicInfo {
  readonly name: string
  readonly partitions: number
  readonly replicationFactor: number
  readonly topicConfigs: readonly TopicConfig[]
}

export type TopicInfoInput = TopicInfo

export interface TopicConfig {
  readonly key: string
  readonly value: string
}

export type TopicConfigInput = TopicConfig

export interface CopartitionGroup {
  readonly sourceTopics: readonly number[]
  readonly sourceTopicRegex: readonly number[]
  readonly repartitionSourceTopics: readonly number[]
}

export type CopartitionGroupInput = CopartitionGroup

export function decodeStreamsGroupTopologyValue(reader: Reader, version: number): StreamsGroupTopologyValue {
  checkVersion('StreamsGroupTopologyValue', version, 0, 0)
  const epoch = reader.int32()
  const subtopologies: Subtopology[] = []
  for (let left = reader.compactArrayCount(8); left > 0; left--) subtopologies.push(decodeSubtopology(reader, version))
  reader.skipTaggedFields()
  return { epoch, subtopologies }
}

export function encodeStreamsGroupTopologyValue(writer: Writer, message: StreamsGroupTopologyValueInput, version: number): void {
  checkVersion('StreamsGroupTopologyValue', version, 0, 0)
  const epoch = message.epoch
  writer.int32(epoch)
  const subtopologies = message.subtopologies
  writer.compactArrayCount(subtopologies.length)
  for (const element of subtopologies) encodeSubtopology(writer, element, version)
  writer.uvarint(0)
}

export function decodeSubtopology(reader: Reader, version: number): Subtopology {
  const subtopologyId = reader.compactString()
  const sourceTopics: string[] = []
  for (let left = reader.compactArrayCount(1); left > 0; left--) sourceTopics.push(reader.compactString())
  const sourceTopicRegex: string[] = []
  for (let left = reader.compactArrayCount(1); left > 0; left--) sourceTopicRegex.push(reader.compactString())
  const stateChangelogTopics: TopicInfo[] = []
  for (let left = reader.compactArrayCount(9); left > 0; left--) stateChangelogTopics.push(decodeTopicInfo(reader, version))
  const repartitionSinkTopics: string[] = []
  for (let left = reader.compactArrayCount(1); left > 0; left--) repartitionSinkTopics.push(reader.compactString())
  const repartitionSourceTopics: TopicInfo[] = []
  for (let left = reader.compactArrayCount(9); left > 0; left--) repartitionSourceTopics.push(decodeTopicInfo(reader, version))
  const copartitionGroups: CopartitionGroup[] = []
  for (let left = reader.compactArrayCount(4); left > 0; left--) copartitionGroups.push(decodeCopartitionGroup(reader, version))
  reader.skipTaggedFields()
  return { subtopologyId, sourceTopics, sourceTopicRegex, stateChangelogTopics, repartitionSinkTopics, repartitionSourceTopics, copartitionGroups }
}

export function encodeSubtopology(writer: Writer, message: SubtopologyInput, version: number): void {
  const subtopologyId = message.subtopologyId
  writer.compactString(subtopologyId)
  const sourceTopics = message.sourceTopics
  writer.compactArrayCount(sourceTopics.length)
  for (const element of sourceTopics) writer.compactString(element)
  const sourceTopicRegex = message.sourceTopicRegex
  writer.compactArrayCount(sourceTopicRegex.length)
  for (const element of sourceTopicRegex) writer.compactString(element)
  const stateChangelogTopics = message.stateChangelogTopics
  writer.compactArrayCount(stateChangelogTopics.length)
  for (const element of stateChangelogTopics) encodeTopicInfo(writer, element, version)
  const repartitionSinkTopics = message.repartitionSinkTopics
  writer.compactArrayCount(repartitionSinkTopics.length)
  for (const element of repartitionSinkTopics) writer.compactString(element)
  const repartitionSourceTopics = message.repartitionSourceTopics
  writer.compactArrayCount(repartitionSourceTopics.length)
  for (const element of repartitionSourceTopics) encodeTopicInfo(writer, element, version)
  const copartitionGroups = message.copartitionGroups
  writer.compactArrayCount(copartitionGroups.length)
  for (const element of copartitionGroups) encodeCopartitionGroup(writer, element, version)
  writer.uvarint(0)
}

export function decodeTopicInfo(reader: Reader, version: number): TopicInfo {
  const name = reader.compactString()
  const partitions = reader.int32()
  const replicationFactor = reader.int16()
  const topicConfigs: TopicConfig[] = []
  for (let left = reader.compactArrayCount(3); left > 0; left--) topicConfigs.push(decodeTopicConfig(reader, version))
  reader.skipTaggedFields()
  return { name, partitions, replicationFactor, topicConfigs }
}

export function encodeTopicInfo(writer: Writer, message: TopicInfoInput, version: number): void {
  const name = message.name
  writer.compactString(name)
  const partitions = message.partitions
  writer.int32(partitions)
  const replicationFactor = message.replicationFactor
  writer.int16(replicationFactor)
  const topicConfigs = message.topicConfigs
  writer.compactArrayCount(topicConfigs.length)
  for (const element of topicConfigs) encodeTopicConfig(writer, element, version)
  writer.uvarint(0)
}

export function decodeTopicConfig(reader: Reader, _version: number): TopicConfig {
  const key = reader.compactString()
  const value = reader.compactString()
  reader.skipTaggedFields()
  return { key, value }
}

export function encodeTopicConfig(writer: Writer, message: TopicConfigInput, _version: number): void {
  const key = message.key
  writer.compactString(key)
  const value = message.value
  writer.compactString(value)
  writer.uvarint(0)
}

export function decodeCopartitionGroup(reader: Reader, _version: number): CopartitionGroup {
  const sourceTopics: number[] = []
  for (let left = reader.compactArrayCount(2); left > 0; left--) sourceTopics.push(reader.int16())
  const sourceTopicRegex: number[] = []
  for (let left = reader.compactArrayCount(2); left > 0; left--) sourceTopicRegex.push(reader.int16())
  const repartitionSourceTopics: number[] = []
  for (let left = reader.compactArrayCount(2); left > 0; left--) repartitionSourceTopics.push(reader.int16())
  reader.skipTaggedFields()
  return { sourceTopics, sourceTopicRegex, repartitionSourceTopics }
}

export function encodeCopartitionGroup(writer: Writer, message: CopartitionGroupInput, _version: number): void {
  const sourceTopics = message.sourceTopics
  writer.compactArrayCount(sourceTopics.length)
  for (const element of sourceTopics) writer.int16(element)
  const sourceTopicRegex = message.sourceTopicRegex
  writer.compactArrayCount(sourceTopicRegex.length)
  for (const element of sourceTopicRegex) writer.int16(element)
  const repartitionSourceTopics = message.repartitionSourceTopics
  writer.compactArrayCount(repartitionSourceTopics.length)
  for (const element of repartitionSourceTopics) writer.int16(element)
  writer.uvarint(0)
}

export const StreamsGroupTopologyValueVersions = { min: 0, max: 0 } as const
