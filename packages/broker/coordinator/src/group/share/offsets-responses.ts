import { ErrorCode } from '@gregor/protocol'
import type { CommittedResponse, RequestId } from '../../runtime/core.ts'
import { groupResponse } from '../responses.ts'
import { type Refusal, refusalOf } from '../consumer/responses.ts'

export const SUCCESS: Refusal = { errorCode: ErrorCode.NONE, errorMessage: null }

interface OffsetsResponse<Topic> extends Refusal {
  readonly throttleTimeMs: number
  readonly responses: readonly Topic[]
}

export const offsetsFailure = (refusal: Refusal): OffsetsResponse<never> => ({
  throttleTimeMs: 0,
  ...refusal,
  responses: []
})

export const offsetsResponse = <Topic>(
  requestId: RequestId<OffsetsResponse<Topic>>,
  response: OffsetsResponse<Topic>
): CommittedResponse => groupResponse(requestId, response, (errorCode) => offsetsFailure(refusalOf(errorCode)))
