import { ErrorCode } from '@gregor/protocol'
import type { CommittedResponse } from '../../runtime/core.ts'
import type { GroupContext } from '../context.ts'
import type { RemovalCause } from '../events.ts'
import type { ConsumerGroupHeartbeatInput } from '../inputs.ts'
import { downgradeGroup, shouldDowngrade } from '../migration/downgrade.ts'
import { NO_PARTITIONS } from './assignment.ts'
import { appendChange } from './changes.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { MemberEpoch } from './heartbeat-checks.ts'
import { emitConsumerRemoval } from './member-events.ts'
import { membersOf, memberTombstones, regexesOf } from './member-records.ts'
import { findMember } from './members.ts'
import { MemberState, type ConsumerRecord } from './records.ts'
import { heartbeatResponse, heartbeatFailure, heartbeatLeft, rejection } from './responses.ts'
import { cancelMemberTimers } from './sessions.ts'
import { hashTopics, subscribedTopics } from './subscriptions.ts'

/** Handles member epoch -1 (the member leaves) and -2 (a static member leaves temporarily, KIP-345). */
export function leaveConsumerGroup(context: GroupContext, { request, requestId }: ConsumerGroupHeartbeatInput): void {
  const { groupId, memberId, memberEpoch } = request
  const group = context.state.consumerGroups.get(groupId)
  if (group === undefined) {
    const response = rejection(ErrorCode.GROUP_ID_NOT_FOUND, `Consumer group ${groupId} does not exist`)
    context.respond(requestId, heartbeatFailure(response))
    return
  }
  const found = findMember(group, request)
  if ('rejection' in found) {
    context.respond(requestId, heartbeatFailure(found.rejection))
    return
  }
  const responses: CommittedResponse[] = [heartbeatResponse(requestId, heartbeatLeft(memberId, memberEpoch))]
  if (memberEpoch === MemberEpoch.leavingTemporarily) leaveTemporarily(context, group, { memberId, responses })
  else fenceMembers(context, group, [memberId], { cause: 'left', responses })
}

/** The member keeps its partitions until its session expires, but immediately releases any that it was revoking. */
function leaveTemporarily(
  context: GroupContext,
  group: ConsumerGroup,
  { memberId, responses }: { readonly memberId: string; readonly responses: CommittedResponse[] }
): void {
  const value = {
    ...group.currentOf(memberId),
    memberEpoch: MemberEpoch.leavingTemporarily,
    state: MemberState.stable,
    pendingRevocation: NO_PARTITIONS
  }
  const { groupId } = group
  const records = [{ type: 'consumer-current', group: groupId, member: memberId, value } as const]
  appendChange(context, groupId, { records, responses })
}

interface Removal {
  readonly cause: RemovalCause
  readonly reason?: string | null
  readonly responses?: CommittedResponse[]
}

/** Removes members and bumps the group epoch. The next heartbeat computes a new target assignment. */
export function fenceMembers(
  context: GroupContext,
  group: ConsumerGroup,
  memberIds: readonly string[],
  { cause, reason = null, responses = [] }: Removal
): void {
  const { groupId } = group
  const left = membersOf(group)
  const records: ConsumerRecord[] = []
  for (const memberId of memberIds) {
    left.delete(memberId)
    cancelMemberTimers(context, groupId, memberId)
    records.push(...memberTombstones(groupId, memberId))
    emitConsumerRemoval(context, group, { memberId, cause, reason })
  }
  if (shouldDowngrade(context, left)) {
    downgradeGroup(context, group, { remaining: left, responses })
    return
  }
  const wanted = new Set(Array.from(left.values(), ({ subscribedTopicRegex }) => subscribedTopicRegex))
  for (const regex of group.regexes.keys()) {
    if (!wanted.has(regex)) records.push({ type: 'consumer-regex', group: groupId, regex, value: null })
  }
  const metadataHash = hashTopics(context.cluster.topics, subscribedTopics(left, regexesOf(group)))
  records.push({ type: 'consumer-group', group: groupId, value: { epoch: group.epoch + 1, metadataHash } })
  if (left.size === 0) context.emit({ type: 'became-empty', group: groupId, generation: group.epoch + 1 })
  appendChange(context, groupId, { records, responses })
}
