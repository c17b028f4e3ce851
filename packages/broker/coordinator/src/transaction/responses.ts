import { ErrorCode } from '@gregor/protocol'
import { coordinatorAppendError } from '../runtime/append-outcome.ts'
import { committedResponse, type CommittedResponse, type RequestId } from '../runtime/core.ts'
import { NONE, type ProducerIdentity } from './metadata.ts'

/** The result of InitProducerId or EndTxn. The id and epoch are -1 on error, or if the version lacks these fields. */
export interface ProducerResponse extends ProducerIdentity {
  readonly errorCode: number
}

/** Signals that the core needs a new producer id, and that the request must be resubmitted with one. */
export const NEEDS_PRODUCER_ID = 'needs-producer-id'
export type NeedsProducerId = typeof NEEDS_PRODUCER_ID

export function producerFailure(errorCode: number): ProducerResponse {
  return { errorCode, producerId: NONE, producerEpoch: NONE }
}

export function acceptedProducer({ producerId, producerEpoch }: ProducerIdentity): ProducerResponse {
  return { errorCode: ErrorCode.NONE, producerId, producerEpoch }
}

/** Builds a response to InitProducerId or EndTxn. The response is sent once its record is committed. */
export function committedProducer(
  requestId: RequestId<ProducerResponse | NeedsProducerId>,
  response: ProducerResponse
): CommittedResponse {
  return committedResponse(requestId, response, (errorCode) => producerFailure(transactionAppendError(errorCode)))
}

/** Maps a log error to an error code that makes the producer retry, rediscover the coordinator or fail. */
export function transactionAppendError(errorCode: number): number {
  switch (errorCode) {
    case ErrorCode.NOT_COORDINATOR:
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
      return errorCode
    default:
      return coordinatorAppendError(errorCode) ?? ErrorCode.UNKNOWN_SERVER_ERROR
  }
}
