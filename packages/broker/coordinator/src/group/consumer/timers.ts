import type { GroupContext } from '../context.ts'
import { fenceMembers } from './leave.ts'
import { MemberState } from './records.ts'
import type { ClassicStepTimer, ConsumerRebalanceTimer } from './soft-state.ts'

export function onConsumerSessionTimer(context: GroupContext, groupId: string, memberId: string): void {
  if (!context.softStateOf(groupId).sessions.onTimer(context, memberId)) return
  const group = context.state.consumerGroups.get(groupId)
  if (group?.members.has(memberId) !== true) return
  fenceMembers(context, group, [memberId], { cause: 'session timeout' })
}

/** Called when the rebalance timeout expires. Removes the member if it still has partitions to revoke. */
export function onConsumerRebalanceTimer(
  context: GroupContext,
  { groupId, memberId, memberEpoch }: ConsumerRebalanceTimer
): void {
  context.softStateOf(groupId).rebalances.delete(memberId)
  const group = context.state.consumerGroups.get(groupId)
  if (group?.members.has(memberId) !== true) return
  const current = group.currentOf(memberId)
  if (current.memberEpoch !== memberEpoch || current.state !== MemberState.unrevoked) return
  fenceMembers(context, group, [memberId], { cause: 'did not give up partitions in time' })
}

/** Called when a classic member has not sent the expected request in time. */
export function onClassicStepTimer(context: GroupContext, { groupId, memberId, step }: ClassicStepTimer): void {
  context.softStateOf(groupId).classicDeadlines.delete(memberId)
  const group = context.state.consumerGroups.get(groupId)
  if (group?.members.get(memberId)?.classicMemberMetadata == null) return
  const cause = step === 'join' ? 'did not rejoin in time' : 'did not sync in time'
  fenceMembers(context, group, [memberId], { cause })
}
