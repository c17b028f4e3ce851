import { ErrorCode } from '@gregor/protocol'
import type { ConsumerGroupHeartbeatRequest } from '@gregor/protocol/messages/consumer-group-heartbeat'
import { rejection, type Rejection } from './responses.ts'

export const MemberEpoch = {
  joining: 0,
  leaving: -1,
  /** Sent by a static member that intends to rejoin. */
  leavingTemporarily: -2
} as const

/** From this version on, members generate their own ids (KIP-1082). */
const MEMBER_ID_BY_CLIENT_VERSION = 1

/** Validates a request without looking at the group. Returns undefined if it is valid. */
export function checkHeartbeat(
  request: ConsumerGroupHeartbeatRequest,
  { version, assignors }: { readonly version: number; readonly assignors: readonly string[] }
): Rejection | undefined {
  const { groupId, memberId, memberEpoch, instanceId, rackId, serverAssignor } = request
  if (groupId === '') return invalidHeartbeat('the group id is empty')
  if (instanceId === '') return invalidHeartbeat('the instance id is empty: omit it or set a value')
  if (rackId === '') return invalidHeartbeat('the rack id is empty: omit it or set a value')
  if (memberId === '' && (memberEpoch !== MemberEpoch.joining || version >= MEMBER_ID_BY_CLIENT_VERSION)) {
    return invalidHeartbeat('the member id is empty')
  }
  if (memberEpoch < MemberEpoch.leavingTemporarily)
    return invalidHeartbeat(`${memberEpoch} is not a valid member epoch`)
  if (memberEpoch === MemberEpoch.leavingTemporarily && instanceId === null) {
    return invalidHeartbeat('only a member with an instance id can leave temporarily (member epoch -2)')
  }
  if (memberEpoch === MemberEpoch.joining) {
    const problem = checkJoining(request)
    if (problem !== undefined) return problem
  }
  if (serverAssignor !== null && !assignors.includes(serverAssignor)) {
    const message = `The assignor ${serverAssignor} is not supported; choose one of ${assignors.join(', ')}`
    return rejection(ErrorCode.UNSUPPORTED_ASSIGNOR, message)
  }
  return undefined
}

/** A member that is joining must send every field. It must not own any partitions yet. */
function checkJoining(request: ConsumerGroupHeartbeatRequest): Rejection | undefined {
  const { rebalanceTimeoutMs, topicPartitions, subscribedTopicNames, subscribedTopicRegex } = request
  if (rebalanceTimeoutMs === -1) return invalidHeartbeat('a joining member must provide its rebalance timeout')
  if (topicPartitions === null || topicPartitions.length > 0) {
    return invalidHeartbeat('a joining member must provide an empty list of partitions')
  }
  if (subscribedTopicNames === null && subscribedTopicRegex === null) {
    return invalidHeartbeat('a joining member must provide topic names or a regular expression to subscribe to')
  }
  return undefined
}

export const invalidHeartbeat = (message: string): Rejection =>
  rejection(ErrorCode.INVALID_REQUEST, `Invalid heartbeat: ${message}`)
