// Generated from src/schema/messages/share-group-current-member-assignment-value.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface ShareGroupCurrentMemberAssignmentValue {
  readonly memberEpoch: number
  readonly previousMemberEpoch: number
  readonly state: number
  readonly assignedPartitions: readonly TopicPartitions[]
}

export type ShareGroupCurrentMemberAssignmentValueInput = ShareGroupCurrentMemberAssignmentValue

export interface TopicPartitions {
  readonly topicId: string
  readonly partitions: readonly number[]
}

export type TopicPartitionsInput = TopicPartitions

export function decodeShareGroupCurrentMemberAssignmentValue(reader: Reader, version: number): ShareGroupCurrentMemberAssignmentValue {
  checkVersion('ShareGroupCurrentMemberAssignmentValue', version, 0, 0)
  const memberEpoch = reader.int32()
  const previousMemberEpoch = reader.int32()
  const state = reader.int8()
  const assignedPartitions: TopicPartitions[] = []
  for (let left = reader.compactArrayCount(18); left > 0; left--) assignedPartitions.push(decodeTopicPartitions(reader, version))
  reader.skipTaggedFields()
  return { memberEpoch, previousMemberEpoch, state, assignedPartitions }
}

export function encodeShareGroupCurrentMemberAssignmentValue(writer: Writer, message: ShareGroupCurrentMemberAssignmentValueInput, version: number): void {
  checkVersion('ShareGroupCurrentMemberAssignmentValue', version, 0, 0)
  const memberEpoch = message.memberEpoch
  writer.int32(memberEpoch)
  const previousMemberEpoch = message.previousMemberEpoch
  writer.int32(previousMemberEpoch)
  const state = message.state
  writer.int8(state)
  const assignedPartitions = message.assignedPartitions
  writer.compactArrayCount(assignedPartitions.length)
  for (const element of assignedPartitions) encodeTopicPartitions(writer, element, version)
  writer.uvarint(0)
}

export function decodeTopicPartitions(reader: Reader, _version: number): TopicPartitions {
  const topicId = reader.uuid()
  const partitions: number[] = []
  for (let left = reader.compactArrayCount(4); left > 0; left--) partitions.push(reader.int32())
  reader.skipTaggedFields()
  return { topicId, partitions }
}

export function encodeTopicPartitions(writer: Writer, message: TopicPartitionsInput, _version: number): void {
  const topicId = message.topicId
  writer.uuid(topicId)
  const partitions = message.partitions
  writer.compactArrayCount(partitions.length)
  for (const element of partitions) writer.int32(element)
  writer.uvarint(0)
}

export const ShareGroupCurrentMemberAssignmentValueVersions = { min: 0, max: 0 } as const
