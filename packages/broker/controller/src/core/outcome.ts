import { err, type Result } from '@gregor/base'
import type { MetadataRecord } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { ControllerState, OperationContext } from './state.ts'

/** A controller decision. It returns records and a response, and never modifies the state. */
export type Operation<Response> = (state: ControllerState, context: OperationContext) => Outcome<Response>

export interface RequestOrigin {
  readonly requestId?: string | undefined
  readonly principal: string
}

/** The records to commit, and the response to send after the commit. */
export interface Outcome<Response> {
  readonly records: readonly MetadataRecord[]
  readonly response: Response
  /** The remainder of a long request. It runs later and produces the response. */
  readonly rest?: Operation<Response>
}

/** The maximum number of records per client request, as in Kafka. This many records fit in one metadata log entry. */
export const REQUEST_RECORDS_MAX = 10_000

/** A slice of a long request ends after this many records, so that applying one slice does not block the event loop. */
export const SLICE_RECORDS_MAX = 50

/**
 * The maximum number of records per metadata log entry. An entry can hold a full slice of records, even if the last
 * item in the slice is a topic of the maximum size.
 */
export const ENTRY_RECORDS_MAX = REQUEST_RECORDS_MAX + SLICE_RECORDS_MAX

/** Returns the index of the last log entry that `records` will occupy if they start at `context.index`. */
export function lastIndexOf(records: readonly MetadataRecord[], context: { readonly index: number }): number {
  return context.index + Math.max(Math.ceil(records.length / ENTRY_RECORDS_MAX), 1) - 1
}

export interface Refusal {
  readonly code: number
  readonly message: string
}

export const refusal = (code: number, message: string): Refusal => ({ code, message })

export const reject = (code: number, message: string) => err(refusal(code, message))

/** Returns a result as the error fields of a Kafka response. */
export function errorFields(result: Result<unknown, Refusal>): { errorCode: number; errorMessage: string | null } {
  const { code, message } = result.ok ? { code: ErrorCode.NONE, message: null } : result.error
  return { errorCode: code, errorMessage: message }
}
