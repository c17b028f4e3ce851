import { unreachable } from '@gregor/base'
import type { GroupContext } from '../context.ts'
import type { GroupInput } from '../inputs.ts'
import { GroupStateName, type ClassicGroup } from './classic-group.ts'
import { removeMember } from './members.ts'
import {
  completeJoin,
  maybeCompleteJoin,
  onInitialDelay,
  onSyncDeadline,
  prepareRebalanceOrCompleteJoin
} from './rebalance.ts'
import { hasSessionExpired } from './session.ts'

type ClassicTimer = Extract<
  GroupInput,
  { readonly type: 'session-timer' | 'pending-timer' | 'initial-delay-timer' | 'join-timer' | 'sync-timer' }
>

/** A group's timers are canceled when it is removed, but one may already have fired. */
export function onClassicTimer(context: GroupContext, input: ClassicTimer): void {
  const group = context.state.classicGroups.get(input.groupId)
  if (group === undefined) return
  switch (input.type) {
    case 'session-timer':
      return onSessionTimer(context, group, input.memberId)
    case 'pending-timer':
      return onPendingTimer(context, group, input.memberId)
    case 'initial-delay-timer':
      return onInitialDelay(context, group, input)
    case 'join-timer':
      group.joinTimer = undefined
      return completeJoin(context, group)
    case 'sync-timer':
      return onSyncDeadline(context, group, input.generation)
    default:
      return unreachable(input)
  }
}

function onSessionTimer(context: GroupContext, group: ClassicGroup, memberId: string): void {
  const member = group.members.get(memberId)
  if (member === undefined || !hasSessionExpired(context, group, member)) return
  removeMember(context, group, { member, cause: 'session timeout' })
  if (group.state === GroupStateName.empty) return
  prepareRebalanceOrCompleteJoin(context, group, `session timeout of ${memberId}`)
}

/** Called when a member was assigned an id but did not join in time. */
function onPendingTimer(context: GroupContext, group: ClassicGroup, memberId: string): void {
  if (group.pendingMembers.delete(memberId)) maybeCompleteJoin(context, group)
}
