import { ErrorCode } from '@gregor/protocol'
import type { ConsumerProtocolSubscription } from '@gregor/protocol/messages/consumer-protocol-subscription'
import type { JoinGroupRequest, JoinGroupResponse } from '@gregor/protocol/messages/join-group'
import { groupResponse } from '../../responses.ts'
import { CONSUMER_PROTOCOL_TYPE } from '../../classic/classic-group.ts'
import { copyProtocols, rebalanceTimeoutOfJoin } from '../../classic/protocols.ts'
import { joinFailure } from '../../classic/responses.ts'
import { byTopicId, decodeSubscription } from '../../consumer-protocol.ts'
import type { GroupContext } from '../../context.ts'
import type { JoinInput } from '../../inputs.ts'
import { memberIdFor, needsMemberId } from '../../member-ids.ts'
import type { GroupRecord } from '../../records.ts'
import { advanceMember } from '../advance.ts'
import { respondWhenCommitted, appendChange } from '../changes.ts'
import { NEW_ASSIGNMENT, type ConsumerGroup } from '../consumer-group.ts'
import type { KnownMember } from '../members.ts'
import type { ConsumerMember } from '../records.ts'
import { cancelMemberTimers, extendConsumerSession, updateRebalanceTimer } from '../sessions.ts'
import { normalizedNames } from '../subscriptions.ts'
import { setClassicDeadline } from './deadlines.ts'

/**
 * JoinGroup (key 11) for a non-empty consumer group. The member joins the group or moves one step towards its target
 * assignment. The response is sent immediately. The member never becomes the leader, because the coordinator assigns
 * the partitions.
 */
export function joinConsumerGroup(context: GroupContext, group: ConsumerGroup, input: JoinInput): void {
  const rejected = join(context, group, input)
  if (rejected !== undefined) context.respond(input.requestId, rejected)
}

/** Returns an error response if the member is rejected. In that case, the group is unchanged. */
function join(context: GroupContext, group: ConsumerGroup, input: JoinInput): JoinGroupResponse | undefined {
  const { request } = input
  const { groupId } = group
  const reject = (errorCode: number): JoinGroupResponse => joinFailure(errorCode, request.memberId)
  if (!supportsProtocols(group, request)) return reject(ErrorCode.INCONSISTENT_GROUP_PROTOCOL)
  const subscription = decodeSubscription(request.protocols[0]!.metadata)
  if (subscription === undefined) return reject(ErrorCode.INCONSISTENT_GROUP_PROTOCOL)
  const known = identify(group, request)
  if (typeof known === 'number') return reject(known)
  if (known.member === undefined && group.members.size >= context.settings['group.consumer.max.size']) {
    return joinFailure(ErrorCode.GROUP_MAX_SIZE_REACHED, '')
  }
  const memberId = request.memberId === '' ? memberIdFor(input) : request.memberId
  if (needsMemberId(input)) return joinFailure(ErrorCode.MEMBER_ID_REQUIRED, memberId)

  const member = describeMember(known.member, input, subscription)
  const records: GroupRecord[] = []
  const owned = byTopicId(subscription.ownedPartitions, context.cluster.topics)
  const advanced = advanceMember(context, group, {
    memberId,
    known,
    member,
    owned,
    records,
    seesTopic: input.seesTopic
  })
  if ('rejection' in advanced) return reject(advanced.rejection.errorCode)
  const { current } = advanced
  const { rebalanceTimeoutMs } = member
  if (known.replaces !== undefined) cancelMemberTimers(context, groupId, known.replaces)
  extendConsumerSession(context, groupId, memberId, request.sessionTimeoutMs)
  updateRebalanceTimer(context, groupId, { memberId, rebalanceTimeoutMs, ...current })
  setClassicDeadline(context, groupId, { memberId, step: 'sync', timeoutMs: rebalanceTimeoutMs })

  const response: JoinGroupResponse = {
    ...joinFailure(ErrorCode.NONE, memberId),
    generationId: current.memberEpoch,
    protocolType: CONSUMER_PROTOCOL_TYPE,
    protocolName: request.protocols[0]!.name
  }
  const reply = groupResponse(input.requestId, response, (errorCode) => joinFailure(errorCode, request.memberId))
  if (records.length === 0) respondWhenCommitted(context, groupId, reply)
  else appendChange(context, groupId, { records, responses: [reply] })
  return undefined
}

/** The classic members must have a protocol in common, because the group may be downgraded to a classic group. */
function supportsProtocols(group: ConsumerGroup, { protocolType, protocols, memberId }: JoinGroupRequest): boolean {
  if (protocolType !== CONSUMER_PROTOCOL_TYPE || protocols.length === 0) return false
  const common = new Set(protocols.map(({ name }) => name))
  for (const [id, { classicMemberMetadata }] of group.members.entries()) {
    if (classicMemberMetadata === null || id === memberId) continue
    const names = new Set(classicMemberMetadata.supportedProtocols.map(({ name }) => name))
    for (const name of common) if (!names.has(name)) common.delete(name)
  }
  return common.size > 0
}

/** Returns the joining member or an error code. A static member without a member id replaces its old instance. */
function identify(group: ConsumerGroup, { memberId, groupInstanceId }: JoinGroupRequest): KnownMember | ErrorCode {
  const owner = groupInstanceId === null ? undefined : group.instances.get(groupInstanceId)
  if (groupInstanceId === null || owner === undefined) {
    if (groupInstanceId !== null && memberId !== '') return ErrorCode.UNKNOWN_MEMBER_ID
    return { member: group.members.get(memberId), current: group.currentOf(memberId), replaces: undefined }
  }
  const current = group.currentOf(owner)
  if (memberId === '') {
    const { assigned } = current
    return { member: group.members.get(owner), current: { ...NEW_ASSIGNMENT, assigned }, replaces: owner }
  }
  if (owner !== memberId) return ErrorCode.FENCED_INSTANCE_ID
  return { member: group.members.get(memberId), current, replaces: undefined }
}

function describeMember(
  before: ConsumerMember | undefined,
  { request, clientId, clientHost }: JoinInput,
  { topics, rackId }: ConsumerProtocolSubscription
): ConsumerMember {
  return {
    instanceId: request.groupInstanceId ?? before?.instanceId ?? null,
    rackId: rackId ?? before?.rackId ?? null,
    clientId,
    clientHost,
    subscribedTopicNames: normalizedNames(topics),
    subscribedTopicRegex: null,
    rebalanceTimeoutMs: rebalanceTimeoutOfJoin(request),
    serverAssignor: null,
    classicMemberMetadata: {
      sessionTimeoutMs: request.sessionTimeoutMs,
      supportedProtocols: copyProtocols(request.protocols)
    }
  }
}
