import type { GroupContext } from '../context.ts'
import type { ClassicGroup, Member } from './classic-group.ts'

/** The session timeout of a new member, which cannot send heartbeats until its first JoinGroup completes. */
export const NEW_MEMBER_JOIN_TIMEOUT_MS = 5 * 60_000

/** Usually, only the deadline has to change. The existing timer checks the deadline when it fires. */
export function extendSession(
  context: GroupContext,
  group: ClassicGroup,
  member: Member,
  timeoutMs: number = member.sessionTimeoutMs
): void {
  const deadlineMs = context.now.monotonicMs + timeoutMs
  member.sessionDeadlineMs = deadlineMs
  if (member.sessionTimer !== undefined && member.sessionTimer.atMs <= deadlineMs) return
  cancelSession(context, member)
  setSessionTimer(context, group, member)
}

export function cancelSession(context: GroupContext, member: Member): void {
  context.cancelTimer(member.sessionTimer?.timer)
  member.sessionTimer = undefined
}

/**
 * Called when a member's session timer fires. Returns true if the session has expired. A member sends no heartbeats
 * while it waits for a rebalance, so its session is suspended until it gets a response. The session of a new member is
 * not suspended, because the client may have abandoned its request.
 */
export function hasSessionExpired(context: GroupContext, group: ClassicGroup, member: Member): boolean {
  member.sessionTimer = undefined
  if (context.now.monotonicMs < member.sessionDeadlineMs) {
    setSessionTimer(context, group, member)
    return false
  }
  const waits = member.awaitingJoin !== undefined || member.awaitingSync !== undefined
  return !waits || member.isNew
}

function setSessionTimer(context: GroupContext, group: ClassicGroup, member: Member): void {
  const delayMs = member.sessionDeadlineMs - context.now.monotonicMs
  const timer = context.setTimer(delayMs, {
    type: 'session-timer',
    groupId: group.groupId,
    memberId: member.memberId
  })
  member.sessionTimer = { timer, atMs: member.sessionDeadlineMs }
}
