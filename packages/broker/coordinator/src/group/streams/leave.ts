import { union } from '../consumer/assignment.ts'
import { MemberEpoch } from '../consumer/heartbeat-checks.ts'
import type { CommittedResponse } from '../../runtime/core.ts'
import type { GroupContext } from '../context.ts'
import type { RemovalCause } from '../events.ts'
import { NO_TASKS } from './assignors/tasks.ts'
import { appendStreamsChange, cancelRebalanceTimer } from './changes.ts'
import type { StreamsHeartbeatInput, StreamsTimer } from './inputs.ts'
import { checkMembership } from './members.ts'
import { type StreamsRecord, TaskState } from './records.ts'
import { BLANK_RESPONSE, failedHeartbeat, noStreamsGroup, whenStored } from './responses.ts'
import { nextEpochRecord, type StreamsGroup, streamsMemberTombstones } from './streams-group.ts'
import { partitionsOfTasks } from './task-sets.ts'

/** Handles member epoch -1 (the member leaves) and -2 (a static member leaves temporarily). */
export function leaveStreamsGroup(context: GroupContext, { request, requestId }: StreamsHeartbeatInput): void {
  const { groupId, memberId, memberEpoch } = request
  const group = context.state.streamsGroups.get(groupId)
  if (group === undefined) return context.respond(requestId, failedHeartbeat(noStreamsGroup(context.state, groupId)))
  const stranger = checkMembership(group, request)
  if (stranger !== undefined) return context.respond(requestId, failedHeartbeat(stranger))
  if (request.shutdownApplication) context.streamsSoftStateOf(groupId).shutdownBy ??= memberId
  const responses = [whenStored(requestId, { response: { ...BLANK_RESPONSE, memberId, memberEpoch } })]
  if (memberEpoch === MemberEpoch.leaving) return removeMember(context, group, memberId, { cause: 'left', responses })
  // The member keeps its tasks until its session expires, but immediately releases any that it was revoking.
  const value = { ...group.currentOf(memberId), memberEpoch, state: TaskState.stable, pendingRevocation: NO_TASKS }
  cancelRebalanceTimer(context, groupId, memberId)
  appendStreamsChange(
    context,
    groupId,
    [{ type: 'streams-current', group: groupId, member: memberId, value }],
    responses
  )
}

/** Removes a member whose session has expired, or that has not revoked its tasks within its rebalance timeout. */
export function onStreamsTimer(context: GroupContext, { type, groupId, memberId }: StreamsTimer): void {
  const soft = context.state.streamsSoftState.get(groupId)
  const isSession = type === 'streams-session-timer'
  const isDue = isSession ? soft?.sessions.onTimer(context, memberId) : soft?.rebalances.delete(memberId)
  if (isDue !== true) return
  const group = context.state.streamsGroups.get(groupId)
  if (group?.members.has(memberId) !== true) soft?.reports.delete(memberId)
  else if (isSession) removeMember(context, group, memberId, { cause: 'session timeout' })
  else if (group.currentOf(memberId).state === TaskState.unrevoked)
    removeMember(context, group, memberId, { cause: 'did not give up partitions in time' })
}

/** Bumps the group epoch. The next heartbeat computes a new target assignment. */
function removeMember(
  context: GroupContext,
  group: StreamsGroup,
  memberId: string,
  { cause, responses }: { readonly cause: RemovalCause; readonly responses?: readonly CommittedResponse[] }
): void {
  const records = [...dropMember(context, group, memberId, cause), nextEpochRecord(group)]
  if (group.members.size === 1) {
    // An empty group has nothing to assign, so its assignment epoch is bumped together with the group epoch, as in
    // Kafka.
    const value = { assignmentEpoch: group.epoch + 1, assignmentTimestamp: 0 }
    records.push({ type: 'streams-target-epoch', group: group.groupId, value })
    context.emit({ type: 'became-empty', group: group.groupId, generation: group.epoch + 1 })
  }
  appendStreamsChange(context, group.groupId, records, responses)
}

/** Drops a member's soft state, and returns the tombstones that the caller must append. */
export function dropMember(
  context: GroupContext,
  group: StreamsGroup,
  memberId: string,
  cause: RemovalCause
): StreamsRecord[] {
  const {
    groupId,
    header: { topology }
  } = group
  const { sessions, reports } = context.streamsSoftStateOf(groupId)
  sessions.end(context, memberId)
  reports.delete(memberId)
  cancelRebalanceTimer(context, groupId, memberId)
  const { instanceId: instance, clientId, clientHost } = group.members.get(memberId)!
  const { assigned, pendingRevocation } = group.currentOf(memberId)
  context.emit(
    { type: 'member-removed', group: groupId, member: memberId, instance, clientId, clientHost, cause, reason: null },
    topology && partitionsOfTasks(topology, context.cluster.topics, union(assigned.active, pendingRevocation.active))
  )
  return streamsMemberTombstones(groupId, memberId)
}
