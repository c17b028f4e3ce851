import { ErrorCode } from '@gregor/protocol'
import type { ConsumerGroupHeartbeatRequest } from '@gregor/protocol/messages/consumer-group-heartbeat'
import { assignmentOf, isSubset, type Assignment } from './assignment.ts'
import { NEW_ASSIGNMENT, type ConsumerGroup } from './consumer-group.ts'
import { MemberEpoch } from './heartbeat-checks.ts'
import { isKnownState } from './reconcile.ts'
import type { ConsumerMember, MemberAssignment } from './records.ts'
import { rejection, type Rejection } from './responses.ts'

/** The member that sent a heartbeat, as it is stored in the group. */
export interface KnownMember {
  /** Undefined for a new member. */
  readonly member: ConsumerMember | undefined
  readonly current: MemberAssignment
  /** The member id of the previous instance, which this static member replaces. */
  readonly replaces: string | undefined
}

/** Finds a member by member id and instance id, for any request other than a join. */
export function findMember(
  group: ConsumerGroup,
  { memberId, instanceId }: Pick<ConsumerGroupHeartbeatRequest, 'memberId' | 'instanceId'>
): { readonly rejection: Rejection } | { readonly member: ConsumerMember } {
  const owner = instanceId === null ? memberId : group.instances.get(instanceId)
  const member = owner === undefined ? undefined : group.members.get(owner)
  if (owner === undefined || member === undefined) {
    const who = instanceId === null ? `Member ${memberId}` : `A member with instance id ${instanceId}`
    const message = `${who} is not in group ${group.groupId}: join again with member epoch 0`
    return { rejection: rejection(ErrorCode.UNKNOWN_MEMBER_ID, message) }
  }
  if (owner !== memberId) {
    const message = `Instance id ${instanceId} now belongs to another member (${owner}): this member must stop`
    return { rejection: rejection(ErrorCode.FENCED_INSTANCE_ID, message) }
  }
  return { member }
}

export function identify(
  group: ConsumerGroup,
  request: ConsumerGroupHeartbeatRequest
): { readonly rejection: Rejection } | KnownMember {
  if (request.memberEpoch === MemberEpoch.joining) return identifyJoining(group, request)
  const found = findMember(group, request)
  if ('rejection' in found) return found
  const current = group.currentOf(request.memberId)
  const problem = checkEpoch(current, request)
  return problem === undefined ? { member: found.member, current, replaces: undefined } : { rejection: problem }
}

/**
 * A joining member owns no partitions yet. An existing member may join again, for example after being fenced. In that
 * case, it keeps its assignment. A static member replaces its previous instance once that instance has left. A previous
 * instance that used the classic protocol is replaced immediately, because classic static members do not announce that
 * they are leaving.
 */
function identifyJoining(
  group: ConsumerGroup,
  { memberId, instanceId }: ConsumerGroupHeartbeatRequest
): { readonly rejection: Rejection } | KnownMember {
  const owner = instanceId === null ? undefined : group.instances.get(instanceId)
  if (owner === undefined || owner === memberId) {
    return { member: group.members.get(memberId), current: group.currentOf(memberId), replaces: undefined }
  }
  const current = group.currentOf(owner)
  const isClassic = group.members.get(owner)?.classicMemberMetadata != null
  if (!isClassic && current.memberEpoch !== MemberEpoch.leavingTemporarily) {
    const message = `Instance id ${instanceId} is still in use by member ${owner}: wait until that member leaves or its session expires`
    return { rejection: rejection(ErrorCode.UNRELEASED_INSTANCE_ID, message) }
  }
  const { assigned } = current
  return { member: group.members.get(owner), current: { ...NEW_ASSIGNMENT, assigned }, replaces: owner }
}

/**
 * A member that missed an epoch bump may use its previous epoch, provided that every partition that it reports as owned
 * is assigned to it.
 */
function checkEpoch(
  current: MemberAssignment,
  { memberEpoch, topicPartitions }: ConsumerGroupHeartbeatRequest
): Rejection | undefined {
  const owned = topicPartitions === null ? null : assignmentOf(topicPartitions)
  if (!isKnownState(current.state) && (owned === null || owned.size > 0)) {
    return fenced(`The member's state (${current.state}) is unknown to this broker`)
  }
  if (memberEpoch === current.memberEpoch) return undefined
  if (memberEpoch > current.memberEpoch) {
    return fenced(`Member epoch ${memberEpoch} is greater than the coordinator's (${current.memberEpoch})`)
  }
  if (memberEpoch === current.previousMemberEpoch && isOwn(owned, current.assigned)) return undefined
  return fenced(`Member epoch ${memberEpoch} is smaller than the coordinator's (${current.memberEpoch})`)
}

const isOwn = (owned: Assignment | null, assigned: Assignment): boolean => owned !== null && isSubset(owned, assigned)

const fenced = (why: string): Rejection =>
  rejection(ErrorCode.FENCED_MEMBER_EPOCH, `${why}: release all partitions and join again with member epoch 0`)
