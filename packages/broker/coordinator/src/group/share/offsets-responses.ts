import { ErrorCode } from '@gregor/protocol'
import type { CommittedResponse, RequestId } from '../../runtime/core.ts'
import { groupResponse } from '../responses.ts'
import { type Rejection, rejectionOf } from '../consumer/responses.ts'

export const SUCCESS: Rejection = { errorCode: ErrorCode.NONE, errorMessage: null }

interface OffsetsResponse<Topic> extends Rejection {
  readonly throttleTimeMs: number
  readonly responses: readonly Topic[]
}

export const offsetsFailure = (rejection: Rejection): OffsetsResponse<never> => ({
  throttleTimeMs: 0,
  ...rejection,
  responses: []
})

export const offsetsResponse = <Topic>(
  requestId: RequestId<OffsetsResponse<Topic>>,
  response: OffsetsResponse<Topic>
): CommittedResponse => groupResponse(requestId, response, (errorCode) => offsetsFailure(rejectionOf(errorCode)))
