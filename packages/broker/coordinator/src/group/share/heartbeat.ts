import { MemberEpoch } from '../consumer/heartbeat-checks.ts'
import { heartbeatResponse, heartbeatFailure, heartbeatLeft, type Rejection } from '../consumer/responses.ts'
import { normalizedNames, sameNames } from '../consumer/subscriptions.ts'
import type { GroupContext } from '../context.ts'
import { respondToMember, holdResponse, isMissingStates } from './respond-to-member.ts'
import { appendShareChange, planUpkeep } from './changes.ts'
import { shareConfigOf } from './config.ts'
import { nextEpoch, type NextEpoch } from './epochs.ts'
import { checkShareHeartbeat, checkShareMember } from './heartbeat-checks.ts'
import type { ShareHeartbeatInput } from './inputs.ts'
import { removeShareMember } from './leave.ts'
import { openShareGroup } from './open-group.ts'
import type { ShareMember } from './records.ts'
import type { ShareGroup } from './share-group.ts'
import { waitForJob } from './state-jobs.ts'

/** ShareGroupHeartbeat (key 76). Handles joins, leaves, subscription changes and plain heartbeats (KIP-932). */
export function shareHeartbeat(context: GroupContext, input: ShareHeartbeatInput): void {
  const { request, requestId } = input
  const { groupId, memberId, memberEpoch } = request
  const reject = (rejection: Rejection): void => context.respond(requestId, heartbeatFailure(rejection))
  const creates = memberEpoch === MemberEpoch.joining
  const group = checkShareHeartbeat(request) ?? openShareGroup(context, groupId, { creates })
  if ('errorCode' in group) return reject(group)
  const staysEmpty = context.state.shareSoftState.get(groupId)?.job?.isRequested === true
  if (staysEmpty && waitForJob(context, groupId, { input, reject })) return
  const problem = checkShareMember(group, request, context.settings['group.share.max.size'])
  if (problem !== undefined) return reject(problem)
  if (memberEpoch !== MemberEpoch.leaving) return stay(context, group, input)
  const responses = [heartbeatResponse(requestId, heartbeatLeft(memberId, memberEpoch))]
  removeShareMember(context, group, { memberId, cause: 'left', responses })
}

function stay(context: GroupContext, group: ShareGroup, input: ShareHeartbeatInput): void {
  const { groupId, memberId, subscribedTopicNames } = input.request
  const soft = context.shareSoftStateOf(groupId)
  soft.sessions.extend(context, memberId, shareConfigOf(context, groupId)['share.session.timeout.ms'])
  const member = updatedMember(group.members.get(memberId), input)
  const next = admit(context, group, { memberId, value: member })
  const isWaiting = isMissingStates(context, group, member)
  if (isWaiting) planUpkeep(context, groupId)
  // Hold the response while the share partition states are being initialized. Otherwise, the member would have to wait
  // a full heartbeat interval to get its partitions.
  if (isWaiting && subscribedTopicNames !== null && soft.failure === undefined && !soft.held.has(memberId)) {
    holdResponse(context, input)
    if (next !== undefined) appendShareChange(context, groupId, next.records)
  } else respondToMember(context, group, input, { member, next })
}

/** Returns the next group epoch if the member is new or if an existing member has changed. */
function admit(
  context: GroupContext,
  group: ShareGroup,
  member: { readonly memberId: string; readonly value: ShareMember }
): NextEpoch | undefined {
  const before = group.members.get(member.memberId)
  if (before !== undefined) return sameMember(before, member.value) ? undefined : nextEpoch(context, group, { member })
  const { clientId, clientHost } = member.value
  const joined = { group: group.groupId, member: member.memberId, instance: null, clientId, clientHost }
  context.emit({ type: 'member-joined', ...joined, protocol: 'share' })
  return nextEpoch(context, group, { member })
}

/** Applies the request's values to the member and returns the result. A null field leaves the value unchanged. */
function updatedMember(before: ShareMember | undefined, input: ShareHeartbeatInput): ShareMember {
  const { rackId, subscribedTopicNames: names } = input.request
  return {
    rackId: rackId ?? before?.rackId ?? null,
    clientId: input.clientId,
    clientHost: input.clientHost,
    subscribedTopicNames: names === null ? (before?.subscribedTopicNames ?? []) : normalizedNames(names)
  }
}

const sameMember = (left: ShareMember, right: ShareMember): boolean =>
  left.rackId === right.rackId &&
  left.clientId === right.clientId &&
  left.clientHost === right.clientHost &&
  sameNames(left.subscribedTopicNames, right.subscribedTopicNames)
