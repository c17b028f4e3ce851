import type { Model, StickyMember, Task, Thread, WarmupSettings } from './model.ts'
import { isKnownOffset, offsetIn, type TaskSet } from './tasks.ts'

export type Reports = Pick<StickyMember, 'offsets' | 'endOffsets' | 'hasFinishedWarmup'>

/**
 * Keeps a running stateful task on its current member if the new owner would first have to restore the state. For up to
 * `replicas` such tasks, the new owner gets a warm-up task. The other tasks wait until a warm-up has finished.
 */
export function delayColdMoves({ tasks }: Model, { replicas, acceptableLag }: WarmupSettings): void {
  if (replicas === 0) return
  const cold = tasks.filter((task) => isColdMove(task, acceptableLag))
  const isWarming = ({ formerWarmup, copies }: Task): boolean => formerWarmup?.process === copies[0]!.process
  // Warm-ups in progress go first, so that their work is not thrown away.
  const queue = cold.filter(isWarming).concat(cold.filter((task) => !isWarming(task)))
  queue.forEach((task, position) => {
    if (position < replicas) task.warmup = task.copies[0]
    task.copies = copiesWhileWaiting(task)
  })
}

/** Whether one of a member's warm-up tasks is ready to become active, which requires a new target assignment. */
export function isHandoverDue(warmup: TaskSet, reports: Reports, acceptableLag: number): boolean {
  for (const [subtopologyId, partitions] of warmup) {
    if (reports.endOffsets === undefined) return true
    if (partitions.some((partition) => lagOf(reports, subtopologyId, partition) <= acceptableLag)) return true
  }
  return false
}

function isColdMove(task: Task, acceptableLag: number): boolean {
  const { runner, formerOwner, formerWarmup, subtopologyId, partition } = task
  const owner = task.copies[0]!
  // A process cannot hold two copies of a task, so a task that moves within a process gets no warm-up.
  if (!task.stateful || runner === undefined || runner.process === owner.process) return false
  // If the previous target assignment already gave the task to this owner, the handover is already in progress.
  if (owner === formerOwner || owner.member.endOffsets === undefined) return false
  const isCaughtUp = ({ process, member }: Thread): boolean =>
    process === owner.process && lagOf(member, subtopologyId, partition) <= acceptableLag
  return !task.formerStandbys.some(isCaughtUp) && !(formerWarmup !== undefined && isCaughtUp(formerWarmup))
}

/**
 * A task whose move is delayed also keeps its previous standbys. The new assignment may have planned a standby on the
 * member that still runs the task, and that member cannot hold both.
 */
function copiesWhileWaiting({ runner, warmup, formerStandbys, copies }: Task): Thread[] {
  const kept = [runner!]
  for (const thread of formerStandbys.concat(copies.slice(1))) {
    const isTaken = thread.process === warmup?.process || kept.some(({ process }) => process === thread.process)
    if (!isTaken && kept.length < copies.length) kept.push(thread)
  }
  return kept
}

const lagOf = (reports: Reports, subtopologyId: string, partition: number): number =>
  reports.hasFinishedWarmup?.(subtopologyId, partition) === true ? 0 : reportedLag(reports, subtopologyId, partition)

/** Returns Infinity if the member has not reported both offsets of the task. */
export function reportedLag({ offsets, endOffsets = [] }: Reports, subtopologyId: string, partition: number): number {
  const endOffset = offsetIn(endOffsets, subtopologyId, partition) ?? -1
  if (!isKnownOffset(endOffset)) return Infinity
  const offset = offsetIn(offsets, subtopologyId, partition) ?? -1
  return isKnownOffset(offset) ? endOffset - offset : Infinity
}
