import { ErrorCode } from '@gregor/protocol'
import type {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse
} from '@gregor/protocol/messages/consumer-group-heartbeat'
import { UndoLog } from '../../runtime/undo-log.ts'
import type { ClassicGroup } from '../classic/classic-group.ts'
import type { GroupContext } from '../context.ts'
import { groupTypeOf } from '../groups.ts'
import type { ConsumerGroupHeartbeatInput } from '../inputs.ts'
import { forgetClassicGroup } from '../migration/dissolve.ts'
import { becomeConsumerGroup, convertClassicGroup } from '../migration/upgrade.ts'
import type { GroupRecord } from '../records.ts'
import { advanceMember } from './advance.ts'
import { assignmentLists, assignmentOf, sameAssignment } from './assignment.ts'
import { respondWhenCommitted, appendChange } from './changes.ts'
import { cancelClassicDeadline } from './classic-members/deadlines.ts'
import { heartbeatIntervalMs } from './config.ts'
import { ConsumerGroup } from './consumer-group.ts'
import { checkHeartbeat, MemberEpoch } from './heartbeat-checks.ts'
import { leaveConsumerGroup } from './leave.ts'
import { identify } from './members.ts'
import type { ConsumerMember, MemberAssignment } from './records.ts'
import { heartbeatResponse, heartbeatFailure, rejection, type Rejection } from './responses.ts'
import { cancelMemberTimers, extendConsumerSession, updateRebalanceTimer } from './sessions.ts'
import { normalizedNames } from './subscriptions.ts'

/** ConsumerGroupHeartbeat (key 68). Handles joins, leaves, subscription changes and plain heartbeats (KIP-848). */
export function consumerHeartbeat(context: GroupContext, input: ConsumerGroupHeartbeatInput): void {
  const { requestId, version } = input
  const { settings } = context
  const problem = settings['group.coordinator.rebalance.protocols'].includes('consumer')
    ? checkHeartbeat(input.request, { version, assignors: settings['group.consumer.assignors'] })
    : rejection(
        ErrorCode.UNSUPPORTED_VERSION,
        'The consumer group protocol is disabled (group.coordinator.rebalance.protocols)'
      )
  if (problem !== undefined) {
    context.respond(requestId, heartbeatFailure(problem))
    return
  }
  if (input.request.memberEpoch < 0) {
    leaveConsumerGroup(context, input)
    return
  }
  const memberId = input.request.memberId === '' ? input.newMemberUuid : input.request.memberId
  const request = { ...input.request, memberId }
  const rejected = stay(context, { ...input, request })
  if (rejected === undefined) return
  context.respond(requestId, heartbeatFailure(rejected))
  forgetUncreated(context, request.groupId)
}

/** Drops the soft state of a group whose creation failed. */
function forgetUncreated({ state }: GroupContext, groupId: string): void {
  const exists =
    state.consumerGroups.get(groupId) !== undefined ||
    state.consumerSoftState.get(groupId)?.pendingResponses !== undefined
  if (!exists) state.consumerSoftState.delete(groupId)
}

/** Handles a heartbeat from a member that is not leaving. If an error is returned, nothing has changed. */
function stay(context: GroupContext, input: ConsumerGroupHeartbeatInput): Rejection | undefined {
  const { request } = input
  const { groupId, memberId } = request
  const opened = openGroup(context, request)
  if ('rejection' in opened) return opened.rejection
  const { group } = opened
  const known = identify(group, request)
  if ('rejection' in known) return known.rejection
  if (known.member === undefined && group.members.size >= context.settings['group.consumer.max.size']) {
    const message = `Group ${groupId} has reached its maximum number of members (group.consumer.max.size)`
    return rejection(ErrorCode.GROUP_MAX_SIZE_REACHED, message)
  }
  const member = updatedMember(known.member, input)
  const records: GroupRecord[] = [...opened.records]
  const owned = request.topicPartitions === null ? null : assignmentOf(request.topicPartitions)
  const advanced = advanceMember(context, group, {
    memberId,
    known,
    member,
    owned,
    records,
    seesTopic: input.seesTopic
  })
  if ('rejection' in advanced) return advanced.rejection
  const { current } = advanced

  const { classic } = opened
  if (classic !== undefined) becomeConsumerGroup(context, classic)
  else if (!group.exists) forgetClassicGroup(context, groupId)
  if (known.replaces !== undefined) cancelMemberTimers(context, groupId, known.replaces)
  cancelClassicDeadline(context, groupId, memberId)
  extendConsumerSession(context, groupId, memberId)
  if (current !== known.current) {
    updateRebalanceTimer(context, groupId, { memberId, rebalanceTimeoutMs: member.rebalanceTimeoutMs, ...current })
  }
  const response = success(context, request, known.current, current)
  const reply = heartbeatResponse(input.requestId, response)
  if (records.length === 0) respondWhenCommitted(context, groupId, reply)
  else appendChange(context, groupId, { records, responses: [reply], classic })
  return undefined
}

