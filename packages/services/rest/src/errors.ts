import { KafkaError } from '@gregor/client'
import { HttpError, httpErrorOf } from '@gregor/http'
import { ErrorCode } from '@gregor/protocol'

/** The values of `error_code` in Confluent's REST API. Their first three digits are the HTTP status. */
export const RestCode = {
  malformed: 400,
  rejectedByKafka: 40002,
  forbidden: 40301,
  notFound: 404,
  noTopic: 40401,
  noPartition: 40402,
  noInstance: 40403,
  noKey: 40404,
  notAcceptable: 406,
  otherFormat: 40601,
  registryFailed: 40801,
  conflict: 409,
  subscribedOtherwise: 40901,
  instanceExists: 40902,
  wrongState: 40903,
  lockLost: 41001,
  tooLarge: 413,
  unsupportedType: 415,
  invalid: 422,
  noKeySchema: 42201,
  noValueSchema: 42202,
  misfit: 42203,
  invalidConsumerConfig: 42204,
  invalidSchema: 42205,
  tooMany: 42901,
  kafkaFailed: 50002,
  unavailable: 503
} as const
export type RestCode = (typeof RestCode)[keyof typeof RestCode]

export const faultCodes = {
  schema: RestCode.invalidSchema,
  payload: RestCode.misfit,
  limit: RestCode.tooLarge,
  busy: RestCode.unavailable
} as const

/** Sent with HTTP status 503 (Confluent uses 500), so that load balancers and `curl --retry` back off and retry. */
const RETRIABLE_CODE = 50003

export function restError(code: RestCode, message: string): HttpError {
  const status = code < 1000 ? code : Math.floor(code / 100)
  return new HttpError(status, message, { code: status === 503 ? RETRIABLE_CODE : code })
}

/** One factory per error code, for example `errors.malformed('The body is empty.')`. */
export const errors = Object.fromEntries(
  Object.entries(RestCode).map(([name, code]) => [name, (message: string) => restError(code, message)])
) as Readonly<Record<keyof typeof RestCode, (message: string) => HttpError>>

/** Converts a failure to an HTTP error with Confluent's code. Unexpected errors are rethrown. */
export function restErrorOf(cause: unknown): HttpError {
  if (!(cause instanceof HttpError || cause instanceof KafkaError)) throw cause
  const error = httpErrorOf(cause)
  const code = codeFor(error.status, cause instanceof KafkaError ? cause.code : undefined)
  return code === undefined ? error : restError(code, error.message)
}

function codeFor(status: number, kafkaCode: number | undefined): RestCode | undefined {
  if (status === 403) return RestCode.forbidden
  if (status === 429) return RestCode.tooMany
  if (status === 503) return RestCode.unavailable
  if (kafkaCode === undefined) return undefined
  if (kafkaCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return RestCode.noTopic
  if (status === 400 || status === 409) return RestCode.rejectedByKafka
  return status === 500 ? RestCode.kafkaFailed : undefined
}
