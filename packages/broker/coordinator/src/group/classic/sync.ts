import { detachedCopy } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { SyncGroupRequest } from '@gregor/protocol/messages/sync-group'
import { groupAppendError } from '../responses.ts'
import { syncWithConsumerGroup } from '../consumer/classic-members/sync.ts'
import type { GroupContext } from '../context.ts'
import type { SyncInput } from '../inputs.ts'
import { GroupStateName, NO_ASSIGNMENT, type ClassicGroup } from './classic-group.ts'
import { groupMetadataRecord } from './group-record.ts'
import { awaitSync, isCurrentGeneration, validateMember } from './members.ts'
import { applyAssignment, failAssignment, prepareRebalance } from './rebalance.ts'
import { syncFailure, syncSuccess } from './responses.ts'
import { extendSession } from './session.ts'

/** SyncGroup (key 14). The leader's request contains the assignment, which is stored before any member receives it. */
export function sync(context: GroupContext, input: SyncInput): void {
  const { request, requestId } = input
  const consumerGroup = context.state.consumerGroups.get(request.groupId)
  if (consumerGroup !== undefined) return syncWithConsumerGroup(context, consumerGroup, input)
  const group = context.state.classicGroups.get(request.groupId)
  const rejection = group === undefined ? ErrorCode.UNKNOWN_MEMBER_ID : validateSync(group, request)
  if (group === undefined || rejection !== ErrorCode.NONE) {
    context.respond(requestId, syncFailure(rejection))
    return
  }
  const member = group.members.get(request.memberId)!
  group.pendingSync.delete(member.memberId)
  if (group.state === GroupStateName.stable) {
    context.respond(requestId, syncSuccess(group, member))
    extendSession(context, group, member)
    return
  }
  awaitSync(context, member, requestId)
  if (group.leaderId === member.memberId) storeAssignment(context, group, request)
}

/** Returns NONE if the member may receive its assignment, either now or once the leader has sent it. */
function validateSync(group: ClassicGroup, request: SyncGroupRequest): ErrorCode {
  const member = validateMember(group, request)
  if (member !== ErrorCode.NONE) return member
  if (!isCurrentGeneration(group, request.memberId, request.generationId)) return ErrorCode.ILLEGAL_GENERATION
  if (contradicts(request.protocolType, group.protocolType) || contradicts(request.protocolName, group.protocolName)) {
    return ErrorCode.INCONSISTENT_GROUP_PROTOCOL
  }
  return group.state === GroupStateName.preparingRebalance ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE
}

/** Requests before v5 do not include the protocol (KIP-559). */
const contradicts = (named: string | null, actual: string | null | undefined): boolean =>
  named !== null && actual !== null && actual !== undefined && named !== actual

function storeAssignment(context: GroupContext, group: ClassicGroup, request: SyncGroupRequest): void {
  const assignments = new Map<string, Buffer>()
  for (const { memberId, assignment } of request.assignments) {
    if (group.members.has(memberId)) assignments.set(memberId, detachedCopy(assignment))
  }
  const { groupId, generation } = group
  const whenComplete = (next: GroupContext, errorCode: number): void => {
    const current = next.state.classicGroups.get(groupId)
    // A rebalance may have started in the meantime.
    if (current?.state !== GroupStateName.completingRebalance || current.generation !== generation) return
    if (errorCode === ErrorCode.NONE) return applyAssignment(next, current, assignments)
    next.emit({ type: 'assignment-failed', group: groupId, generation, errorCode })
    failAssignment(next, current, groupAppendError(errorCode))
    prepareRebalance(next, current, 'the assignment could not be stored')
  }
  const record = groupMetadataRecord(group, ({ memberId }) => assignments.get(memberId) ?? NO_ASSIGNMENT)
  context.append([record], { whenComplete })
}
