import type { RequestContext } from './request-context.ts'

/** What a handler returns: the response, now or later; undefined = the request has no response (Produce with acks=0). */
export type Answer<ResponseInput> = ResponseInput | undefined | Promise<ResponseInput | undefined>

/** The error of a request that failed as a whole. */
export interface Failure {
  readonly errorCode: number
  /** Sent to the client. */
  readonly errorMessage: string
}

/** How one API key is served, in every version of its schema. */
export interface Handler<Request, ResponseInput> {
  /**
   * Whether a request may start before earlier requests of this kind on the same connection are answered. Responses are sent in
   * order nevertheless.
   */
  readonly pipelined?: boolean
  handle(request: Request, context: RequestContext): Answer<ResponseInput>
  /** The response when `handle` threw. Without it the connection is closed. */
  failed?(failure: Failure, request: Request, context: RequestContext): ResponseInput
  /** The error codes in a response, for metrics. Default: the one at the top. */
  errorCodes?(response: ResponseInput): Iterable<number>
}
