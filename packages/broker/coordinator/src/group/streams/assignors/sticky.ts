import { placeActiveTasks } from './active-tasks.ts'
import { buildModel, type Model, type StickyInput, type Task } from './model.ts'
import { placeStandbyTasks } from './standby-tasks.ts'
import type { Tasks } from './tasks.ts'
import { delayColdMoves } from './warmups.ts'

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
  if (input.warmups !== undefined) delayColdMoves(model, input.warmups)
  let statefulTasks = 0
  for (const { stateful, taskCount } of input.subtopologies.values()) if (stateful) statefulTasks += taskCount
  return { assignments: assignmentsOf(model), missingStandbys: statefulTasks * (input.standbyReplicas - replicas) }
}

type Lists = Map<string, number[]>

function assignmentsOf({ threads, tasks }: Model): Map<string, Tasks> {
  const assignments = new Map<string, Record<keyof Tasks, Lists>>()
  for (const { member } of threads) {
    assignments.set(member.memberId, { active: new Map(), standby: new Map(), warmup: new Map() })
  }
  tasks.forEach((task) => {
    const { copies, warmup } = task
    for (let index = 0; index < copies.length; index++) {
      const lists = assignments.get(copies[index]!.member.memberId)!
      append(index === 0 ? lists.active : lists.standby, task)
    }
    if (warmup !== undefined) append(assignments.get(warmup.member.memberId)!.warmup, task)
  })
  return assignments
}

function append(lists: Lists, { subtopologyId, partition }: Task): void {
  const partitions = lists.get(subtopologyId)
  if (partitions === undefined) lists.set(subtopologyId, [partition])
  else partitions.push(partition)
}
