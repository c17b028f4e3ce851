import { ErrorCode } from '@gregor/protocol'
import type { ShareGroupHeartbeatRequest } from '@gregor/protocol/messages/share-group-heartbeat'
import { invalidHeartbeat, MemberEpoch } from '../consumer/heartbeat-checks.ts'
import { rejection, type Rejection } from '../consumer/responses.ts'
import type { ShareGroup } from './share-group.ts'

/** The length of a uuid with dashes. */
const MEMBER_ID_LENGTH_MAX = 36

/** Validates a request without looking at the group. Returns undefined if it is valid. */
export function checkShareHeartbeat(request: ShareGroupHeartbeatRequest): Rejection | undefined {
  const { groupId, memberId, memberEpoch, rackId, subscribedTopicNames } = request
  if (groupId === '') return invalidHeartbeat('the group id is empty')
  if (memberId === '' || memberId.length > MEMBER_ID_LENGTH_MAX) {
    return invalidHeartbeat(`the member id must have 1 to ${MEMBER_ID_LENGTH_MAX} characters: use a random uuid`)
  }
  if (rackId === '') return invalidHeartbeat('the rack id is empty: omit it or set a value')
  if (memberEpoch < MemberEpoch.leaving)
    return invalidHeartbeat(`${memberEpoch} is not a valid member epoch in a share group`)
  if (memberEpoch === MemberEpoch.joining && (subscribedTopicNames ?? []).length === 0) {
    return invalidHeartbeat('a joining member must provide the names of the topics to subscribe to')
  }
  return undefined
}

/** Validates the sender against the group. Any member may rejoin with epoch 0, even one that was fenced. */
export function checkShareMember(
  group: ShareGroup,
  { groupId, memberId, memberEpoch }: ShareGroupHeartbeatRequest,
  sizeMax: number
): Rejection | undefined {
  const isKnown = group.members.has(memberId)
  if (memberEpoch === MemberEpoch.joining) {
    if (isKnown || group.members.size < sizeMax) return undefined
    const message = `Group ${groupId} has reached its maximum of ${sizeMax} members (group.share.max.size)`
    return rejection(ErrorCode.GROUP_MAX_SIZE_REACHED, message)
  }
  if (!isKnown) {
    return rejection(
      ErrorCode.UNKNOWN_MEMBER_ID,
      `${memberId} is not a member of ${groupId}: join again with member epoch 0`
    )
  }
  const current = group.current.get(memberId)
  if ([MemberEpoch.leaving, current?.memberEpoch, current?.previousMemberEpoch].includes(memberEpoch)) return undefined
  const message = `The member has epoch ${current?.memberEpoch ?? 0}, not ${memberEpoch}: join again with member epoch 0`
  return rejection(ErrorCode.FENCED_MEMBER_EPOCH, message)
}
