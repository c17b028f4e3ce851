import { tryParseJson } from '@gregor/base'
import { nearestName } from '@gregor/config'
import { asTyped } from '../engine/quote.ts'
import { SqlError } from '../sql-error.ts'
import type { Query } from './tree.ts'
import { expressionsIn } from './walk.ts'

/** What DuckDB reports with the setting `errors_as_json`. */
export interface EngineFailure {
  readonly exception_type: string
  readonly exception_message: string
  readonly position?: string
}

export function engineFailureOf({ message }: Error): EngineFailure | undefined {
  const start = message.indexOf('{"exception_type"')
  if (start >= 0) return tryParseJson(message.slice(start)) as EngineFailure | undefined
  // The database in which a continuous query is planned does not have that setting.
  const [, type, text] = /^(?:Failed to [\w ]+: )?([A-Z][\w ]*) Error: (.*)/s.exec(message) ?? []
  return type === undefined ? undefined : { exception_type: type, exception_message: text! }
}

/** A SELECT that DuckDB cannot compute. The message may quote a record, but `failureType` never does. */
export class SelectFailed extends SqlError {
  readonly failureType: string

  constructor({ exception_type }: EngineFailure, message: string, position: number | undefined) {
    super('invalid', message, position)
    this.failureType = exception_type
  }
}

export interface FailedQuery {
  /** The syntax tree of the query as the user wrote it. */
  readonly original: Query
  /** The text that DuckDB ran. */
  readonly rewritten: string
  readonly columns: readonly string[]
  /** The advice to show for an unknown column if no other column has a similar name. */
  readonly columnAdvice: string
}

/** DuckDB's error messages may suggest changing a setting, but a query cannot change settings. */
const lockedAdvice = /(?<=[.\n])[^.\n]*\bSET \w+ ?=.*/g

const UNKNOWN_COLUMN =
  /^(?:Referenced column|.* does not have a column named|Could not find key) "(.*?)"(?: not found| in struct|$)/m

/** Rewords DuckDB's message, and finds the position in the user's text. */
export function explainFailure(failure: EngineFailure, query: FailedQuery): SqlError {
  const message = failure.exception_message
    .replace(/\n+LINE \d+:[^]*/, '')
    .replace(lockedAdvice, '')
    .trim()
  const column = UNKNOWN_COLUMN.exec(message)?.[1]
  if (column === undefined)
    return new SelectFailed(failure, message, positionOf(query.original, nameAt(query.rewritten, failure)))
  const listed = /Candidate (?:bindings|Entries):(.*)/.exec(message)?.[1] ?? ''
  const candidates = Array.from(listed.matchAll(/"(.+?)"/g), ([, name]) => name!)
  const known = [...(message.includes(' in struct') ? [] : query.columns), ...candidates]
  const lowercase = known.map((name) => name.toLowerCase())
  const position = positionOf(query.original, column)
  // The column exists, but not in this part of the query.
  if (lowercase.includes(column.toLowerCase())) return new SelectFailed(failure, message, position)
  const nearest = known[lowercase.indexOf(nearestName(column.toLowerCase(), lowercase) ?? '')]
  const advice = nearest === undefined ? query.columnAdvice : `Did you mean ${asTyped(nearest)}?`
  return new SelectFailed(failure, `Column ${asTyped(column)} does not exist. ${advice}`.trim(), position)
}

function nameAt(text: string, { position }: EngineFailure): string | undefined {
  const rest = position === undefined ? '' : Buffer.from(text).toString('utf8', Number(position))
  return /^"?([\p{L}\d_]+|[-+*/%|<>=~^]+)/u.exec(rest)?.[1]
}

/**
 * Positions in the rewritten SQL differ from those in the original, so this looks for the first column or function with
 * the same name.
 */
function positionOf(query: Query, name: string | undefined): number | undefined {
  const positions = expressionsIn(query).flatMap((expression) => {
    const called = expression.class === 'FUNCTION' || expression.class === 'WINDOW' ? [expression.function_name] : []
    const names = expression.class === 'COLUMN_REF' ? expression.column_names : called
    return names.some((other) => other.toLowerCase() === name?.toLowerCase()) ? (expression.query_location ?? []) : []
  })
  return positions.length === 0 ? undefined : Math.min(...positions)
}
