import { ErrorCode } from '@gregor/protocol'
import type { JoinGroupRequest } from '@gregor/protocol/messages/join-group'
import type { SyncGroupRequest } from '@gregor/protocol/messages/sync-group'
import { fitsInRecord } from '../runtime/record-strings.ts'

/** Group membership requests require a non-empty group id. */
export function checkGroupId(groupId: string): ErrorCode {
  return groupId !== '' && fitsInRecord(groupId) ? ErrorCode.NONE : ErrorCode.INVALID_GROUP_ID
}

/** An empty group id is allowed for offset commits, because clients without a group have always used it. */
export function checkOffsetsGroupId(groupId: string): ErrorCode {
  return fitsInRecord(groupId) ? ErrorCode.NONE : ErrorCode.INVALID_GROUP_ID
}

/** All strings must fit into the group's record. */
export function checkJoin(request: JoinGroupRequest): ErrorCode {
  const groupId = checkGroupId(request.groupId)
  if (groupId !== ErrorCode.NONE) return groupId
  const instance = request.groupInstanceId
  if (instance !== null && !fitsInRecord(instance)) return ErrorCode.INVALID_REQUEST
  const names = request.protocols.every(({ name }) => fitsInRecord(name))
  return names && fitsInRecord(request.protocolType) ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST
}

/** From this version on, a member must include its group's protocol in the request (KIP-559). */
const PROTOCOL_NAMED_VERSION = 5

export function checkSync(request: SyncGroupRequest, version: number): ErrorCode {
  const unnamed = request.protocolType === null || request.protocolName === null
  if (version >= PROTOCOL_NAMED_VERSION && unnamed) return ErrorCode.INCONSISTENT_GROUP_PROTOCOL
  return checkGroupId(request.groupId)
}
