import type { Database } from '../engine/database.ts'
import { SqlError } from '../sql-error.ts'
import { subqueryRef } from './build.ts'
import { parseSelect, sqlOfExpression } from './parse.ts'
import { tableArgument } from './topics.ts'
import type { Expression, Query, TableFunction, TableRef } from './tree.ts'
import { expressionsIn, mapExpressions, mapTableRefs, tableRefsIn } from './walk.ts'
import {
  monthWindowStarts,
  plus,
  plusMonths,
  sessionsOf,
  timestampOfNanos,
  timestampOfText,
  type WindowSpec,
  windowStarts
} from './window-sql.ts'

const usages = new Map([
  ['tumble', 'tumble(table, time, size), such as tumble(bids, _timestamp, INTERVAL 1 MINUTE)'],
  ['hop', 'hop(table, time, slide, size), such as hop(bids, _timestamp, INTERVAL 10 SECONDS, INTERVAL 1 MINUTE)'],
  ['session', 'session(table, time, gap, key, …), such as session(bids, _timestamp, INTERVAL 5 MINUTES, bidder)']
])

/** `name` must be in lowercase. */
export const isWindowFunction = (name: string): boolean => usages.has(name)

/** Each record is copied once for each of its windows. */
const MAX_WINDOWS_PER_RECORD = 10_000

export interface WindowedTable {
  readonly table: TableRef
  readonly time: Expression
  /** Only sessions have keys. */
  readonly keys: readonly Expression[]
  readonly spec: WindowSpec
  /** If true, the durations of `spec` count calendar months instead of microseconds. */
  readonly isInMonths: boolean
  /** The name that qualifies the columns: the alias of the call, or else the name of its table. */
  readonly alias: string
}

export const isWindowed = (table: TableRef): boolean =>
  table.type === 'TABLE_FUNCTION' && usages.has(table.function.function_name.toLowerCase())

/** Checks a call of `tumble`, `hop` or `session`, and computes its durations. */
export async function readWindow(db: Database, call: TableFunction): Promise<WindowedTable> {
  const kind = call.function.function_name.toLowerCase()
  const fail = (problem: string): never => {
    throw new SqlError('invalid', `${problem} Write ${usages.get(kind)}.`, call.query_location)
  }
  const [source, time, first, ...rest] = call.function.arguments.map(({ expression }) => expression)
  const isCountRight = kind === 'session' || rest.length === (kind === 'hop' ? 1 : 0)
  if (!source || !time || !first || !isCountRight) return fail(`${kind} has the wrong number of arguments.`)
  if (call.function.arguments.some(({ name }) => name !== '')) fail(`The arguments of ${kind} have no names.`)
  if (call.with_ordinality === 'WITH_ORDINALITY' || call.column_name_alias.length > 0)
    fail(`${kind} takes neither WITH ORDINALITY nor a list of column names.`)
  const table = tableArgument(source) ?? fail(`The first argument of ${kind} must be a topic or a subquery.`)
  const isInMonths = kind !== 'session' && (await monthsOf(db, first)) !== undefined
  const duration = async (expression: Expression): Promise<number> => {
    const length = await (isInMonths ? monthsOf : microsOf)(db, expression)
    if (length !== undefined && length > 0) return length
    const months = kind === 'session' ? 'without months or years' : 'and months cannot be mixed with shorter units'
    return fail(`Each duration argument of ${kind}() must be a constant, positive INTERVAL ${months}.`)
  }
  const length = await duration(first)
  const alias = call.alias || (table.type === 'BASE_TABLE' ? table.table_name : kind)
  const windowed = { table, time, alias, isInMonths }
  if (kind === 'session') return { ...windowed, keys: rest, spec: { kind, gap: length } }
  if (!rest[0]) return { ...windowed, keys: [], spec: { kind: 'tumble', size: length } }
  const size = await duration(rest[0])
  if (size < length) fail('The slide of hop() is longer than its window size.')
  if (size / length > MAX_WINDOWS_PER_RECORD)
    fail(`The window size of hop() is more than ${MAX_WINDOWS_PER_RECORD} times its slide.`)
  return { ...windowed, keys: [], spec: { kind: 'hop', slide: length, size } }
}

