import { readsOnly } from '../../../syntax/analysis/ids.ts'
import { unsupported } from '../../../syntax/analysis/relation.ts'
import type { PlanBuilder } from '../builder.ts'
import { appended, type Stage, type WindowColumn } from '../stage.ts'
import { intervalJoin } from './interval-join.ts'
import { kindOf } from './join-kinds.ts'
import { columnsOf, joinKeys, joinSql, type Sides, swapped } from './join-sides.ts'
import { viewJoin } from './view-join.ts'
import { boundsOf, closed, untilClosed } from './windows.ts'

/** Chooses the join strategy, depending on the kind of input on each side. */
export function join(plan: PlanBuilder, sides: Sides): Stage {
  const { type, left, right } = sides
  const windows = sharedWindow(sides)
  const ofTables = left.stage.isUpdating && right.stage.isUpdating
  if (plan.query.kind === 'view' || ofTables) return viewJoin(plan, kindOf(plan, sides, windows))
  if (windows) return windowJoin(plan, sides, windows)
  if (type === 'FULL')
    throw unsupported(
      'A stream supports FULL JOIN only between windows with the same window_end. Use JOIN or LEFT JOIN, or create a view.'
    )
  if (!left.stage.isUpdating && !right.stage.isUpdating) return intervalJoin(plan, sides)
  if (!(left.stage.isUpdating ? left : right).stage.isTable)
    throw unsupported(
      'A stream cannot be joined with a running aggregate of a stream, because each change would alter rows that were already written. Create a view for the aggregate, and join that view to look up its current rows.'
    )
  if (right.stage.isUpdating) return lookupJoin(plan, sides)
  if (type === 'INNER') return lookupJoin(plan, swapped(sides))
  throw unsupported(
    'This join would return the table rows that have no match in the stream, but a matching record may still arrive. Put the stream on the left side.'
  )
}

/**
 * Each record is joined with the table's contents as of that step. Later changes to the table do not affect the result.
 */
function lookupJoin(plan: PlanBuilder, sides: Sides): Stage {
  const { left, right } = sides
  const stream = left.stage
  return {
    ...stream,
    // A row of the table may match different records over time, so the table's key alone does not identify a result
    // row.
    keys: joinKeys(sides).filter((key) => stream.keys.some((own) => own.every((id) => key.includes(id)))),
    origin: stream.origin && { ...stream.origin, isInOrder: false },
    trackTime: (time, isLate) => (readsOnly(time, left.ids) ? stream.trackTime(time, isLate) : undefined),
    emit: (needed) => {
      const columns = columnsOf(right, sides, needed)
      const { snapshot, rows: changes } = right.stage.emit(columns)
      // If the join key could not be computed for a stored row, every lookup would fail.
      plan.check(
        `(FROM ${changes} WHERE NOT __old)`,
        columns,
        sides.comparisons.map((comparison) => comparison.right)
      )
      const { rows } = stream.emit(columnsOf(left, sides, needed))
      plan.shapes.add('join with a table')
      return appended(joinSql(sides, rows, snapshot()))
    }
  }
}

/** Returns the window columns that the join equates, provided that matching windows close in the same step. */
function sharedWindow({ left, right, comparisons }: Sides): [WindowColumn, WindowColumn] | undefined {
  for (const comparison of comparisons) {
    const a = left.stage.windows.find(({ id }) => id === comparison.left)
    const b = right.stage.windows.find(({ id }) => id === comparison.right)
    if (comparison.operator !== '=' || a?.toEnd === undefined || b?.toEnd === undefined) continue
    if (a.toEnd + a.track() === b.toEnd + b.track() && !a.sessionKeys === !b.sessionKeys) return [a, b]
  }
  return undefined
}

function windowJoin(plan: PlanBuilder, sides: Sides, [a, b]: [WindowColumn, WindowColumn]): Stage {
  const left = untilClosed(plan, sides.left.stage, a)
  const right = untilClosed(plan, sides.right.stage, b)
  // In an outer join, a side may be padded with NULLs, so its window bounds no longer identify a window.
  const windows = [
    ...(sides.type === 'FULL' ? [] : boundsOf(left, a)),
    ...(sides.type === 'INNER' ? boundsOf(right, b) : [])
  ]
  return {
    ...closed(windows),
    isUpdating: false,
    isTable: false,
    keys: joinKeys(sides),
    origin: undefined,
    emit: (needed, later = []) => {
      const evaluated = [...sides.comparisons.flatMap((comparison) => [comparison.left, comparison.right]), ...later]
      const first = left.emit(columnsOf(sides.left, sides, needed), evaluated)
      const second = right.emit(columnsOf(sides.right, sides, needed), evaluated)
      plan.shapes.add('join of windows')
      return appended(joinSql(sides, first.rows, second.rows))
    }
  }
}
