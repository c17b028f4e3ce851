import { asError } from '@gregor/base'
import { KafkaError } from '@gregor/client'
import { SqlError } from '../../sql-error.ts'
import { KEY_CONFLICT } from '../plan/key-option.ts'

/** A step failed, possibly because of its records. The step has left no changes behind. */
export class StepError extends SqlError {
  /** Undefined if a smaller step may help, but no single record is to blame. */
  readonly blame: 'expression' | 'too-large' | undefined

  constructor(blame: StepError['blame'], message: string) {
    super(blame === 'expression' ? 'invalid' : 'limit', message)
    this.blame = blame
  }
}

/** Matches engine errors that are not caused by a particular record. */
const ENGINE_FAILURE = /\b(?:IO|Corruption|INTERNAL|FATAL|INTERRUPT|Binder|Catalog|Parser|TransactionContext) Error:/
const ENGINE_ERROR = /[A-Z][\w ]*? Error: .*/
const ENGINE_ERROR_TO_END = /([A-Z][\w ]*? Error): .*/s

/**
 * DuckDB's errors quote the offending value. Ignore the quoted part, because it may itself be an error message, such as
 * a log line.
 */
const beforeQuotes = (message: string): string => message.split(/['"]/, 1)[0]!

export const isOutOfMemory = (error: unknown): boolean =>
  beforeQuotes(asError(error).message).includes('Out of Memory Error:')

/** Returns a StepError if the records of the step may have caused the error. */
export function classified(error: unknown): unknown {
  const [line = ''] = asError(error).message.split('\n')
  if (error instanceof SqlError || error instanceof KafkaError || ENGINE_FAILURE.test(beforeQuotes(line))) return error
  const message = ENGINE_ERROR.exec(line)?.[0]
  if (message === undefined) return error
  const reason = message.slice(message.indexOf(': ') + 2)
  if (reason.startsWith(KEY_CONFLICT)) return new SqlError('invalid', reason)
  return new StepError(isOutOfMemory(error) ? undefined : 'expression', userText(message))
}

/** Removes generated column names from an error message, as well as advice about settings that users cannot change. */
export const userText = (message: string): string =>
  (ENGINE_ERROR.exec(message)?.[0] ?? message)
    .replace(/ when casting from source column __c\d+/, '')
    .replace(/,? or SET \w+.*/, '')
    .replaceAll(/\b__c\d+\b/g, '…')
    .slice(0, 500)

/**
 * Reduces an error of an expression to its kind. The rest can quote a value in any form, and more people see the status of
 * a query than may read its input.
 */
export const withoutValues = (message: string): string =>
  message.replace(ENGINE_ERROR_TO_END, (whole, kind: string) => (ENGINE_FAILURE.test(`${kind}:`) ? whole : kind))
