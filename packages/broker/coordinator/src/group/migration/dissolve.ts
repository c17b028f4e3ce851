import { ErrorCode } from '@gregor/protocol'
import { disconnect, emitRemoval } from '../classic/members.ts'
import type { GroupContext } from '../context.ts'

/** Undoes a downgrade that the log rejected. Removes the classic group, if any. Its members then have to retry. */
export function dissolveClassicGroup(context: GroupContext, groupId: string): void {
  const classic = context.state.classicGroups.get(groupId)
  if (classic === undefined) return
  const consumerGroup = context.state.consumerGroups.get(groupId)
  for (const member of classic.members.values()) {
    disconnect(context, classic, member, ErrorCode.COORDINATOR_NOT_AVAILABLE)
    if (consumerGroup?.members.has(member.memberId) === true) continue
    emitRemoval(context, classic, { member, cause: 'the group could not be stored', reason: null })
  }
  forgetClassicGroup(context, groupId)
}

/** Drops a classic group along with its timers and pending member ids. */
export function forgetClassicGroup(context: GroupContext, groupId: string): void {
  const classic = context.state.classicGroups.get(groupId)
  if (classic === undefined) return
  for (const timer of classic.pendingMembers.values()) context.cancelTimer(timer)
  context.cancelTimer(classic.joinTimer)
  context.cancelTimer(classic.syncTimer)
  context.state.classicGroups.delete(groupId)
}
