import { intersect, partitionsIn, subtract, union } from '../consumer/assignment.ts'
import type { Heartbeat } from './admit.ts'
import { NO_TASKS, sameTasks, type Tasks, type TaskSet } from './assignors/tasks.ts'
import { type StreamsAssignment, taskKey, TaskState } from './records.ts'
import { hasReachedTarget, NO_ASSIGNMENT_YET } from './streams-group.ts'
import type { MemberTarget } from './target.ts'
import { byRole, hasTasks, inAnyRole } from './task-sets.ts'

/**
 * Moves a member one step towards its target. First the member revokes the tasks that are not in the target. Then it
 * gets the new epoch and the tasks that are free. Returns the stored assignment if nothing changes.
 */
export function reconcileTasks(heartbeat: Heartbeat, target: MemberTarget): StreamsAssignment {
  const { group, memberId, isJoin, owned } = heartbeat
  // A joining member owns no tasks, regardless of its previous assignment.
  const current = isJoin ? NO_ASSIGNMENT_YET : group.currentOf(memberId)
  if (hasReachedTarget(current, target.epoch)) return current
  if (current.state === TaskState.unrevoked && mustRelease(owned, current)) return current
  const { assigned: kept, pendingRevocation } = revoke(current.assigned, target.tasks)
  if (mustRelease(owned, { assigned: kept, pendingRevocation })) {
    const activeSince = epochsOf(current.assigned.active, current, target.epoch)
    return { ...current, state: TaskState.unrevoked, assigned: kept, pendingRevocation, activeSince }
  }
  const held = byRole(union, kept, freeTasks(heartbeat, byRole(subtract, target.tasks, kept)))
  const assigned = { ...held, standby: without(held.standby, held.active), warmup: without(held.warmup, held.active) }
  const state = sameTasks(assigned, target.tasks) ? TaskState.stable : TaskState.unreleased
  const isSameEpoch = current.memberEpoch === target.epoch
  if (isSameEpoch && state === current.state && sameTasks(assigned, current.assigned)) return current
  return {
    memberEpoch: target.epoch,
    previousMemberEpoch: isSameEpoch ? current.previousMemberEpoch : current.memberEpoch,
    state,
    assigned,
    pendingRevocation: NO_TASKS,
    activeSince: epochsOf(assigned.active, current, target.epoch)
  }
}

type Revocation = Pick<StreamsAssignment, 'assigned' | 'pendingRevocation'>

/**
 * Splits a member's tasks into those that it keeps and those that it must revoke. If a task is no longer assigned to a
 * client in any role, the client closes the task and loses its in-memory stores. To avoid that, a standby or warm-up
 * task changes roles in a single step, as in Kafka 4.4. If the task is due to become active, it keeps its current role
 * until the previous owner has released it.
 */
function revoke(assigned: Tasks, target: Tasks): Revocation {
  const copies = union(assigned.standby, assigned.warmup)
  const keptAs = (role: 'standby' | 'warmup'): TaskSet =>
    union(intersect(copies, target[role]), intersect(assigned[role], target.active))
  const wanted = inAnyRole(target)
  return {
    assigned: {
      active: intersect(assigned.active, target.active),
      standby: keptAs('standby'),
      warmup: keptAs('warmup')
    },
    pendingRevocation: byRole(without, assigned, { active: target.active, standby: wanted, warmup: wanted })
  }
}

/**
 * A member that has missed a response may hold a revoked task in a different role from the one that the coordinator
 * expects.
 */
function mustRelease(owned: Tasks | null, { assigned, pendingRevocation }: Revocation): boolean {
  if (!hasTasks(pendingRevocation)) return false
  // If a member does not list its tasks, assume that it still holds them.
  if (owned === null || intersect(owned.active, pendingRevocation.active).size > 0) return true
  // Kafka 4.4 may assign a task as a standby while it is still revoking the same task as active.
  return intersect(inAnyRole(owned), without(inAnyRole(pendingRevocation), inAnyRole(assigned))).size > 0
}

/** If the member keeps a task, the task's assignment epoch does not change. */
function epochsOf(active: TaskSet, current: StreamsAssignment, epoch: number): ReadonlyMap<string, number> {
  const epochs = new Map<string, number>()
  for (const task of partitionsIn(active)) epochs.set(taskKey(...task), epoch)
  for (const task of partitionsIn(intersect(active, current.assigned.active)))
    epochs.set(taskKey(...task), current.activeSince.get(taskKey(...task))!)
  return epochs
}

/**
 * The threads of a process share one state directory, so no task is free while another thread of the same process holds
 * it in any role. In addition, an active task is not free while any member runs it.
 */
function freeTasks({ group, formerId, member }: Heartbeat, wanted: Tasks): Tasks {
  if (!hasTasks(wanted)) return wanted
  let free = wanted
  for (const [id, { processId }] of group.members.entries()) {
    if (id === formerId) continue
    const { assigned, pendingRevocation } = group.currentOf(id)
    for (const { active, standby, warmup } of [assigned, pendingRevocation]) {
      if (processId !== member.processId) free = { ...free, active: without(free.active, active) }
      else
        for (const held of [active, standby, warmup])
          free = byRole(without, free, { active: held, standby: held, warmup: held })
    }
  }
  return free
}

const without = (left: TaskSet, right: TaskSet): TaskSet =>
  left.size === 0 || right.size === 0 ? left : subtract(left, right)
