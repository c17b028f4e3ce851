import { ErrorCode } from '@gregor/protocol'
import { coordinatorAppendError } from '../runtime/append-outcome.ts'
import { committedResponse, type CommittedResponse, type RequestId } from '../runtime/core.ts'

const tooLarge: ReadonlySet<number> = new Set([
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.INVALID_FETCH_SIZE
])

/** Maps a log error to a client error code. Depending on the code, the member rediscovers the coordinator or fails. */
export function groupAppendError(errorCode: number): number {
  if (tooLarge.has(errorCode)) return ErrorCode.UNKNOWN_SERVER_ERROR
  return coordinatorAppendError(errorCode) ?? errorCode
}

/** Builds a response that is sent once its records are committed. Log errors are mapped with `groupAppendError`. */
export function groupResponse<Response>(
  request: RequestId<Response>,
  response: Response,
  failure: (errorCode: number) => Response
): CommittedResponse {
  return committedResponse(request, response, (errorCode) => failure(groupAppendError(errorCode)))
}

/** Like `groupAppendError`, but for offset commits. */
export function offsetAppendError(errorCode: number): number {
  return tooLarge.has(errorCode) ? ErrorCode.INVALID_COMMIT_OFFSET_SIZE : groupAppendError(errorCode)
}
