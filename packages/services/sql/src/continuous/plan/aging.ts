import type { Id } from '../../syntax/analysis/relation.ts'
import { plus } from '../../syntax/window-sql.ts'

/**
 * Says when a row of a view's state is no longer expected to change. The task moves the rows that are behind the
 * watermark to disk, and forgets those that are behind the horizon.
 */
export interface Aging {
  /** The TIMESTAMP columns by which rows are found on disk. The rows are sorted by the first one. */
  readonly times: readonly [Id, ...Id[]]
  /** A column that need not be stored, because it is always `micros` before the first of `times`. */
  readonly twin?: { readonly id: Id; readonly micros: number }
  /**
   * The columns that the versions of one row share, and their time. It is set if a row stays in memory until another
   * version replaces it, so that its time says nothing about the watermark.
   */
  readonly versionKey?: readonly Id[]
  /** Returns the condition under which a row is behind the TIMESTAMP `limit`. */
  readonly isBehind: (limit: string) => string
}

export const isAging = <Table extends { readonly aging?: Aging }>(
  table: Table
): table is Table & { readonly aging: Aging } => table.aging !== undefined

/** A row is behind once the limit is more than `micros` after its time. */
export const agingAfter = (time: Id, micros: number): Aging => ({
  times: [time],
  isBehind: (limit) => `${time} < ${plus(limit, -micros)}`
})

/** The rows whose `column` is between `lowest` and `highest`. These are expressions over each row of `rows`. */
export interface Span {
  readonly column: Id
  readonly rows: string
  readonly lowest: string
  readonly highest: string
}

export const spanAt = (column: Id, rows: string): Span => ({ column, rows, lowest: column, highest: column })

/** Returns the same span over one of `times`, if there is one. */
export function storedSpan({ times, twin }: Aging, span: Span): Span | undefined {
  if (times.includes(span.column)) return span
  if (twin?.id !== span.column) return undefined
  return { ...span, column: times[0], lowest: plus(span.lowest, twin.micros), highest: plus(span.highest, twin.micros) }
}

/** The table in the database file that holds the rows which have left memory. */
export const diskTableOf = (state: string): string => `disk_${state}`

/** A temporary table with the keys whose rows on disk are out of date, because they are back in memory or forgotten. */
export const staleKeysOf = (state: string): string => `${state}_stale`

/**
 * The name of the variable that holds the highest value on disk of one of `times`. DuckDB treats a variable as a constant, so
 * it skips the parts of the file that a condition on the variable rules out.
 */
export const newestOnDisk = (state: string, index: number): string => `${state}_newest_${index}`

/** The name of the variable that holds the event time up to which a view has forgotten its state. */
export const HORIZON_VARIABLE = 'horizon'
