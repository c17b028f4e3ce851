import { ErrorCode } from '@gregor/protocol'
import type { StreamsGroupHeartbeatResponse } from '@gregor/protocol/messages/streams-group-heartbeat'
import type { CommittedResponse, RequestId } from '../../runtime/core.ts'
import { rejection, type Rejection, rejectionOf } from '../consumer/responses.ts'
import { groupExists, groupTypeOf } from '../groups.ts'
import { groupResponse } from '../responses.ts'
import type { GroupsState } from '../state.ts'
import type { StreamsHeartbeatResult } from './inputs.ts'

/** A successful response that tells the member nothing new. */
export const BLANK_RESPONSE: StreamsGroupHeartbeatResponse = {
  throttleTimeMs: 0,
  errorCode: ErrorCode.NONE,
  errorMessage: null,
  memberId: '',
  memberEpoch: 0,
  heartbeatIntervalMs: 0,
  acceptableRecoveryLagLegacy: 0,
  taskOffsetIntervalMs: 0,
  acceptableRecoveryLag: -1,
  status: [],
  activeTasks: null,
  standbyTasks: null,
  warmupTasks: null,
  topologyDescriptionRequired: false,
  endpointInformationEpoch: 0,
  partitionsByUserEndpoint: null
}

export const failedHeartbeat = (rejected: Rejection): StreamsHeartbeatResult => ({
  response: { ...BLANK_RESPONSE, ...rejected }
})

const TOO_LARGE = rejection(
  ErrorCode.UNKNOWN_SERVER_ERROR,
  'The topology or the assignment is too large to be stored: raise max.message.bytes of __consumer_offsets'
)

export const whenStored = (
  requestId: RequestId<StreamsHeartbeatResult>,
  result: StreamsHeartbeatResult
): CommittedResponse =>
  groupResponse(requestId, result, (errorCode) =>
    failedHeartbeat(errorCode === TOO_LARGE.errorCode ? TOO_LARGE : rejectionOf(errorCode))
  )

export function noStreamsGroup(state: GroupsState, groupId: string): Rejection {
  const type = groupTypeOf(state, groupId)
  const message =
    type !== 'streams' && groupExists(state, groupId)
      ? `Group ${groupId} is not a streams group. It is a ${type} group: check the group id and group.protocol`
      : `Streams group ${groupId} does not exist: check the group id, or start the application to create the group`
  return rejection(ErrorCode.GROUP_ID_NOT_FOUND, message)
}
