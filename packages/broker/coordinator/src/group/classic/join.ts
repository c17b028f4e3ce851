import { ErrorCode } from '@gregor/protocol'
import type { JoinGroupRequest } from '@gregor/protocol/messages/join-group'
import { joinConsumerGroup } from '../consumer/classic-members/join.ts'
import type { GroupContext } from '../context.ts'
import { describeReason } from '../events.ts'
import { groupTypeOf } from '../groups.ts'
import type { JoinInput } from '../inputs.ts'
import { memberIdFor, needsMemberId } from '../member-ids.ts'
import { replaceConsumerGroup, takeOverFromLast, takesOverFromLast } from '../migration/take-over.ts'
import { replaceStreamsGroup } from '../streams/changes.ts'
import { createClassicGroup, createMember, GroupStateName, type ClassicGroup, type Member } from './classic-group.ts'
import { addMember, awaitJoin, emitJoin, removeMember, validateMember } from './members.ts'
import { copyProtocols, countProtocols, rebalanceTimeoutOfJoin, sameProtocols, supportsProtocols } from './protocols.ts'
import { maybeCompleteJoin, prepareRebalanceOrCompleteJoin } from './rebalance.ts'
import { joinFailure, joinSuccess } from './responses.ts'
import { extendSession, NEW_MEMBER_JOIN_TIMEOUT_MS } from './session.ts'
import { rejoinStaticMember } from './static-rejoin.ts'

/** The maximum number of pending member ids (assigned but not yet joined) per group. */
const PENDING_MEMBERS_MAX = 10_000

export function join(context: GroupContext, input: JoinInput): void {
  const { request, requestId } = input
  const reject = (errorCode: number): void => context.respond(requestId, joinFailure(errorCode, request.memberId))
  const sessionMs = request.sessionTimeoutMs
  if (
    sessionMs < context.settings['group.min.session.timeout.ms'] ||
    sessionMs > context.settings['group.max.session.timeout.ms']
  ) {
    return reject(ErrorCode.INVALID_SESSION_TIMEOUT)
  }
  if (groupTypeOf(context.state, request.groupId) === 'share') return reject(ErrorCode.INCONSISTENT_GROUP_PROTOCOL)
  const streamsGroup = context.state.streamsGroups.get(request.groupId)
  if (streamsGroup !== undefined && streamsGroup.members.size > 0) return reject(ErrorCode.INCONSISTENT_GROUP_PROTOCOL)
  if (streamsGroup !== undefined && request.memberId === '') replaceStreamsGroup(context, streamsGroup)
  const consumerGroup = context.state.consumerGroups.get(request.groupId)
  if (consumerGroup !== undefined && consumerGroup.members.size > 0) {
    if (!takesOverFromLast(context, consumerGroup, request)) return joinConsumerGroup(context, consumerGroup, input)
    takeOverFromLast(context, consumerGroup, request)
  } else if (consumerGroup !== undefined && request.memberId === '') replaceConsumerGroup(context, consumerGroup)
  const { classicGroups } = context.state
  const group =
    request.memberId === '' ? getOrCreateGroup(context, request.groupId) : classicGroups.get(request.groupId)
  if (group === undefined) return reject(ErrorCode.UNKNOWN_MEMBER_ID)
  if (!hasCapacity(context, group, request.memberId)) {
    dropRejectedMember(context, group, request.memberId)
    return context.respond(requestId, joinFailure(ErrorCode.GROUP_MAX_SIZE_REACHED, ''))
  }
  if (!supportsProtocols(group, request)) return reject(ErrorCode.INCONSISTENT_GROUP_PROTOCOL)
  if (request.memberId === '') joinNewMember(context, group, input)
  else joinKnownMember(context, group, input)
}

/** A group with no members continues from its stored generation, even if a tombstone for the group is pending. */
function getOrCreateGroup(context: GroupContext, groupId: string): ClassicGroup {
  const known = context.state.classicGroups.get(groupId)
  if (known !== undefined) return known
  const { groupMetadata } = context.state
  const generation = (groupMetadata.get(groupId) ?? groupMetadata.committed(groupId))?.generation ?? 0
  const group = createClassicGroup(groupId, { generation, nowMs: context.now.wallMs })
  context.state.classicGroups.set(groupId, group)
  return group
}

/**
 * Enforces group.max.size. During the join phase only members that have rejoined are counted, so an oversized group
 * loses the members that rejoin last. At other times, existing members are always accepted.
 */
function hasCapacity(context: GroupContext, group: ClassicGroup, memberId: string): boolean {
  const max = context.settings['group.max.size']
  switch (group.state) {
    case GroupStateName.empty:
      return true
    case GroupStateName.preparingRebalance:
      return group.members.get(memberId)?.awaitingJoin !== undefined || group.awaitingJoinCount < max
    case GroupStateName.completingRebalance:
    case GroupStateName.stable:
      return group.members.has(memberId) || group.members.size < max
  }
}

