// Generated from src/schema/messages/streams-group-current-member-assignment-value.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface StreamsGroupCurrentMemberAssignmentValue {
  readonly memberEpoch: number
  readonly previousMemberEpoch: number
  readonly state: number
  readonly activeTasks: readonly TaskIds[]
  readonly standbyTasks: readonly TaskIds[]
  readonly warmupTasks: readonly TaskIds[]
  readonly activeTasksPendingRevocation: readonly TaskIds[]
  readonly standbyTasksPendingRevocation: readonly TaskIds[]
  readonly warmupTasksPendingRevocation: readonly TaskIds[]
}

export interface StreamsGroupCurrentMemberAssignmentValueInput {
  readonly memberEpoch: number
  readonly previousMemberEpoch: number
  readonly state: number
  readonly activeTasks: readonly TaskIdsInput[]
  readonly standbyTasks: readonly TaskIdsInput[]
  readonly warmupTasks: readonly TaskIdsInput[]
  readonly activeTasksPendingRevocation: readonly TaskIdsInput[]
  readonly standbyTasksPendingRevocation: readonly TaskIdsInput[]
  readonly warmupTasksPendingRevocation: readonly TaskIdsInput[]
}

export interface TaskIds {
  readonly subtopologyId: string
  readonly partitions: readonly number[]
  /** tag 0 */
  readonly assignmentEpochs: readonly number[] | null
}

export interface TaskIdsInput {
  readonly subtopologyId: string
  readonly partitions: readonly number[]
  readonly assignmentEpochs?: readonly number[] | null | undefined
}

export function decodeStreamsGroupCurrentMemberAssignmentValue(reader: Reader, version: number): StreamsGroupCurrentMemberAssignmentValue {
  checkVersion('StreamsGroupCurrentMemberAssignmentValue', version, 0, 0)
  const memberEpoch = reader.int32()
  const previousMemberEpoch = reader.int32()
  const state = reader.int8()
  const activeTasks: TaskIds[] = []
  for (let left = reader.compactArrayCount(3); left > 0; left--) activeTasks.push(decodeTaskIds(reader, version))
  const standbyTasks: TaskIds[] = []
  for (let left = reader.compactArrayCount(3); left > 0; left--) standbyTasks.push(decodeTaskIds(reader, version))
  const warmupTasks: TaskIds[] = []
  for (let left = reader.compactArrayCount(3); left > 0; left--) warmupTasks.push(decodeTaskIds(reader, version))
  const activeTasksPendingRevocation: TaskIds[] = []
  for (let left = reader.compactArrayCount(3); left > 0; left--) activeTasksPendingRevocation.push(decodeTaskIds(reader, version))
  const standbyTasksPendingRevocation: TaskIds[] = []
  for (let left = reader.compactArrayCount(3); left > 0; left--) standbyTasksPendingRevocation.push(decodeTaskIds(reader, version))
  const warmupTasksPendingRevocation: TaskIds[] = []
  for (let left = reader.compactArrayCount(3); left > 0; left--) warmupTasksPendingRevocation.push(decodeTaskIds(reader, version))
  reader.skipTaggedFields()
  return { memberEpoch, previousMemberEpoch, state, activeTasks, standbyTasks, warmupTasks, activeTasksPendingRevocation, standbyTasksPendingRevocation, warmupTasksPendingRevocation }
}

export function encodeStreamsGroupCurrentMemberAssignmentValue(writer: Writer, message: StreamsGroupCurrentMemberAssignmentValueInput, version: number): void {
  checkVersion('StreamsGroupCurrentMemberAssignmentValue', version, 0, 0)
  const memberEpoch = message.memberEpoch
  writer.int32(memberEpoch)
  const previousMemberEpoch = message.previousMemberEpoch
  writer.int32(previousMemberEpoch)
  const state = message.state
  writer.int8(state)
  const activeTasks = message.activeTasks
  writer.compactArrayCount(activeTasks.length)
  for (const element of activeTasks) encodeTaskIds(writer, element, version)
  const standbyTasks = message.standbyTasks
  writer.compactArrayCount(standbyTasks.length)
  for (const element of standbyTasks) encodeTaskIds(writer, element, version)
  const warmupTasks = message.warmupTasks
  writer.compactArrayCount(warmupTasks.length)
  for (const element of warmupTasks) encodeTaskIds(writer, element, version)
  const activeTasksPendingRevocation = message.activeTasksPendingRevocation
  writer.compactArrayCount(activeTasksPendingRevocation.length)
  for (const element of activeTasksPendingRevocation) encodeTaskIds(writer, element, version)
  const standbyTasksPendingRevocation = message.standbyTasksPendingRevocation
  writer.compactArrayCount(standbyTasksPendingRevocation.length)
  for (const element of standbyTasksPendingRevocation) encodeTaskIds(writer, element, version)
  const warmupTasksPendingRevocation = message.warmupTasksPendingRevocation
  writer.compactArrayCount(warmupTasksPendingRevocation.length)
  for (const element of warmupTasksPendingRevocation) encodeTaskIds(writer, element, version)
  writer.uvarint(0)
}

export function decodeTaskIds(reader: Reader, _version: number): TaskIds {
  const subtopologyId = reader.compactString()
  const partitions: number[] = []
  for (let left = reader.compactArrayCount(4); left > 0; left--) partitions.push(reader.int32())
  let assignmentEpochs: number[] | null = null
  for (let left = reader.taggedFieldCount(), tag = -1; left > 0; left--) {
    tag = reader.tag(tag)
    const end = reader.taggedFieldEnd()
    switch (tag) {
      case 0: {
        {
          const count = reader.compactNullableArrayCount(4)
          if (count < 0) assignmentEpochs = null
          else {
            assignmentEpochs = []
            for (let left = count; left > 0; left--) assignmentEpochs.push(reader.int32())
          }
        }
        reader.finishTaggedField(end)
        break
      }
      default:
        reader.skipTaggedField(end)
    }
  }
  return { subtopologyId, partitions, assignmentEpochs }
}

export function encodeTaskIds(writer: Writer, message: TaskIdsInput, _version: number): void {
  const subtopologyId = message.subtopologyId
  writer.compactString(subtopologyId)
  const partitions = message.partitions
  writer.compactArrayCount(partitions.length)
  for (const element of partitions) writer.int32(element)
  const assignmentEpochs = message.assignmentEpochs ?? null
  {
    const hasAssignmentEpochs = assignmentEpochs !== null
    writer.uvarint((hasAssignmentEpochs ? 1 : 0))
    if (hasAssignmentEpochs) {
      const start = writer.beginTaggedField(0)
      writer.compactArrayCount(assignmentEpochs === null ? -1 : assignmentEpochs.length)
      if (assignmentEpochs !== null) for (const element of assignmentEpochs) writer.int32(element)
      writer.finishTaggedField(start)
    }
  }
}

export const StreamsGroupCurrentMemberAssignmentValueVersions = { min: 0, max: 0 } as const
