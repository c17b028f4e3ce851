// Generated from src/schema/messages/streams-group-target-assignment-member-value.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface StreamsGroupTargetAssignmentMemberValue {
  readonly activeTasks: readonly TaskIds[]
  readonly standbyTasks: readonly TaskIds[]
  readonly warmupTasks: readonly TaskIds[]
}

export type StreamsGroupTargetAssignmentMemberValueInput = StreamsGroupTargetAssignmentMemberValue

export interface TaskIds {
  readonly subtopologyId: string
  readonly partitions: readonly number[]
}

export type TaskIdsInput = TaskIds

export function decodeStreamsGroupTargetAssignmentMemberValue(reader: Reader, version: number): StreamsGroupTargetAssignmentMemberValue {
  checkVersion('StreamsGroupTargetAssignmentMemberValue', version, 0, 0)
  const activeTasks: TaskIds[] = []
  for (let left = reader.compactArrayCount(3); left > 0; left--) activeTasks.push(decodeTaskIds(reader, version))
  const standbyTasks: TaskIds[] = []
  for (let left = reader.compactArrayCount(3); left > 0; left--) standbyTasks.push(decodeTaskIds(reader, version))
  const warmupTasks: TaskIds[] = []
  for (let left = reader.compactArrayCount(3); left > 0; left--) warmupTasks.push(decodeTaskIds(reader, version))
  reader.skipTaggedFields()
  return { activeTasks, standbyTasks, warmupTasks }
}

export function encodeStreamsGroupTargetAssignmentMemberValue(writer: Writer, message: StreamsGroupTargetAssignmentMemberValueInput, version: number): void {
  checkVersion('StreamsGroupTargetAssignmentMemberValue', version, 0, 0)
  const activeTasks = message.activeTasks
  writer.compactArrayCount(activeTasks.length)
  for (const element of activeTasks) encodeTaskIds(writer, element, version)
  const standbyTasks = message.standbyTasks
  writer.compactArrayCount(standbyTasks.length)
  for (const element of standbyTasks) encodeTaskIds(writer, element, version)
  const warmupTasks = message.warmupTasks
  writer.compactArrayCount(warmupTasks.length)
  for (const element of warmupTasks) encodeTaskIds(writer, element, version)
  writer.uvarint(0)
}

export function decodeTaskIds(reader: Reader, _version: number): TaskIds {
  const subtopologyId = reader.compactString()
  const partitions: number[] = []
  for (let left = reader.compactArrayCount(4); left > 0; left--) partitions.push(reader.int32())
  reader.skipTaggedFields()
  return { subtopologyId, partitions }
}

export function encodeTaskIds(writer: Writer, message: TaskIdsInput, _version: number): void {
  const subtopologyId = message.subtopologyId
  writer.compactString(subtopologyId)
  const partitions = message.partitions
  writer.compactArrayCount(partitions.length)
  for (const element of partitions) writer.int32(element)
  writer.uvarint(0)
}

export const StreamsGroupTargetAssignmentMemberValueVersions = { min: 0, max: 0 } as const
