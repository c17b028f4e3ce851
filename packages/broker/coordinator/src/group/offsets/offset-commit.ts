import { parseLinkMemberId } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { OffsetCommitRequest } from '@gregor/protocol/messages/offset-commit'
import { GroupStateName } from '../classic/classic-group.ts'
import { isCurrentGeneration, validateMember } from '../classic/members.ts'
import { extendSession } from '../classic/session.ts'
import { checkCommitOfMember, MEMBER_EPOCH_VERSION } from '../consumer/member-offsets.ts'
import { extendConsumerSession } from '../consumer/sessions.ts'
import type { GroupContext } from '../context.ts'
import { groupExists, groupTypeOf } from '../groups.ts'
import type { OffsetCommitInput } from '../inputs.ts'
import { checkStreamsCommit } from '../streams/member-offsets.ts'
import { appendOffsets, commitFailure } from './append-offsets.ts'
import { linkRule } from './link-commit.ts'

/** From this version on, clients understand the error GROUP_ID_NOT_FOUND (KIP-848). */
const GROUP_ID_NOT_FOUND_VERSION = 9

export function commitOffsets(context: GroupContext, { request, requestId, version }: OffsetCommitInput): void {
  const action = request.generationIdOrMemberEpoch < 0 ? parseLinkMemberId(request.memberId) : undefined
  if (action !== undefined) {
    if (groupTypeOf(context.state, request.groupId) === 'share')
      return context.respond(requestId, commitFailure(request, ErrorCode.NON_EMPTY_GROUP))
    const rule = linkRule(context, request.groupId, action)
    return appendOffsets(context, { requestId, request, expireTimestampMs: -1, rule })
  }
  const rejection = validateCommit(context, request, version)
  if (rejection !== ErrorCode.NONE) {
    context.respond(requestId, commitFailure(request, rejection))
    return
  }
  extendMemberSession(context, request)
  const { retentionTimeMs } = request
  const expireTimestampMs = retentionTimeMs < 0 ? -1 : context.now.wallMs + retentionTimeMs
  appendOffsets(context, { requestId, request, expireTimestampMs })
}

/**
 * Checks whether the client may commit. A member must use the current generation. After joining, it cannot commit until
 * it has received its assignment. If the group is empty, any client may commit with generation -1. Admin clients and
 * consumers without group management do this. A member of a consumer group (KIP-848) uses a member epoch instead.
 */
function validateCommit(context: GroupContext, request: OffsetCommitRequest, version: number): ErrorCode {
  const { groupId, memberId, groupInstanceId, generationIdOrMemberEpoch: generation } = request
  if (groupTypeOf(context.state, groupId) === 'share') return ErrorCode.GROUP_ID_NOT_FOUND
  const streamsGroup = context.state.streamsGroups.get(groupId)
  if (streamsGroup !== undefined) {
    const isTooOld = version < MEMBER_EPOCH_VERSION && streamsGroup.members.has(memberId)
    return isTooOld ? ErrorCode.UNSUPPORTED_VERSION : checkStreamsCommit(streamsGroup, request)
  }
  const consumerGroup = context.state.consumerGroups.get(groupId)
  if (consumerGroup !== undefined) return checkCommitOfMember(context, consumerGroup, request, version)
  const group = context.state.classicGroups.get(groupId)
  if (generation < 0 && (group === undefined || group.state === GroupStateName.empty)) return ErrorCode.NONE
  if (group === undefined) {
    if (groupExists(context.state, groupId)) return ErrorCode.UNKNOWN_MEMBER_ID
    return version >= GROUP_ID_NOT_FOUND_VERSION ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.ILLEGAL_GENERATION
  }
  if (generation < 0 && memberId === '' && groupInstanceId === null) return ErrorCode.UNKNOWN_MEMBER_ID
  const rejection = validateMember(group, request)
  if (rejection !== ErrorCode.NONE) return rejection
  if (!isCurrentGeneration(group, memberId, generation)) return ErrorCode.ILLEGAL_GENERATION
  return group.state === GroupStateName.completingRebalance ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE
}

/** In the classic protocol, an offset commit extends the member's session. */
function extendMemberSession(context: GroupContext, { groupId, memberId }: OffsetCommitRequest): void {
  const group = context.state.classicGroups.get(groupId)
  const member = group?.members.get(memberId)
  if (group !== undefined && member !== undefined) extendSession(context, group, member)
  const classic = context.state.consumerGroups.get(groupId)?.members.get(memberId)?.classicMemberMetadata
  if (classic != null) extendConsumerSession(context, groupId, memberId, classic.sessionTimeoutMs)
}
