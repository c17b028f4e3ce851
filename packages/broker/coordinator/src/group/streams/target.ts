import { intersect } from '../consumer/assignment.ts'
import { MemberEpoch } from '../consumer/heartbeat-checks.ts'
import type { GroupContext } from '../context.ts'
import type { Heartbeat } from './admit.ts'
import { assignSticky } from './assignors/sticky.ts'
import { NO_TASKS, sameTasks, type Tasks, type TaskSet } from './assignors/tasks.ts'
import { isHandoverDue } from './assignors/warmups.ts'
import { ASSIGNOR_NAME, assignmentConfigsOf, samePairs } from './config.ts'
import { samePlacement, sameStreamsMember } from './members.ts'
import { NOT_VALIDATED } from './records.ts'
import { reportedOffsets } from './reports.ts'
import { nextEpochRecord } from './streams-group.ts'
import { inAnyRole } from './task-sets.ts'

/** A member's target assignment, and its assignment epoch. */
export interface MemberTarget {
  readonly epoch: number
  readonly tasks: Tasks
  /** Set if a newer assignment has been postponed. */
  readonly delay?: { readonly remainingMs: number; readonly config: string }
}

/** Bumps the group epoch and computes a new target assignment if necessary. Returns this member's target. */
export function updateTarget(context: GroupContext, heartbeat: Heartbeat): MemberTarget {
  const { group, formerId, input } = heartbeat
  const epoch = updateEpoch(context, heartbeat)
  const tasks = group.target.get(formerId) ?? NO_TASKS
  // A new coordinator may plan warm-up tasks for a member before it learns that the member uses heartbeat version 0.
  // Omit those tasks until the next target assignment replaces them.
  const stored = {
    epoch: group.header.assignmentEpoch,
    tasks: input.version === 0 ? { ...tasks, warmup: NO_TASKS.warmup } : tasks
  }
  if (epoch <= stored.epoch) return stored
  const delay = delayOf(context, heartbeat)
  return delay === undefined ? { epoch, tasks: assign(context, heartbeat, epoch) } : { ...stored, delay }
}

/** Returns the group epoch, after bumping it if any input of the assignor has changed. */
function updateEpoch(context: GroupContext, heartbeat: Heartbeat): number {
  const { group, checked, config, records } = heartbeat
  const { header } = group
  const { metadataHash, problem, topology } = checked
  const validatedTopologyEpoch = problem === undefined ? topology.epoch : NOT_VALIDATED
  const lastAssignmentConfigs = assignmentConfigsOf(config)
  const hasChanged =
    memberNeedsAssignment(heartbeat) ||
    metadataHash !== header.metadataHash ||
    validatedTopologyEpoch !== header.validatedTopologyEpoch ||
    !samePairs(lastAssignmentConfigs, header.lastAssignmentConfigs ?? []) ||
    hasWarmedUp(context, heartbeat)
  if (!hasChanged) return header.epoch
  records.push(nextEpochRecord(group, { metadataHash, validatedTopologyEpoch, lastAssignmentConfigs }))
  return header.epoch + 1
}

/**
 * Returns false if a new target assignment is already pending. That assignment will hand over the task, so the group
 * epoch does not need another bump.
 */
function hasWarmedUp(context: GroupContext, { group, memberId, config }: Heartbeat): boolean {
  const { epoch, assignmentEpoch } = group.header
  const { warmup } = group.target.get(memberId) ?? NO_TASKS
  const reports = reportedOffsets(context, group.groupId, memberId)
  return epoch === assignmentEpoch && isHandoverDue(warmup, reports, config['streams.acceptable.recovery.lag'])
}

/** A joining member or a stopped static member runs no tasks, regardless of its assignment. */
function runningTasksOf({ group, memberId, isJoin }: Heartbeat, id: string): TaskSet {
  const { memberEpoch, assigned } = group.currentOf(id)
  const isIdle = id === memberId ? isJoin : memberEpoch === MemberEpoch.leavingTemporarily
  return (isIdle ? NO_TASKS : assigned).active
}

