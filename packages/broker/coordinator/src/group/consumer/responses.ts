import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { ConsumerGroupHeartbeatResponse } from '@gregor/protocol/messages/consumer-group-heartbeat'
import type { CommittedResponse, RequestId } from '../../runtime/core.ts'
import { groupResponse } from '../responses.ts'

/** The error for a rejected request. The message explains what the client should do. */
export interface Rejection {
  readonly errorCode: number
  readonly errorMessage: string | null
}

export const rejection = (errorCode: number, errorMessage: string): Rejection => ({ errorCode, errorMessage })

/** Builds an error with the generic message for its code. */
export const rejectionOf = (errorCode: number): Rejection => rejection(errorCode, errorInfo(errorCode).message)

export function heartbeatFailure({ errorCode, errorMessage }: Rejection): ConsumerGroupHeartbeatResponse {
  return {
    throttleTimeMs: 0,
    errorCode,
    errorMessage,
    memberId: null,
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    assignment: null
  }
}

/** Builds the response for a member that has left. The response echoes the request's epoch. */
export function heartbeatLeft(memberId: string, memberEpoch: number): ConsumerGroupHeartbeatResponse {
  return { ...heartbeatFailure({ errorCode: ErrorCode.NONE, errorMessage: null }), memberId, memberEpoch }
}

export const heartbeatResponse = (
  requestId: RequestId<ConsumerGroupHeartbeatResponse>,
  response: ConsumerGroupHeartbeatResponse
): CommittedResponse => groupResponse(requestId, response, (errorCode) => heartbeatFailure(rejectionOf(errorCode)))
