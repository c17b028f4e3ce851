import { NEW_MEMBER_JOIN_TIMEOUT_MS } from './classic/session.ts'
import { sessionTimeoutOf } from './consumer/config.ts'
import type { GroupContext } from './context.ts'
import type { HeardMember } from './inputs.ts'
import { shareConfigOf } from './share/config.ts'
import { streamsConfigOf } from './streams/config.ts'

/** Derives each member's last activity from its session deadline, so heartbeats need no extra bookkeeping. */
export function lastHeard(context: GroupContext, groupId: string): HeardMember[] {
  const { state, now } = context
  const heard = (member: string, deadlineMs: number, timeoutMs: number): HeardMember => ({
    member,
    heardAtMs: Math.round(now.wallMs - Math.max(0, now.monotonicMs + timeoutMs - deadlineMs))
  })
  const shareGroup = state.shareGroups.get(groupId)
  const group = shareGroup ?? state.streamsGroups.get(groupId)
  if (group !== undefined) {
    const timeoutMs = shareGroup
      ? shareConfigOf(context, groupId)['share.session.timeout.ms']
      : streamsConfigOf(context, groupId)['streams.session.timeout.ms']
    const sessions = (shareGroup ? state.shareSoftState : state.streamsSoftState).get(groupId)?.sessions
    return [...group.members.keys()].flatMap((id) => {
      const deadlineMs = sessions?.deadlineOf(id)
      return deadlineMs === undefined ? [] : [heard(id, deadlineMs, timeoutMs)]
    })
  }
  const consumerGroup = state.consumerGroups.get(groupId)
  if (consumerGroup === undefined) {
    return Array.from(state.classicGroups.get(groupId)?.members.values() ?? [], (member) =>
      heard(
        member.memberId,
        member.sessionDeadlineMs,
        member.isNew ? NEW_MEMBER_JOIN_TIMEOUT_MS : member.sessionTimeoutMs
      )
    )
  }
  return [...consumerGroup.members.entries()].flatMap(([id, member]) => {
    const deadlineMs = state.consumerSoftState.get(groupId)?.sessions.deadlineOf(id)
    return deadlineMs === undefined ? [] : [heard(id, deadlineMs, sessionTimeoutOf(context, groupId, member))]
  })
}
