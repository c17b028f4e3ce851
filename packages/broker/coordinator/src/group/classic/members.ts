import { invariant } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { JoinGroupResponse } from '@gregor/protocol/messages/join-group'
import type { SyncGroupResponse } from '@gregor/protocol/messages/sync-group'
import type { RequestId } from '../../runtime/core.ts'
import { decodeAssignment } from '../consumer-protocol.ts'
import type { GroupContext } from '../context.ts'
import type { RemovalCause } from '../events.ts'
import type { ClassicGroup, Member } from './classic-group.ts'
import { countProtocols } from './protocols.ts'
import { joinFailure, syncFailure } from './responses.ts'
import { cancelSession } from './session.ts'

/** Checks a request's member id and instance id (KIP-345). Returns NONE if they identify a member. */
export function validateMember(
  group: ClassicGroup,
  { memberId, groupInstanceId }: { readonly memberId: string; readonly groupInstanceId: string | null }
): ErrorCode {
  if (groupInstanceId === null) {
    return group.members.has(memberId) ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID
  }
  const owner = group.staticMembers.get(groupInstanceId)
  if (owner === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
  return owner === memberId ? ErrorCode.NONE : ErrorCode.FENCED_INSTANCE_ID
}

/** Whether a request has the current generation or the epoch that the member is still using (see `epochBefore`). */
export const isCurrentGeneration = (group: ClassicGroup, memberId: string, generation: number): boolean =>
  generation === group.generation || generation === group.members.get(memberId)?.epochBefore

export function addMember(group: ClassicGroup, member: Member): void {
  invariant(!group.members.has(member.memberId), 'a member must be added only once', { member: member.memberId })
  group.members.set(member.memberId, member)
  if (member.groupInstanceId !== null) group.staticMembers.set(member.groupInstanceId, member.memberId)
  if (member.awaitingJoin !== undefined) group.awaitingJoinCount++
  countProtocols(group, member.protocols, 1)
  group.leaderId ??= member.memberId
}

/** Removes a member from the group. Its pending requests fail with UNKNOWN_MEMBER_ID. */
export function removeMember(
  context: GroupContext,
  group: ClassicGroup,
  { member, cause, reason = null }: { member: Member; cause: RemovalCause; reason?: string | null }
): void {
  const { memberId, groupInstanceId } = member
  respondToJoin(context, group, member, joinFailure(ErrorCode.UNKNOWN_MEMBER_ID, ''))
  respondToSync(context, member, syncFailure(ErrorCode.UNKNOWN_MEMBER_ID))
  cancelSession(context, member)
  group.members.delete(memberId)
  if (groupInstanceId !== null) group.staticMembers.delete(groupInstanceId)
  group.pendingSync.delete(memberId)
  countProtocols(group, member.protocols, -1)
  if (group.leaderId === memberId) group.leaderId = group.members.keys().next().value
  emitRemoval(context, group, { member, cause, reason })
}

export function emitRemoval(
  context: GroupContext,
  group: ClassicGroup,
  { member, cause, reason }: { member: Member; cause: RemovalCause; reason: string | null }
): void {
  const held = decodeAssignment(member.assignment, context.cluster.topics)
  context.emit({ type: 'member-removed', ...eventFields(group, member), cause, reason }, held)
}

export function emitJoin(context: GroupContext, group: ClassicGroup, member: Member): void {
  context.emit({ type: 'member-joined', ...eventFields(group, member), protocol: 'classic' })
}

function eventFields({ groupId }: ClassicGroup, { memberId, groupInstanceId, clientId, clientHost }: Member) {
  return { group: groupId, member: memberId, instance: groupInstanceId, clientId, clientHost }
}

/** Fails the member's pending requests and ends its session. */
export function disconnect(context: GroupContext, group: ClassicGroup, member: Member, errorCode: number): void {
  respondToJoin(context, group, member, joinFailure(errorCode, member.memberId))
  respondToSync(context, member, syncFailure(errorCode))
  cancelSession(context, member)
}

/**
 * Holds the member's JoinGroup request until the next generation starts. Fails the member's previous JoinGroup request,
 * which the client has abandoned.
 */
export function awaitJoin(
  context: GroupContext,
  group: ClassicGroup,
  member: Member,
  requestId: RequestId<JoinGroupResponse>
): void {
  respondToJoin(context, group, member, joinFailure(ErrorCode.REBALANCE_IN_PROGRESS, member.memberId))
  member.awaitingJoin = requestId
  group.awaitingJoinCount++
}

/** Responds to the member's pending JoinGroup. Returns false if none was pending. */
export function respondToJoin(
  context: GroupContext,
  group: ClassicGroup,
  member: Member,
  response: JoinGroupResponse
): boolean {
  if (member.awaitingJoin === undefined) return false
  context.respond(member.awaitingJoin, response)
  member.awaitingJoin = undefined
  group.awaitingJoinCount--
  return true
}

export function awaitSync(context: GroupContext, member: Member, requestId: RequestId<SyncGroupResponse>): void {
  respondToSync(context, member, syncFailure(ErrorCode.REBALANCE_IN_PROGRESS))
  member.awaitingSync = requestId
}

/** Responds to the member's pending SyncGroup. Returns false if none was pending. */
export function respondToSync(context: GroupContext, member: Member, response: SyncGroupResponse): boolean {
  if (member.awaitingSync === undefined) return false
  context.respond(member.awaitingSync, response)
  member.awaitingSync = undefined
  return true
}