/**
 * A static member that returns keeps its tasks without a rebalance, even if its address or process id has changed. (It
 * gets a new process id if its state directory is gone.) A rebalance is still needed if the member's process would end
 * up with two copies of a task.
 */
function memberNeedsAssignment({ group, memberId, formerId, member }: Heartbeat): boolean {
  const stored = group.members.get(formerId)
  if (stored === undefined) return true
  if (member.instanceId === null) return !sameStreamsMember(stored, member)
  if (!samePlacement(stored, member)) return true
  if (formerId === memberId) return stored.processId !== member.processId
  const targetOf = (id: string) => inAnyRole(group.target.get(id) ?? NO_TASKS)
  return [...group.members.entries()].some(
    ([id, { processId }]) =>
      id !== formerId && processId === member.processId && intersect(targetOf(id), targetOf(formerId)).size > 0
  )
}

function delayOf(context: GroupContext, { group, config }: Heartbeat): MemberTarget['delay'] {
  const { monotonicMs, wallMs } = context.now
  const initialMs = context.streamsSoftStateOf(group.groupId).delayedUntilMs - monotonicMs
  if (initialMs > 0) return { remainingMs: initialMs, config: 'streams.initial.rebalance.delay.ms' }
  const { assignmentTimestamp } = group.header
  const remainingMs = assignmentTimestamp + config['streams.assignment.interval.ms'] - wallMs
  // Ignore a timestamp that is in the future. It was written by a broker whose clock was ahead of this broker's.
  const isRecent = assignmentTimestamp > 0 && assignmentTimestamp <= wallMs && remainingMs > 0
  return isRecent ? { remainingMs, config: 'streams.assignment.interval.ms' } : undefined
}

/**
 * Computes the target assignment for the whole group, and returns this member's tasks. A group that is not ready
 * assigns no tasks.
 */
function assign(context: GroupContext, heartbeat: Heartbeat, epoch: number): Tasks {
  const { group, memberId, formerId, member, checked, config, records } = heartbeat
  const { groupId } = group
  const all = new Map(group.members.entries())
  all.delete(formerId)
  all.set(memberId, member)
  const members = Array.from(all, ([id, { processId, clientTags }]) => ({
    memberId: id,
    processId,
    tags: clientTags,
    previous: group.target.get(id === memberId ? formerId : id) ?? NO_TASKS,
    running: runningTasksOf(heartbeat, id),
    ...reportedOffsets(context, groupId, id)
  }))
  const subtopologies = checked.problem === undefined ? checked.subtopologies : undefined
  const standbyReplicas = config['streams.num.standby.replicas']
  const rackAwareTags = config['streams.rack.aware.assignment.tags']
  const warmups = {
    replicas: config['streams.num.warmup.replicas'],
    acceptableLag: config['streams.acceptable.recovery.lag']
  }
  const result = subtopologies && assignSticky({ members, subtopologies, standbyReplicas, rackAwareTags, warmups })
  const tasksOf = (id: string): Tasks => result?.assignments.get(id) ?? NO_TASKS
  for (const { memberId: id, previous } of members) {
    if (!sameTasks(previous, tasksOf(id)))
      records.push({ type: 'streams-target', group: groupId, member: id, value: tasksOf(id) })
  }
  // An assignment without tasks does not start the assignment interval, so that the next assignment is not delayed.
  const assignmentTimestamp = result === undefined ? 0 : context.now.wallMs
  records.push({ type: 'streams-target-epoch', group: groupId, value: { assignmentEpoch: epoch, assignmentTimestamp } })
  if (result === undefined) return NO_TASKS
  context.emit({
    type: 'streams-target-assigned',
    group: groupId,
    epoch,
    memberCount: all.size,
    assignor: ASSIGNOR_NAME
  })
  if (result.missingStandbys > 0)
    context.emit({ type: 'standbys-missing', group: groupId, count: result.missingStandbys })
  return tasksOf(memberId)
}
