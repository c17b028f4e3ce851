import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { ConsumerGroupHeartbeatResponse } from '@gregor/protocol/messages/consumer-group-heartbeat'
import type { CommittedResponse, RequestId } from '../../runtime/core.ts'
import { groupResponse } from '../responses.ts'

/** Why a request is refused. The message says what the client can do. */
export interface Refusal {
  readonly errorCode: number
  readonly errorMessage: string | null
}

export const refusal = (errorCode: number, errorMessage: string): Refusal => ({ errorCode, errorMessage })

/** With Kafka's general message for the error. */
export const refusalOf = (errorCode: number): Refusal => refusal(errorCode, errorInfo(errorCode).message)

export function heartbeatFailure({ errorCode, errorMessage }: Refusal): ConsumerGroupHeartbeatResponse {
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

/** The member has left. The response has the epoch of its request. */
export function heartbeatLeft(memberId: string, memberEpoch: number): ConsumerGroupHeartbeatResponse {
  return { ...heartbeatFailure({ errorCode: ErrorCode.NONE, errorMessage: null }), memberId, memberEpoch }
}

export const heartbeatResponse = (
  requestId: RequestId<ConsumerGroupHeartbeatResponse>,
  response: ConsumerGroupHeartbeatResponse
): CommittedResponse => groupResponse(requestId, response, (errorCode) => heartbeatFailure(refusalOf(errorCode)))
