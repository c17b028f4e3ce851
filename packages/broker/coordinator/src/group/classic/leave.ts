import { ErrorCode } from '@gregor/protocol'
import type { MemberIdentity } from '@gregor/protocol/messages/leave-group'
import { removeFromConsumerGroup } from '../consumer/remove-members.ts'
import type { GroupContext } from '../context.ts'
import type { LeaveInput } from '../inputs.ts'
import type { ClassicGroup } from './classic-group.ts'
import { GroupStateName } from './classic-group.ts'
import { forgetPendingMember } from './join.ts'
import { removeMember, validateMember } from './members.ts'
import { maybeCompleteJoin, prepareRebalanceOrCompleteJoin } from './rebalance.ts'

/** LeaveGroup (key 13): members leave by member id; admin clients remove static members by instance id (KIP-345). */
export function leave(context: GroupContext, input: LeaveInput): void {
  const { requestId, groupId, members } = input
  const consumerGroup = context.state.consumerGroups.get(groupId)
  if (consumerGroup !== undefined) return removeFromConsumerGroup(context, consumerGroup, input)
  const group = context.state.classicGroups.get(groupId)
  const sizeBefore = group?.members.size ?? 0
  const responses = members.map((member) => ({
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    errorCode: group === undefined ? ErrorCode.UNKNOWN_MEMBER_ID : leaveOne(context, group, member)
  }))
  context.respond(requestId, { throttleTimeMs: 0, errorCode: ErrorCode.NONE, members: responses })
  if (group === undefined || !responses.some(({ errorCode }) => errorCode === ErrorCode.NONE)) return
  const left = sizeBefore - group.members.size
  if (left > 0 && group.state !== GroupStateName.empty) {
    prepareRebalanceOrCompleteJoin(context, group, `${left} members left`)
  } else maybeCompleteJoin(context, group)
}

function leaveOne(context: GroupContext, group: ClassicGroup, identity: MemberIdentity): ErrorCode {
  const { memberId, groupInstanceId, reason } = identity
  if (memberId === '') {
    const owner = group.members.get(group.staticMembers.get(groupInstanceId ?? '') ?? '')
    if (groupInstanceId === null || owner === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
    removeMember(context, group, { member: owner, cause: 'removed by an administrator', reason })
    return ErrorCode.NONE
  }
  if (forgetPendingMember(context, group, memberId)) return ErrorCode.NONE
  const rejection = validateMember(group, identity)
  if (rejection !== ErrorCode.NONE) return rejection
  removeMember(context, group, { member: group.members.get(memberId)!, cause: 'left', reason })
  return ErrorCode.NONE
}
