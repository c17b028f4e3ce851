import type { GroupContext } from '../context.ts'
import type { ClassicGroup, Member } from './classic-group.ts'

/** The session timeout until a new member's first JoinGroup completes, as it cannot send heartbeats before then. */
export const NEW_MEMBER_JOIN_TIMEOUT_MS = 5 * 60_000

/** Usually this only moves the deadline, which the existing timer checks when it fires. */
export function extendSession(
  context: GroupContext,
  group: ClassicGroup,
  member: Member,
  timeoutMs: number = member.sessionTimeoutMs
): void {
  const deadlineMs = context.now.monotonicMs + timeoutMs
  member.sessionDeadlineMs = deadlineMs
  if (member.sessionTimer !== undefined && member.sessionTimer.atMs <= deadlineMs) return
  context.cancelTimer(member.sessionTimer?.timer)
  member.sessionTimer = undefined
  setSessionTimer(context, group, member)
}

export function cancelSession(context: GroupContext, member: Member): void {
  context.cancelTimer(member.sessionTimer?.timer)
  member.sessionTimer = undefined
}

type SessionVerdict = 'alive' | 'waiting' | 'expired'

/**
 * Called when a member's session timer fires. A member that is waiting for a rebalance sends no heartbeats, so its
 * session continues once it gets its response. A new member may have abandoned its request, so its session does expire.
 */
export function checkSession(context: GroupContext, group: ClassicGroup, member: Member): SessionVerdict {
  member.sessionTimer = undefined
  if (context.now.monotonicMs < member.sessionDeadlineMs) {
    setSessionTimer(context, group, member)
    return 'alive'
  }
  const waits = member.awaitingJoin !== undefined || member.awaitingSync !== undefined
  return waits && !member.isNew ? 'waiting' : 'expired'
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
