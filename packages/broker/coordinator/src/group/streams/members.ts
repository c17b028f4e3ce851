import { ErrorCode } from '@gregor/protocol'
import type { StreamsGroupHeartbeatRequest } from '@gregor/protocol/messages/streams-group-heartbeat'
import { isSubset } from '../consumer/assignment.ts'
import { MemberEpoch } from '../consumer/heartbeat-checks.ts'
import { rejection, type Rejection } from '../consumer/responses.ts'
import type { Tasks } from './assignors/tasks.ts'
import { samePairs } from './config.ts'
import type { StreamsHeartbeatInput } from './inputs.ts'
import { type StreamsAssignment, type StreamsMember, TaskState } from './records.ts'
import type { StreamsGroup } from './streams-group.ts'
import { inAnyRole } from './task-sets.ts'

type Identity = Pick<StreamsGroupHeartbeatRequest, 'memberId' | 'instanceId'>

/** Checks the member id and the instance id of any request other than a join. */
export function checkMembership(group: StreamsGroup, { memberId, instanceId }: Identity): Rejection | undefined {
  const member = group.members.get(memberId)
  if (member !== undefined && (instanceId === null || instanceId === member.instanceId)) return undefined
  const owner = instanceId === null ? undefined : group.memberWithInstance(instanceId)
  if (owner !== undefined) {
    const message = `Instance id ${instanceId} now belongs to member ${owner}: give each instance its own group.instance.id`
    return rejection(ErrorCode.FENCED_INSTANCE_ID, message)
  }
  const message = `Member ${memberId} is not in streams group ${group.groupId}: join again with member epoch 0`
  return rejection(ErrorCode.UNKNOWN_MEMBER_ID, message)
}

/**
 * Returns the id under which the group knows a joining member. For a static member that returns, this is the id of its
 * previous instance. Any member may join again under its own id, for example after it was fenced.
 */
export function formerIdOf(group: StreamsGroup, { memberId, instanceId }: Identity): string | Rejection {
  const owner = (instanceId === null ? undefined : group.memberWithInstance(instanceId)) ?? memberId
  if (owner === memberId) return memberId
  if (group.currentOf(owner).memberEpoch === MemberEpoch.leavingTemporarily && !group.members.has(memberId))
    return owner
  const message = `Instance id ${instanceId} is still in use by member ${owner}: wait until that member leaves or its session expires`
  return rejection(ErrorCode.UNRELEASED_INSTANCE_ID, message)
}

/**
 * A member that missed an epoch bump may use its previous epoch, provided that every task that it reports as owned is
 * assigned to it.
 */
export function checkMemberEpoch(
  current: StreamsAssignment,
  memberEpoch: number,
  owned: Tasks | null
): Rejection | undefined {
  const isKnownState = current.state >= TaskState.stable && current.state <= TaskState.unreleased
  if (!isKnownState) return fenced(`The member's state (${current.state}) is unknown to this broker`)
  if (memberEpoch === current.memberEpoch) return undefined
  const missedResponse = memberEpoch < current.memberEpoch && memberEpoch === current.previousMemberEpoch
  if (missedResponse && owned !== null && isCoveredBy(owned, current.assigned)) return undefined
  const relation = memberEpoch > current.memberEpoch ? 'greater' : 'smaller'
  return fenced(`Member epoch ${memberEpoch} is ${relation} than the coordinator's (${current.memberEpoch})`)
}

/** The response that the member missed may have changed the role of a standby or warm-up task. */
const isCoveredBy = (owned: Tasks, assigned: Tasks): boolean =>
  isSubset(owned.active, assigned.active) && isSubset(inAnyRole(owned), inAnyRole(assigned))

const fenced = (why: string): Rejection =>
  rejection(ErrorCode.FENCED_MEMBER_EPOCH, `${why}: release all tasks and join again with member epoch 0`)

/** Applies the request's values to the member. A null field leaves the value unchanged, except in a join. */
export function updatedMember(
  stored: StreamsMember | undefined,
  { request, clientId, clientHost }: StreamsHeartbeatInput
): StreamsMember {
  const before = request.memberEpoch === MemberEpoch.joining ? undefined : stored
  const tags = request.clientTags?.toSorted((left, right) => (left.key < right.key ? -1 : 1))
  const base = before ?? { ...NEW_MEMBER, processId: request.memberId }
  return {
    instanceId: request.instanceId ?? base.instanceId,
    rackId: request.rackId ?? base.rackId,
    clientId,
    clientHost,
    rebalanceTimeoutMs: request.rebalanceTimeoutMs < 0 ? base.rebalanceTimeoutMs : request.rebalanceTimeoutMs,
    topologyEpoch: request.topology?.epoch ?? base.topologyEpoch,
    // A member cannot move to another process while it holds tasks.
    processId: before?.processId ?? request.processId ?? base.processId,
    userEndpoint: request.userEndpoint ?? base.userEndpoint,
    clientTags: tags ?? base.clientTags
  }
}

const NEW_MEMBER = {
  instanceId: null,
  rackId: null,
  rebalanceTimeoutMs: -1,
  topologyEpoch: 0,
  userEndpoint: null,
  clientTags: []
}

/** Whether two members are interchangeable for the assignor, ignoring their process ids. */
export const samePlacement = (left: StreamsMember, right: StreamsMember): boolean =>
  left.rackId === right.rackId &&
  left.topologyEpoch === right.topologyEpoch &&
  samePairs(left.clientTags, right.clientTags)

export const sameStreamsMember = (left: StreamsMember, right: StreamsMember): boolean =>
  samePlacement(left, right) &&
  left.instanceId === right.instanceId &&
  left.clientId === right.clientId &&
  left.clientHost === right.clientHost &&
  left.rebalanceTimeoutMs === right.rebalanceTimeoutMs &&
  left.processId === right.processId &&
  left.userEndpoint?.host === right.userEndpoint?.host &&
  left.userEndpoint?.port === right.userEndpoint?.port
