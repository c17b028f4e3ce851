import { isId } from '../../syntax/analysis/ids.ts'
import type { Condition } from '../../syntax/analysis/relation.ts'
import { plus } from '../../syntax/window-sql.ts'
import { HORIZON_VARIABLE } from './aging.ts'
import { type QueryText, STEP_TIMES } from './plan.ts'
import type { LateRule } from './stage.ts'

export const PREVIOUS_WATERMARK = `(SELECT previous_watermark FROM ${STEP_TIMES})`

/** The watermark minus `delay` microseconds, for rows whose times lag by that much. */
export const watermark = (delay: number): string => `(SELECT ${plus('watermark', -delay)} FROM ${STEP_TIMES})`

/** The event time before which a query has no state left. A view keeps its state for much longer than a stream. */
export const lateBefore = ({ query }: { readonly query: QueryText }): string =>
  query.kind === 'view' ? `coalesce(getvariable('${HORIZON_VARIABLE}'), '-infinity'::TIMESTAMP)` : PREVIOUS_WATERMARK

/** A record is late only if the rows that it could meet are gone. */
export const isForgotten = (plan: { readonly query: QueryText }): LateRule => ({
  isLate: (time) => `${time} < ${lateBefore(plan)}`
})

/** A select list needs one item even if nothing reads it. */
export const list = (items: readonly string[]): string => (items.length > 0 ? items.join(', ') : 'NULL AS __unused')

export const allTrue = (conditions: readonly Condition[]): string =>
  conditions.length > 0 ? conditions.map(({ sql }) => `(${sql})`).join(' AND ') : 'true'

/** Compares the columns of the table `a` with those of `other`. NULL is a key like any other. */
export const sameValues = (columns: readonly string[], other = 'b'): string =>
  columns.length > 0
    ? columns.map((column) => `a.${column} IS NOT DISTINCT FROM ${other}.${column}`).join(' AND ')
    : 'true'

/** Selects the rows in `rows` that match some row in `others` on `columns`. */
export const matching = (rows: string, others: string, columns: readonly string[]): string =>
  `(SELECT a.* FROM ${rows} a SEMI JOIN ${others} b ON ${sameValues(columns)})`

export const notMatching = (rows: string, others: string, columns: readonly string[]): string =>
  `(SELECT a.* FROM ${rows} a ANTI JOIN ${others} b ON ${sameValues(columns)})`

/**
 * Evaluates the expressions only for the rows that meet the condition. Plain column references are omitted, because
 * they cannot fail.
 */
export const onlyIf = (condition: string, expressions: readonly string[]): string[] =>
  expressions.filter((sql) => !isId(sql)).map((sql) => `CASE WHEN ${condition} THEN hash(${sql}) END`)

export const groupBy = (columns: readonly string[]): string =>
  columns.length > 0 ? ` GROUP BY ${columns.join(', ')}` : ''

export const partitionBy = (columns: readonly string[]): string =>
  columns.length > 0 ? `PARTITION BY ${columns.join(', ')}` : ''

export const changes = (columns: readonly string[], before: string, after: string): string =>
  `(SELECT ${[...columns, 'true AS __old'].join(', ')} FROM ${before} UNION ALL SELECT ${[...columns, 'false'].join(', ')} FROM ${after})`
