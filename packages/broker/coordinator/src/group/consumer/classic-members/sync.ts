import { ErrorCode } from '@gregor/protocol'
import type { SyncGroupRequest, SyncGroupResponse } from '@gregor/protocol/messages/sync-group'
import { groupResponse } from '../../responses.ts'
import { CONSUMER_PROTOCOL_TYPE } from '../../classic/classic-group.ts'
import { syncFailure } from '../../classic/responses.ts'
import { encodeAssignment } from '../../consumer-protocol.ts'
import type { GroupContext } from '../../context.ts'
import type { SyncInput } from '../../inputs.ts'
import { respondWhenCommitted } from '../changes.ts'
import type { ConsumerGroup } from '../consumer-group.ts'
import { extendConsumerSession } from '../sessions.ts'
import { cancelClassicDeadline, expectJoin } from './deadlines.ts'
import { findClassicMember, isBehind, type ClassicMember } from './members.ts'

/** SyncGroup (key 14) from a classic member of a consumer group. Responds with the member's current assignment. */
export function syncWithConsumerGroup(
  context: GroupContext,
  group: ConsumerGroup,
  { request, requestId }: SyncInput
): void {
  const response = groupResponse(requestId, respond(context, group, request), syncFailure)
  respondWhenCommitted(context, group.groupId, response)
}

function respond(context: GroupContext, group: ConsumerGroup, request: SyncGroupRequest): SyncGroupResponse {
  const { groupId } = group
  const { memberId, generationId, protocolType, protocolName } = request
  const member = findClassicMember(group, request)
  if (typeof member === 'number') return syncFailure(member)
  const { memberEpoch, assigned } = group.currentOf(memberId)
  if (generationId !== memberEpoch) return syncFailure(ErrorCode.ILLEGAL_GENERATION)
  if (contradicts(member, request)) return syncFailure(ErrorCode.INCONSISTENT_GROUP_PROTOCOL)
  const { sessionTimeoutMs, supportedProtocols } = member.classicMemberMetadata
  if (isBehind(group, memberId)) {
    expectJoin(context, groupId, { memberId, rebalanceTimeoutMs: member.rebalanceTimeoutMs })
    return syncFailure(ErrorCode.REBALANCE_IN_PROGRESS)
  }
  cancelClassicDeadline(context, groupId, memberId)
  extendConsumerSession(context, groupId, memberId, sessionTimeoutMs)
  const assignment = encodeAssignment(assigned, supportedProtocols[0]!.metadata, context.cluster.topics)
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, protocolType, protocolName, assignment }
}

/**
 * In v5+, SyncGroup must name the protocol that JoinGroup returned, which is the first protocol in the member's list
 * (KIP-559).
 */
function contradicts(
  { classicMemberMetadata }: ClassicMember,
  { protocolType, protocolName }: SyncGroupRequest
): boolean {
  const [first] = classicMemberMetadata.supportedProtocols
  return (
    (protocolType !== null && protocolType !== CONSUMER_PROTOCOL_TYPE) ||
    (protocolName !== null && protocolName !== first?.name)
  )
}
