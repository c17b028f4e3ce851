import { ErrorCode } from '@gregor/protocol'
import type { LeaveGroupResponse, MemberIdentity } from '@gregor/protocol/messages/leave-group'
import { groupResponse } from '../responses.ts'
import type { GroupContext } from '../context.ts'
import type { RemovalCause } from '../events.ts'
import type { LeaveInput } from '../inputs.ts'
import { respondWhenCommitted } from './changes.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { fenceMembers } from './leave.ts'

/**
 * LeaveGroup (key 13) for a consumer group. Classic members use it to leave, and administrators use it to remove static
 * members by instance id. Members that use the consumer protocol leave by sending a heartbeat, so their member ids are
 * treated as unknown here.
 */
export function removeFromConsumerGroup(context: GroupContext, group: ConsumerGroup, input: LeaveInput): void {
  const removed = new Set<string>()
  const members = input.members.map((identity) => {
    const { memberId, groupInstanceId } = identity
    const found = find(group, identity)
    if (typeof found === 'string') removed.add(found)
    const errorCode = typeof found === 'string' ? ErrorCode.NONE : found
    return { memberId, groupInstanceId, errorCode }
  })
  const response: LeaveGroupResponse = { throttleTimeMs: 0, errorCode: ErrorCode.NONE, members }
  const reply = groupResponse(input.requestId, response, (errorCode) => ({ ...response, errorCode, members: [] }))
  if (removed.size === 0) {
    respondWhenCommitted(context, group.groupId, reply)
    return
  }
  const reason = input.members.find(({ reason }) => reason !== null)?.reason ?? null
  const cause: RemovalCause = input.members.some(({ memberId }) => memberId === '')
    ? 'removed by an administrator'
    : 'left'
  fenceMembers(context, group, [...removed], { cause, reason, responses: [reply] })
}

/** The id of the member to remove, or an error code. */
function find(group: ConsumerGroup, { memberId, groupInstanceId }: MemberIdentity): string | ErrorCode {
  if (groupInstanceId === null) {
    const isClassic = group.members.get(memberId)?.classicMemberMetadata != null
    return isClassic ? memberId : ErrorCode.UNKNOWN_MEMBER_ID
  }
  const owner = group.instances.get(groupInstanceId)
  if (owner === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
  return memberId === '' || memberId === owner ? owner : ErrorCode.FENCED_INSTANCE_ID
}