function dropRejectedMember(context: GroupContext, group: ClassicGroup, memberId: string): void {
  forgetPendingMember(context, group, memberId)
  const member = group.members.get(memberId)
  if (member === undefined) return
  removeMember(context, group, { member, cause: 'group is full' })
  maybeCompleteJoin(context, group)
}

/** Removes a pending member id. Returns false if it did not exist. */
export function forgetPendingMember(context: GroupContext, group: ClassicGroup, memberId: string): boolean {
  context.cancelTimer(group.pendingMembers.get(memberId))
  return group.pendingMembers.delete(memberId)
}

function joinNewMember(context: GroupContext, group: ClassicGroup, input: JoinInput): void {
  const { request, requestId } = input
  const { groupInstanceId } = request
  const memberId = memberIdFor(input)
  if (groupInstanceId !== null) {
    const replaced = group.members.get(group.staticMembers.get(groupInstanceId) ?? '')
    if (replaced !== undefined) {
      rejoinStaticMember(context, group, { replaced, member: joiningMember(input, memberId), input })
      return
    }
  } else if (needsMemberId(input)) {
    if (group.pendingMembers.size >= PENDING_MEMBERS_MAX) {
      context.respond(requestId, joinFailure(ErrorCode.GROUP_MAX_SIZE_REACHED, ''))
      return
    }
    const timer = context.setTimer(request.sessionTimeoutMs, {
      type: 'pending-timer',
      groupId: group.groupId,
      memberId
    })
    group.pendingMembers.set(memberId, timer)
    context.respond(requestId, joinFailure(ErrorCode.MEMBER_ID_REQUIRED, memberId))
    return
  }
  addAndRebalance(context, group, joiningMember(input, memberId), request.reason)
}

function joinKnownMember(context: GroupContext, group: ClassicGroup, input: JoinInput): void {
  const { request, requestId } = input
  if (request.groupInstanceId === null && forgetPendingMember(context, group, request.memberId)) {
    addAndRebalance(context, group, joiningMember(input, request.memberId), request.reason)
    return
  }
  const errorCode = validateMember(group, request)
  if (errorCode !== ErrorCode.NONE) {
    context.respond(requestId, joinFailure(errorCode, request.memberId))
    return
  }
  rejoin(context, group, group.members.get(request.memberId)!, input)
}

function rejoin(context: GroupContext, group: ClassicGroup, member: Member, input: JoinInput): void {
  const unchanged = sameProtocols(member.protocols, input.request.protocols)
  const leads = group.leaderId === member.memberId
  // If the group is waiting for its assignment, resend the JoinGroup response, because the first one may have been
  // lost. In a stable group, the leader rejoins in order to trigger a rebalance, for example after topics have changed.
  const isRetry =
    group.state === GroupStateName.completingRebalance || (group.state === GroupStateName.stable && !leads)
  if (unchanged && isRetry) return context.respond(input.requestId, joinSuccess(group, member))
  updateMember(group, member, input.request)
  awaitJoin(context, group, member, input.requestId)
  const what = leads && unchanged ? 'leader rejoined' : 'member changed its protocols or metadata'
  prepareRebalanceOrCompleteJoin(context, group, describeReason(`${what}: ${member.memberId}`, input.request.reason))
}

function addAndRebalance(context: GroupContext, group: ClassicGroup, member: Member, reason: string | null): void {
  if (group.members.size === 0) group.protocolType = member.protocolType
  if (group.state === GroupStateName.preparingRebalance && group.isInitialRebalance) {
    group.memberAddedDuringDelay = true
  }
  addMember(group, member)
  emitJoin(context, group, member)
  extendSession(context, group, member, NEW_MEMBER_JOIN_TIMEOUT_MS)
  prepareRebalanceOrCompleteJoin(context, group, describeReason(`new member ${member.memberId}`, reason))
}

/** Creates a member that is waiting for the response to its JoinGroup. */
function joiningMember({ request, requestId, clientId, clientHost }: JoinInput, memberId: string): Member {
  const member = createMember({
    memberId,
    groupInstanceId: request.groupInstanceId,
    clientId,
    clientHost,
    protocolType: request.protocolType,
    sessionTimeoutMs: request.sessionTimeoutMs,
    rebalanceTimeoutMs: rebalanceTimeoutOfJoin(request),
    protocols: copyProtocols(request.protocols)
  })
  member.awaitingJoin = requestId
  member.isNew = true
  return member
}

function updateMember(group: ClassicGroup, member: Member, request: JoinGroupRequest): void {
  countProtocols(group, member.protocols, -1)
  member.protocols = copyProtocols(request.protocols)
  countProtocols(group, member.protocols, 1)
  member.sessionTimeoutMs = request.sessionTimeoutMs
  member.rebalanceTimeoutMs = rebalanceTimeoutOfJoin(request)
}
