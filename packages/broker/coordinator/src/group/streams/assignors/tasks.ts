import type { TaskIds, TaskOffset } from '@gregor/protocol/messages/streams-group-heartbeat'
import { type Assignment, assignmentOf, NO_PARTITIONS, sameAssignment } from '../../consumer/assignment.ts'

/**
 * Sorted partition numbers by subtopology id. This is the same type as a consumer group assignment, so the same set
 * operations can be used.
 */
export type TaskSet = Assignment

export interface Tasks {
  readonly active: TaskSet
  readonly standby: TaskSet
  readonly warmup: TaskSet
}

/** For each task, the sum of the offsets of its changelog partitions, as a member reports it. */
export type TaskOffsets = readonly TaskOffset[]

export const NO_TASKS: Tasks = { active: NO_PARTITIONS, standby: NO_PARTITIONS, warmup: NO_PARTITIONS }

export const taskSetOf = (lists: readonly TaskIds[]): TaskSet =>
  assignmentOf(lists.map(({ subtopologyId, partitions }) => ({ topicId: subtopologyId, partitions })))

export const taskLists = (tasks: TaskSet): TaskIds[] =>
  Array.from(tasks, ([subtopologyId, partitions]) => ({ subtopologyId, partitions }))

export const sameTasks = (left: Tasks, right: Tasks): boolean =>
  sameAssignment(left.active, right.active) &&
  sameAssignment(left.standby, right.standby) &&
  sameAssignment(left.warmup, right.warmup)

/** Clients send a negative number or the largest int64 if they do not know an offset. */
export const isKnownOffset = (offset: number): boolean => offset >= 0 && offset <= Number.MAX_SAFE_INTEGER

export const offsetIn = (list: TaskOffsets, subtopologyId: string, partition: number): number | undefined =>
  list.find((entry) => entry.partition === partition && entry.subtopologyId === subtopologyId)?.offset
