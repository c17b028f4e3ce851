import type { Id } from '../../../syntax/analysis/relation.ts'
import { plus } from '../../../syntax/window-sql.ts'
import type { Span } from '../aging.ts'
import type { PlanBuilder } from '../builder.ts'
import { list, notMatching } from '../fragments.ts'
import type { Flow } from '../stage.ts'
import { type Bound, joinSql, type Sides, swapped } from './join-sides.ts'

/** The rows of one side of a join, or at least those within the span. */
export type Rows = Flow['snapshot']

/** One side of a join in a step. */
export interface Changes {
  readonly columns: readonly Id[]
  /** The rows that came and went, with `__old`. */
  readonly rows: string
  readonly added: string
  /** Undefined if the side only grows. */
  readonly removed: string | undefined
  readonly unchanged: Rows
  readonly before: Rows
  readonly after: Rows
}

/** Leaves out each row that goes and comes back with the same values, as after an update of a column that is not read. */
const net = (columns: readonly Id[], rows: string): string =>
  `SELECT ${list(columns)}, __count < 0 AS __old FROM (SELECT *, unnest(range(abs(__count)))
    FROM (SELECT ${list(columns)}, sum(if(__old, -1, 1))::BIGINT AS __count FROM ${rows} GROUP BY ALL))`

const plusRows = (rows: string, others: string | undefined): string =>
  others === undefined ? rows : `(FROM ${rows} UNION ALL FROM ${others})`

export function changesOf(
  plan: PlanBuilder,
  flow: Flow,
  { columns, key, onlyGrows }: { columns: readonly Id[]; key: readonly Id[] | undefined; onlyGrows: boolean }
): Changes {
  const rows = onlyGrows ? `(SELECT ${list(columns)}, __old FROM ${flow.rows})` : plan.table(net(columns, flow.rows))
  const only = (from: string): string => `(SELECT ${list(columns)} FROM ${from})`
  const added = only(`${rows} WHERE NOT __old`)
  const removed = onlyGrows ? undefined : only(`${rows} WHERE __old`)
  const after: Rows = (span) => only(flow.snapshot(span))
  const unchanged: Rows = (span) =>
    key ? notMatching(after(span), added, key) : `(FROM ${after(span)} EXCEPT ALL FROM ${added})`
  return { columns, rows, added, removed, unchanged, after, before: (span) => plusRows(unchanged(span), removed) }
}

/** Returns the span of the right rows that can match the left rows within `span`. */
function across({ right, lower, upper }: Bound, { rows, lowest, highest }: Span): Span {
  return {
    column: right,
    rows,
    lowest: lower === -Infinity ? "'-infinity'::TIMESTAMP" : plus(lowest, lower),
    highest: upper === Infinity ? "'infinity'::TIMESTAMP" : plus(highest, upper)
  }
}

/**
 * Returns the right rows that could match the few `leftRows`. The bounds are constants, so DuckDB skips the blocks of
 * rows that lie outside them, and does not read the right side at all if there are no left rows.
 */
function near(plan: PlanBuilder, { bounds: [bound] }: Sides, leftRows: string, right: Rows): string {
  if (bound === undefined) return `(FROM ${right()} WHERE ${plan.hasRows(leftRows)})`
  const span = across(bound, { column: bound.left, rows: leftRows, lowest: bound.left, highest: bound.left })
  const period = plan.constant(`SELECT [min(${span.lowest}), max(${span.highest})] FROM ${leftRows}`)
  return `(FROM ${right(span)} WHERE ${bound.right} BETWEEN ${period}[1] AND ${period}[2])`
}

const tagged = (rows: string, isOld: boolean): string => `SELECT *, ${isOld} AS __old FROM ${rows}`

/** The changes of an inner join. A changed row is joined with the other side, and no other pair is looked at. */
function changedPairs(plan: PlanBuilder, written: Sides, a: Changes, b: Changes): string[] {
  const sides = { ...written, type: 'INNER' } as const
  const pairs = (left: string, right: Rows): string => joinSql(sides, left, near(plan, sides, left, right))
  return [
    tagged(pairs(a.added, b.after), false),
    ...(a.removed === undefined ? [] : [tagged(pairs(a.removed, b.before), true)]),
    `FROM ${joinSql(sides, near(plan, swapped(sides), b.rows, a.unchanged), b.rows)}`
  ]
}

/**
 * The changes of a join that gives at most one row for each left row. The left rows that have changed, or that match a
 * changed right row, are joined with the right side as it was and as it is.
 */
export function rejoined(
  plan: PlanBuilder,
  sides: Sides,
  [a, b]: readonly [Changes, Changes],
  join = (left: string, right: Rows): string => joinSql(sides, left, near(plan, sides, left, right))
): string {
  const candidates = near(plan, swapped(sides), b.rows, a.unchanged)
  const touched = plan.table(`FROM ${joinSql({ ...sides, type: 'SEMI' }, candidates, b.rows)}`)
  const old = join(plusRows(touched, a.removed), b.before)
  const current = join(plusRows(touched, a.added), b.after)
  const columns = sides.type === 'SEMI' || sides.type === 'ANTI' ? a.columns : [...a.columns, ...b.columns]
  return `(${net(columns, `(${tagged(old, true)} UNION ALL ${tagged(current, false)})`)})`
}

/** Derives the changes of a join from those of its sides. It needs no state besides theirs. */
export function updatingJoin(plan: PlanBuilder, sides: Sides, a: Changes, b: Changes): Flow {
  const { type } = sides
  const selects =
    type === 'SEMI' || type === 'ANTI'
      ? [rejoined(plan, sides, [a, b])]
      : [
          ...changedPairs(plan, sides, a, b),
          ...(type === 'INNER' ? [] : [rejoined(plan, { ...sides, type: 'ANTI' }, [a, b])]),
          ...(type === 'FULL' ? [rejoined(plan, { ...swapped(sides), type: 'ANTI' }, [b, a])] : [])
        ]
  const spanOf = (own: Sides, span: Span | undefined): Span | undefined => {
    if (span === undefined || own.right.ids.includes(span.column)) return span
    const bound = own.bounds.find(({ left }) => left === span.column)
    return bound && across(bound, span)
  }
  return {
    rows: plan.table(selects.join(' UNION ALL BY NAME ')),
    snapshot: (span) => joinSql(sides, a.after(spanOf(swapped(sides), span)), b.after(spanOf(sides, span)))
  }
}
