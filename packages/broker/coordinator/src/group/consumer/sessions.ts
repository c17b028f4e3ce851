import type { GroupContext } from '../context.ts'
import { cancelClassicDeadline } from './classic-members/deadlines.ts'
import { sessionTimeoutMs, sessionTimeoutOf } from './config.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { MemberState } from './records.ts'

export function extendConsumerSession(
  context: GroupContext,
  groupId: string,
  memberId: string,
  timeoutMs: number = sessionTimeoutMs(context, groupId)
): void {
  context.softStateOf(groupId).sessions.extend(context, memberId, timeoutMs)
}

export function cancelMemberTimers(context: GroupContext, groupId: string, memberId: string): void {
  const { sessions, rebalances } = context.softStateOf(groupId)
  sessions.end(context, memberId)
  context.cancelTimer(rebalances.get(memberId))
  rebalances.delete(memberId)
  cancelClassicDeadline(context, groupId, memberId)
}

/** Starts the rebalance timer if the member has to revoke partitions, and cancels it otherwise. */
export function updateRebalanceTimer(
  context: GroupContext,
  groupId: string,
  member: {
    readonly memberId: string
    readonly state: number
    readonly memberEpoch: number
    readonly rebalanceTimeoutMs: number
  }
): void {
  const { memberId, state, memberEpoch, rebalanceTimeoutMs } = member
  const { rebalances } = context.softStateOf(groupId)
  context.cancelTimer(rebalances.get(memberId))
  rebalances.delete(memberId)
  if (state !== MemberState.unrevoked) return
  const input = { type: 'consumer-rebalance-timer', groupId, memberId, memberEpoch } as const
  rebalances.set(memberId, context.setTimer(rebalanceTimeoutMs, input))
}

/** Restores the members' session and rebalance timers after a failover or a rollback. */
export function watchMembers(context: GroupContext, group: ConsumerGroup): void {
  const { groupId } = group
  const { sessions, rebalances } = context.softStateOf(groupId)
  for (const [memberId, member] of group.members.entries()) {
    const { rebalanceTimeoutMs } = member
    if (sessions.deadlineOf(memberId) === undefined) {
      extendConsumerSession(context, groupId, memberId, sessionTimeoutOf(context, groupId, member))
    }
    const current = group.currentOf(memberId)
    if (current.state === MemberState.unrevoked && !rebalances.has(memberId)) {
      updateRebalanceTimer(context, groupId, { memberId, rebalanceTimeoutMs, ...current })
    }
  }
}
