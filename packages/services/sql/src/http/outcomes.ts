import { err, ok } from '@gregor/base'
import type { CallOutcome } from '../tables/calls.ts'
import { sqlErrorOf } from './failures.ts'

export type HandlersOf<Calls> = {
  readonly [Method in keyof Calls]: Calls[Method] extends (input: infer Input) => infer Value
    ? (input: Input) => Promise<Value>
    : never
}

export type OutcomeHandlers = Record<string, (input: unknown) => Promise<CallOutcome<unknown>>>

/**
 * Makes handlers return their errors as values, so that the child process can still tell what kind of error occurred.
 */
export function withOutcomes(handlers: Readonly<Record<string, (input: never) => Promise<unknown>>>): OutcomeHandlers {
  const entries = Object.entries(handlers).map(([method, handle]) => [
    method,
    (input: unknown) =>
      handle(input as never).then(ok, (error: unknown) => {
        const { kind, message } = sqlErrorOf(error)
        return err({ kind, message })
      })
  ])
  return Object.fromEntries(entries) as OutcomeHandlers
}
