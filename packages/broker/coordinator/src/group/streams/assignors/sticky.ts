import { NO_PARTITIONS } from '../../consumer/assignment.ts'
import { placeActiveTasks } from './active-tasks.ts'
import { buildModel, type Model, type StickyInput, type Thread } from './model.ts'
import { placeStandbyTasks } from './standby-tasks.ts'
import type { Tasks } from './tasks.ts'

interface StickyResult {
  readonly assignments: ReadonlyMap<string, Tasks>
  /** The number of standbys that were left out because the application has too few processes. */
  readonly missingStandbys: number
}

/**
 * The `sticky` assignor of KIP-1071. It balances the tasks and moves as little state as it can. The result does not
 * depend on the order of the input, so another broker computes the same target.
 */
export function assignSticky(input: StickyInput): StickyResult {
  if (input.members.length === 0) return { assignments: new Map(), missingStandbys: 0 }
  const model = buildModel(input)
  placeActiveTasks(model)
  const replicas = Math.min(input.standbyReplicas, model.processes.length - 1)
  if (replicas > 0) placeStandbyTasks(model, replicas)
  let statefulTasks = 0
  for (const { stateful, taskCount } of input.subtopologies.values()) if (stateful) statefulTasks += taskCount
  return { assignments: assignmentsOf(model), missingStandbys: statefulTasks * (input.standbyReplicas - replicas) }
}

function assignmentsOf({ threads, tasks }: Model): Map<string, Tasks> {
  type Lists = Map<string, number[]>
  const byThread = new Map<Thread, { active: Lists; standby: Lists }>()
  const assignments = new Map<string, Tasks>()
  for (const thread of threads) {
    const lists = { active: new Map(), standby: new Map(), warmup: NO_PARTITIONS }
    byThread.set(thread, lists)
    assignments.set(thread.member.memberId, lists)
  }
  tasks.forEach(({ subtopologyId, partition, copies }) => {
    for (let index = 0; index < copies.length; index++) {
      const lists = byThread.get(copies[index]!)!
      const role = index === 0 ? lists.active : lists.standby
      const partitions = role.get(subtopologyId)
      if (partitions === undefined) role.set(subtopologyId, [partition])
      else partitions.push(partition)
    }
  })
  return assignments
}
