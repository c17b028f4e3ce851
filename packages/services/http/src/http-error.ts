import { ConflictError, type Failure } from '@gregor/admin'
import { asError } from '@gregor/base'
import { InvalidInputError, KafkaError } from '@gregor/client'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import { Unavailable } from '@gregor/runtime'
import { type HttpResponse, json } from './response.ts'
import type { Headers } from './message.ts'

/** A handler throws this error to reject a request. The message says what to do next. */
export class HttpError extends Error implements Failure {
  override readonly name = 'HttpError'
  readonly status: number
  /** The `error_code` of Confluent's APIs, such as 40401. Defaults to the status. */
  readonly code: number
  readonly headers: Headers
  /** Taken from the cause. */
  readonly reason: Failure['reason']
  readonly fields: Failure['fields']

  constructor(
    status: number,
    message: string,
    options: { readonly code?: number; readonly headers?: Headers; readonly cause?: unknown } = {}
  ) {
    super(message, { cause: options.cause })
    this.status = status
    this.code = options.code ?? status
    const expected = options.cause instanceof KafkaError ? options.cause : undefined
    this.reason = expected?.reason
    this.fields = expected?.fields
    this.headers = { ...(status === 503 || status === 429 ? { 'retry-after': '1' } : {}), ...options.headers }
  }
}

const statuses = new Map<number, number>([
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED, 403],
  [ErrorCode.GROUP_AUTHORIZATION_FAILED, 403],
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED, 403],
  [ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, 403],
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 404],
  [ErrorCode.UNKNOWN_TOPIC_ID, 404],
  [ErrorCode.GROUP_ID_NOT_FOUND, 404],
  [ErrorCode.TRANSACTIONAL_ID_NOT_FOUND, 404],
  [ErrorCode.RESOURCE_NOT_FOUND, 404],
  [ErrorCode.TOPIC_ALREADY_EXISTS, 409],
  [ErrorCode.NON_EMPTY_GROUP, 409],
  [ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, 409],
  [ErrorCode.DUPLICATE_VOTER, 409],
  [ErrorCode.VOTER_NOT_FOUND, 409],
  [ErrorCode.MESSAGE_TOO_LARGE, 413],
  [ErrorCode.RECORD_LIST_TOO_LARGE, 413],
  [ErrorCode.INVALID_RECORD, 422],
  [ErrorCode.THROTTLING_QUOTA_EXCEEDED, 429],
  [ErrorCode.UNKNOWN_SERVER_ERROR, 500]
])

export function statusOf(errorCode: number): number {
  return statuses.get(errorCode) ?? (errorInfo(errorCode).retriable ? 503 : 400)
}

export function httpErrorOf(cause: unknown): HttpError {
  if (cause instanceof HttpError) return cause
  if (!(cause instanceof KafkaError))
    return new HttpError(cause instanceof Unavailable ? 503 : 500, asError(cause).message, { cause })
  if (cause instanceof ConflictError) return new HttpError(409, cause.message, { cause })
  if (cause.code !== undefined) return new HttpError(statusOf(cause.code), cause.message, { cause })
  return new HttpError(cause instanceof InvalidInputError ? 400 : 503, cause.message, { cause })
}

export function errorBody({ code, message, reason, fields }: HttpError) {
  return { error_code: code, message, ...(reason && { reason, fields }) }
}

export function errorResponse(error: HttpError): HttpResponse {
  return json(errorBody(error), error)
}