interface OpenedGroup {
  readonly group: ConsumerGroup
  readonly records: readonly GroupRecord[]
  /** The classic group that is being converted into this consumer group. */
  readonly classic?: ClassicGroup
}

/** Returns the group that a member is joining. If necessary, creates the group or converts it from a classic group. */
function openGroup(
  context: GroupContext,
  { groupId, memberEpoch }: ConsumerGroupHeartbeatRequest
): { readonly rejection: Rejection } | OpenedGroup {
  const group = context.state.consumerGroups.get(groupId)
  if (group !== undefined) return { group, records: [] }
  const type = groupTypeOf(context.state, groupId)
  if (type === 'share' || type === 'streams') {
    const client = type === 'share' ? 'a share consumer' : 'Kafka Streams with group.protocol=streams'
    const message = `Group ${groupId} is not a consumer group. It is a ${type} group: use another group id, or ${client}`
    return { rejection: rejection(ErrorCode.GROUP_ID_NOT_FOUND, message) }
  }
  if (memberEpoch !== MemberEpoch.joining) {
    const message = `Consumer group ${groupId} does not exist: join again with member epoch 0`
    return { rejection: rejection(ErrorCode.GROUP_ID_NOT_FOUND, message) }
  }
  const created = new ConsumerGroup(groupId, new UndoLog())
  const classic = context.state.classicGroups.get(groupId)
  if (classic === undefined || classic.members.size === 0)
    return { group: created, records: classicTombstone(context, groupId) }
  const converted = convertClassicGroup(context, classic)
  if ('rejection' in converted) return converted
  for (const record of converted.records) created.replay(record)
  return { group: created, records: [...classicTombstone(context, groupId), ...converted.records], classic }
}

const classicTombstone = ({ state }: GroupContext, groupId: string): readonly GroupRecord[] =>
  state.groupMetadata.has(groupId) ? [{ type: 'group', group: groupId, value: null }] : []

/** Applies the request's values to the member and returns the result. A null field leaves the value unchanged. */
function updatedMember(
  before: ConsumerMember | undefined,
  { request, clientId, clientHost }: ConsumerGroupHeartbeatInput
): ConsumerMember {
  const { subscribedTopicNames: names, subscribedTopicRegex: regex, rebalanceTimeoutMs } = request
  return {
    instanceId: request.instanceId ?? before?.instanceId ?? null,
    rackId: request.rackId ?? before?.rackId ?? null,
    clientId,
    clientHost,
    subscribedTopicNames: names === null ? (before?.subscribedTopicNames ?? []) : normalizedNames(names),
    // The empty string removes the regular expression.
    subscribedTopicRegex: regex === '' ? null : (regex ?? before?.subscribedTopicRegex ?? null),
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? (before?.rebalanceTimeoutMs ?? -1) : rebalanceTimeoutMs,
    serverAssignor: request.serverAssignor ?? before?.serverAssignor ?? null,
    classicMemberMetadata: null
  }
}

/**
 * Builds a successful response. It includes the assignment if the assignment has changed, or if the member is joining
 * or has resent all its fields, because such a member may have lost its assignment.
 */
function success(
  context: GroupContext,
  request: ConsumerGroupHeartbeatRequest,
  before: MemberAssignment,
  current: MemberAssignment
): ConsumerGroupHeartbeatResponse {
  const { groupId, memberId, memberEpoch, rebalanceTimeoutMs, topicPartitions } = request
  const subscribes = request.subscribedTopicNames !== null || request.subscribedTopicRegex !== null
  const isFull =
    memberEpoch === MemberEpoch.joining || (rebalanceTimeoutMs !== -1 && subscribes && topicPartitions !== null)
  const reports = isFull || !sameAssignment(before.assigned, current.assigned)
  return {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    memberId,
    memberEpoch: current.memberEpoch,
    heartbeatIntervalMs: heartbeatIntervalMs(context, groupId),
    assignment: reports ? { topicPartitions: assignmentLists(current.assigned) } : null
  }
}
