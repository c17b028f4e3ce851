import { ErrorCode } from '@gregor/protocol'
import type { HeartbeatRequest } from '@gregor/protocol/messages/heartbeat'
import { heartbeatToConsumerGroup } from '../consumer/classic-members/heartbeat.ts'
import type { GroupContext } from '../context.ts'
import type { HeartbeatInput } from '../inputs.ts'
import { GroupStateName } from './classic-group.ts'
import { isCurrentGeneration, validateMember } from './members.ts'
import { extendSession } from './session.ts'

/** Heartbeat (key 12): extends the member's session. During a rebalance, the response tells the member to rejoin. */
export function heartbeat(context: GroupContext, input: HeartbeatInput): void {
  const { request, requestId } = input
  const consumerGroup = context.state.consumerGroups.get(request.groupId)
  if (consumerGroup !== undefined) return heartbeatToConsumerGroup(context, consumerGroup, input)
  context.respond(requestId, { throttleTimeMs: 0, errorCode: receive(context, request) })
}

function receive(context: GroupContext, request: HeartbeatRequest): ErrorCode {
  const group = context.state.classicGroups.get(request.groupId)
  if (group === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
  const rejection = validateMember(group, request)
  if (rejection !== ErrorCode.NONE) return rejection
  if (!isCurrentGeneration(group, request.memberId, request.generationId)) return ErrorCode.ILLEGAL_GENERATION
  extendSession(context, group, group.members.get(request.memberId)!)
  return group.state === GroupStateName.preparingRebalance ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE
}
