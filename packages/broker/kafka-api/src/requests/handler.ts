import type { RequestContext } from './request-context.ts'

/** A handler's result. Undefined means that the request has no response (Produce with acks=0). */
export type Answer<ResponseInput> = ResponseInput | undefined | Promise<ResponseInput | undefined>

/** An error that applies to an entire request. */
export interface Failure {
  readonly errorCode: number
  /** Sent to the client. */
  readonly errorMessage: string
}

/** Serves all versions of one API. */
export interface Handler<Request, ResponseInput> {
  /** Whether requests of this kind may overlap on one connection. Responses are still sent in order. */
  readonly pipelined?: boolean
  handle(request: Request, context: RequestContext): Answer<ResponseInput>
  /** Builds the response when `handle` throws. If this is not defined, the connection is closed. */
  failed?(failure: Failure, request: Request, context: RequestContext): ResponseInput
  /** Returns the error codes in a response, for metrics. Defaults to the top-level error code. */
  errorCodes?(response: ResponseInput): Iterable<number>
}
