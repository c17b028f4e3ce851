import { ErrorCode } from '@gregor/protocol'
import type {
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse
} from '@gregor/protocol/messages/share-group-heartbeat'
import { assignmentLists, NO_PARTITIONS, sameAssignment } from '../consumer/assignment.ts'
import { heartbeatResponse, heartbeatFailure, rejectionOf } from '../consumer/responses.ts'
import type { GroupContext } from '../context.ts'
import { appendShareChange } from './changes.ts'
import { shareConfigOf } from './config.ts'
import { isOutdated, nextEpoch, type NextEpoch } from './epochs.ts'
import type { HeldResponseInput, ShareHeartbeat } from './inputs.ts'
import type { ShareAssignment, ShareMember } from './records.ts'
import type { ShareGroup } from './share-group.ts'

/** The maximum time for which a response is delayed while the member's partitions are being initialized. */
const HOLD_MS_MAX = 2000
/**
 * The heartbeat interval for a member whose partitions are still uninitialized after the maximum response delay.
 */
const WAITING_INTERVAL_MS = 500

/** Whether any of the member's topics has partitions that cannot be assigned yet. */
export function isMissingStates({ cluster }: GroupContext, { states }: ShareGroup, member: ShareMember): boolean {
  return member.subscribedTopicNames.some((name) => {
    const topic = cluster.topics.byName(name)
    return topic !== undefined && (states.initialized.get(topic.id)?.length ?? 0) < topic.partitionCount
  })
}

/**
 * Moves a member to its target assignment, and responds once the new assignment is committed. `next` is set if the
 * member has changed.
 */
export function respondToMember(
  context: GroupContext,
  group: ShareGroup,
  { request, requestId }: ShareHeartbeat,
  { member, next: caused }: { readonly member: ShareMember; readonly next?: NextEpoch | undefined }
): void {
  const { groupId, memberId } = request
  const next = caused ?? (isOutdated(context, group) ? nextEpoch(context, group) : undefined)
  const before = group.current.get(memberId)
  const memberEpoch = next?.epoch ?? group.targetEpoch
  const assigned = (next?.target ?? group.target).get(memberId) ?? NO_PARTITIONS
  const current =
    before?.memberEpoch === memberEpoch
      ? before
      : { memberEpoch, previousMemberEpoch: before?.memberEpoch ?? 0, assigned }
  const response = { ...success(request, before, current), ...pace(context, group, member) }
  if (group.current.committed(memberId) === current) return context.respond(requestId, response)
  const record = { type: 'share-current', group: groupId, member: memberId, value: current } as const
  const responses = [heartbeatResponse(requestId, response)]
  appendShareChange(context, groupId, [...(next?.records ?? []), record], { responses })
}

/** The response includes the assignment if it has changed, or if the member may have missed or lost it. */
function success(
  { memberId, memberEpoch, subscribedTopicNames }: ShareGroupHeartbeatRequest,
  before: ShareAssignment | undefined,
  current: ShareAssignment
): Omit<ShareGroupHeartbeatResponse, 'heartbeatIntervalMs' | 'errorMessage'> {
  const knows =
    subscribedTopicNames === null &&
    before?.memberEpoch === memberEpoch &&
    sameAssignment(before.assigned, current.assigned)
  return {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    memberId,
    memberEpoch: current.memberEpoch,
    assignment: knows ? null : { topicPartitions: assignmentLists(current.assigned) }
  }
}

/** If a member is waiting for partitions, it gets a short heartbeat interval and the reason for the delay. */
function pace(
  context: GroupContext,
  group: ShareGroup,
  member: ShareMember
): Pick<ShareGroupHeartbeatResponse, 'heartbeatIntervalMs' | 'errorMessage'> {
  const intervalMs = shareConfigOf(context, group.groupId)['share.heartbeat.interval.ms']
  if (!isMissingStates(context, group, member)) return { heartbeatIntervalMs: intervalMs, errorMessage: null }
  const errorMessage = context.shareSoftStateOf(group.groupId).failure?.message ?? null
  return { heartbeatIntervalMs: Math.min(intervalMs, WAITING_INTERVAL_MS), errorMessage }
}

/** Delays the response until the group's next job ends or a timeout expires. */
export function holdResponse(context: GroupContext, { request, requestId }: ShareHeartbeat): void {
  const input: HeldResponseInput = { type: 'share-response-timer', request, requestId }
  const timer = context.setTimer(HOLD_MS_MAX, input)
  context.shareSoftStateOf(request.groupId).held.set(request.memberId, { timer, input })
}

export function sendHeldResponse(context: GroupContext, input: HeldResponseInput): void {
  const { groupId, memberId } = input.request
  const held = context.state.shareSoftState.get(groupId)?.held
  if (held?.get(memberId)?.input === input) held.delete(memberId)
  const group = context.state.shareGroups.get(groupId)
  const member = group?.members.get(memberId)
  if (group !== undefined && member !== undefined) return respondToMember(context, group, input, { member })
  // The log rejected the member's records, or the member has left in the meantime.
  context.respond(input.requestId, heartbeatFailure(rejectionOf(ErrorCode.COORDINATOR_NOT_AVAILABLE)))
}
