import { ErrorCode } from '@gregor/protocol'
import type { TxnOffsetCommitRequest } from '@gregor/protocol/messages/txn-offset-commit'
import { GroupStateName } from '../classic/classic-group.ts'
import { isCurrentGeneration, validateMember } from '../classic/members.ts'
import { hasValidEpoch } from '../consumer/member-offsets.ts'
import type { GroupContext } from '../context.ts'
import { groupExists, groupTypeOf } from '../groups.ts'
import type { TxnOffsetCommitInput } from '../inputs.ts'
import { checkStreamsCommit } from '../streams/member-offsets.ts'
import { appendOffsets, commitFailure } from './append-offsets.ts'

/** Earlier versions report STALE_MEMBER_EPOCH and GROUP_ID_NOT_FOUND as ILLEGAL_GENERATION (KIP-1319). */
const GROUP_ERRORS_VERSION = 6

/** TxnOffsetCommit (key 28). The offsets take effect when the producer's transaction is committed. */
export function commitTransactionalOffsets(
  context: GroupContext,
  { request, requestId, guard, version }: TxnOffsetCommitInput
): void {
  const rejection = validate(context, request, version)
  if (rejection !== ErrorCode.NONE) return context.respond(requestId, commitFailure(request, rejection))
  const { producerId, producerEpoch } = request
  const transaction = { producerId, producerEpoch, guard }
  return appendOffsets(context, { requestId, request, expireTimestampMs: -1, transaction })
}

/**
 * A producer may commit on behalf of a specific member (KIP-447). That member must belong to the current generation. If
 * no member is specified, the transactional id is the only means of fencing the producer.
 */
function validate(context: GroupContext, request: TxnOffsetCommitRequest, version: number): ErrorCode {
  const reported = (code: ErrorCode): ErrorCode =>
    version >= GROUP_ERRORS_VERSION ? code : ErrorCode.ILLEGAL_GENERATION
  const { groupId, memberId, groupInstanceId, generationIdOrMemberEpoch: generation } = request
  if (groupTypeOf(context.state, groupId) === 'share') return ErrorCode.GROUP_ID_NOT_FOUND
  const anonymous = generation < 0 && memberId === '' && groupInstanceId === null
  const streamsGroup = context.state.streamsGroups.get(groupId)
  if (streamsGroup !== undefined) {
    const errorCode = anonymous ? ErrorCode.NONE : checkStreamsCommit(streamsGroup, request)
    return errorCode === ErrorCode.STALE_MEMBER_EPOCH ? reported(errorCode) : errorCode
  }
  const consumerGroup = context.state.consumerGroups.get(groupId)
  if (consumerGroup !== undefined) {
    if (anonymous) return ErrorCode.NONE
    const member = consumerGroup.members.get(memberId)
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
    if (hasValidEpoch(context, consumerGroup, request)) return ErrorCode.NONE
    return member.classicMemberMetadata === null ? reported(ErrorCode.STALE_MEMBER_EPOCH) : ErrorCode.ILLEGAL_GENERATION
  }
  const group = context.state.classicGroups.get(groupId)
  const isEmpty = group === undefined || group.state === GroupStateName.empty
  if (anonymous || (generation < 0 && isEmpty)) return ErrorCode.NONE
  if (group === undefined) {
    return groupExists(context.state, groupId) ? ErrorCode.UNKNOWN_MEMBER_ID : reported(ErrorCode.GROUP_ID_NOT_FOUND)
  }
  const rejection = validateMember(group, { memberId, groupInstanceId })
  if (rejection !== ErrorCode.NONE) return rejection
  return isCurrentGeneration(group, memberId, generation) ? ErrorCode.NONE : ErrorCode.ILLEGAL_GENERATION
}