/** Returns the length of a constant interval. An interval with months has no fixed length. */
export const microsOf = (db: Database, interval: Expression): Promise<number | undefined> =>
  lengthOf(db, interval, `if(${MONTHS} = 0, epoch_us(i), NULL)`)

const MONTHS = "(12 * datepart('year', i) + datepart('month', i))"

const monthsOf = (db: Database, interval: Expression): Promise<number | undefined> =>
  lengthOf(db, interval, `if(i = to_months(${MONTHS}::INTEGER), nullif(${MONTHS}, 0), NULL)`)

/** `length` is an expression over the interval `i`. */
async function lengthOf(db: Database, interval: Expression, length: string): Promise<number | undefined> {
  if (expressionsIn(interval).some((part) => part.class === 'COLUMN_REF' || part.class === 'SUBQUERY')) return undefined
  const select = `SELECT ${length} AS length FROM (SELECT try_cast(${await sqlOfExpression(db, interval)} AS INTERVAL) AS i)
    WHERE length IS NOT NULL`
  // If DuckDB cannot evaluate the expression as an interval, it is not a duration. The caller reports the error.
  const [row] = await db.rows<[bigint]>(select).catch(() => [])
  return row && Number.isSafeInteger(Number(row[0])) ? Number(row[0]) : undefined
}

/**
 * Replaces each call of `tumble`, `hop` and `session` with a subquery. The subquery selects all columns of the table,
 * followed by `window_start` and `window_end`, which replace any existing columns with those names. Rows without a time
 * do not belong to any window.
 */
export async function expandWindows(db: Database, query: Query): Promise<Query> {
  // The innermost call comes last, and replacing a call may expose another call that was one of its arguments.
  const call = tableRefsIn(query).findLast(isWindowed)
  if (call?.type !== 'TABLE_FUNCTION') return query
  const windowed = await readWindow(db, call)
  const expanded = { ...subqueryRef(await windowQuery(db, windowed), windowed.alias), sample: call.sample }
  const text = JSON.stringify(call)
  const replaced = mapTableRefs(query, (table) =>
    isWindowed(table) && JSON.stringify(table) === text ? expanded : table
  )
  return expandWindows(db, replaced)
}

async function windowQuery(db: Database, window: WindowedTable): Promise<Query> {
  const { table, time, keys, spec, isInMonths } = window
  const keyNames = keys.map((_, index) => `__window_key_${index}`)
  const added = ['__window_time', ...keyNames]
  // The type of the time is not known yet. DuckDB evaluates this condition when it plans the query.
  const timestamp = `CASE WHEN typeof(__argument_0) IN ('VARCHAR', 'JSON') THEN ${timestampOfText('__argument_0')}
    WHEN typeof(__argument_0) = 'TIMESTAMP_NS' THEN ${timestampOfNanos('__argument_0')} ELSE CAST(__argument_0 AS TIMESTAMP) END`
  const items = ['*', `${timestamp} AS __window_time`]
  items.push(...keyNames.map((name, index) => `__argument_${index + 1} AS ${name}`))
  // EXCLUDE would fail for a table that does not have these columns.
  const kept = "COLUMNS(lambda __name: lower(__name) NOT IN ('window_start', 'window_end'))"
  const rows = `(SELECT ${kept} FROM (SELECT ${items.join(', ')} FROM __table) WHERE isfinite(__window_time))`
  const windows =
    spec.kind === 'session'
      ? sessionsOf(rows, spec.gap, { time: '__window_time', keys: keyNames, start: 'window_start', end: 'window_end' })
      : `SELECT *, ${(isInMonths ? plusMonths : plus)('window_start', spec.size)} AS window_end
        FROM (SELECT *, ${(isInMonths ? monthWindowStarts : windowStarts)(spec, '__window_time')} AS window_start FROM ${rows})`
  const template = await parseSelect(db, `SELECT * EXCLUDE (${added.join(', ')}) FROM (${windows})`)
  const values = new Map([time, ...keys].map((expression, index) => [`__argument_${index}`, expression]))
  const filled = mapExpressions(template, (expression) => {
    const value = expression.class === 'COLUMN_REF' ? values.get(expression.column_names.join('.')) : undefined
    return value && { ...value, alias: expression.alias }
  })
  return mapTableRefs(filled, (from) => (from.type === 'BASE_TABLE' && from.table_name === '__table' ? table : from))
}
