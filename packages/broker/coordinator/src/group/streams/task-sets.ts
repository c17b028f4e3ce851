import type { TaskIds } from '@gregor/protocol/messages/streams-group-heartbeat'
import type { TopicsView } from '../cluster-view.ts'
import { type Assignment, assignmentOf, union } from '../consumer/assignment.ts'
import { taskLists, type Tasks, type TaskSet, taskSetOf } from './assignors/tasks.ts'
import { inputTopics, type Topology } from './topology/topology.ts'

export interface TaskLists {
  readonly activeTasks: readonly TaskIds[]
  readonly standbyTasks: readonly TaskIds[]
  readonly warmupTasks: readonly TaskIds[]
}

export const listsOfRoles = ({ active, standby, warmup }: Tasks): TaskLists => ({
  activeTasks: taskLists(active),
  standbyTasks: taskLists(standby),
  warmupTasks: taskLists(warmup)
})

export const tasksOfLists = ({ activeTasks, standbyTasks, warmupTasks }: TaskLists): Tasks => ({
  active: taskSetOf(activeTasks),
  standby: taskSetOf(standbyTasks),
  warmup: taskSetOf(warmupTasks)
})

/** Applies a set operation to each of the three roles. */
export const byRole = (operation: (left: TaskSet, right: TaskSet) => TaskSet, left: Tasks, right: Tasks): Tasks => ({
  active: operation(left.active, right.active),
  standby: operation(left.standby, right.standby),
  warmup: operation(left.warmup, right.warmup)
})

export const hasTasks = ({ active, standby, warmup }: Tasks): boolean => active.size + standby.size + warmup.size > 0

export const inAnyRole = ({ active, standby, warmup }: Tasks): TaskSet => union(active, union(standby, warmup))

/** Returns the partitions that tasks read, by topic id. An input topic may have fewer partitions than there are tasks. */
export function partitionsOfTasks({ subtopologies }: Topology, topics: TopicsView, tasks: TaskSet): Assignment {
  return assignmentOf(
    subtopologies.flatMap((subtopology) => {
      const numbers = tasks.get(subtopology.subtopologyId)
      if (numbers === undefined) return []
      return inputTopics(subtopology).flatMap((name) => {
        const topic = topics.byName(name)
        return topic ? { topicId: topic.id, partitions: numbers.filter((number) => number < topic.partitionCount) } : []
      })
    })
  )
}
