import { err, type Result } from '@gregor/base'
import type { MetadataRecord } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { ControllerState, OperationContext } from './state.ts'

/** A controller decision. It reads the state without changing it, and returns records and a response. */
export type Operation<Response> = (state: ControllerState, context: OperationContext) => Outcome<Response>

export interface RequestOrigin {
  readonly requestId?: string | undefined
  readonly principal: string
}

/** Records to commit, and the response to send afterwards. */
export interface Outcome<Response> {
  readonly records: readonly MetadataRecord[]
  readonly response: Response
  /** The remainder of a long request, which runs later and produces the response. */
  readonly rest?: Operation<Response>
}

/** Maximum records per client request, so that they fit into one metadata log entry. Kafka has the same limit. */
export const REQUEST_RECORDS_MAX = 10_000

/** A slice of a long request ends after this many records, so that applying them does not block the event loop. */
export const SLICE_RECORDS_MAX = 50

/** Maximum records per metadata log entry. A slice always fits, even if it ends with the largest possible topic. */
export const ENTRY_RECORDS_MAX = REQUEST_RECORDS_MAX + SLICE_RECORDS_MAX

/** Returns the index of the last log entry that `records` will occupy, starting at `context.index`. */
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
