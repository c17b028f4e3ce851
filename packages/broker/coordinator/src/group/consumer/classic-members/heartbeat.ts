import { ErrorCode } from '@gregor/protocol'
import type { HeartbeatRequest } from '@gregor/protocol/messages/heartbeat'
import { groupResponse } from '../../responses.ts'
import type { GroupContext } from '../../context.ts'
import type { HeartbeatInput } from '../../inputs.ts'
import { respondWhenCommitted } from '../changes.ts'
import type { ConsumerGroup } from '../consumer-group.ts'
import { extendConsumerSession } from '../sessions.ts'
import { expectJoin } from './deadlines.ts'
import { findClassicMember, hasToRejoin, isCurrentEpoch } from './members.ts'

/** Heartbeat (key 12) from a classic member of a consumer group. A member with an outdated assignment must rejoin. */
export function heartbeatToConsumerGroup(context: GroupContext, group: ConsumerGroup, input: HeartbeatInput): void {
  const response = { throttleTimeMs: 0, errorCode: receive(context, group, input.request) }
  const reply = groupResponse(input.requestId, response, (errorCode) => ({ throttleTimeMs: 0, errorCode }))
  respondWhenCommitted(context, group.groupId, reply)
}

function receive(context: GroupContext, group: ConsumerGroup, request: HeartbeatRequest): ErrorCode {
  const { memberId, generationId } = request
  const member = findClassicMember(group, request)
  if (typeof member === 'number') return member
  if (!isCurrentEpoch(context, group, memberId, generationId)) return ErrorCode.ILLEGAL_GENERATION
  extendConsumerSession(context, group.groupId, memberId, member.classicMemberMetadata.sessionTimeoutMs)
  if (!hasToRejoin(context, group, memberId)) return ErrorCode.NONE
  expectJoin(context, group.groupId, { memberId, rebalanceTimeoutMs: member.rebalanceTimeoutMs })
  return ErrorCode.REBALANCE_IN_PROGRESS
}
