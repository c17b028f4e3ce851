import { idsIn } from '../../../syntax/analysis/ids.ts'
import { type Id, unsupported } from '../../../syntax/analysis/relation.ts'
import { plus } from '../../../syntax/window-sql.ts'
import type { PlanBuilder } from '../builder.ts'
import { isBeforeWatermark, list, watermark } from '../fragments.ts'
import { appended, type Stage, union } from '../stage.ts'
import { State } from '../state.ts'
import { columnsOf, joinSql, type Side, type Sides } from './join-sides.ts'
import { trackTime } from './windows.ts'

/** Rows can only match if `right - left` is between `lower` and `upper` microseconds. */
interface Bound {
  readonly left: string
  readonly right: string
  readonly lower: number
  readonly upper: number
}

/** Joins two streams. Each side keeps a row until the watermark shows that no matching row can still arrive. */
export function intervalJoin(plan: PlanBuilder, written: Sides): Stage {
  if (written.type !== 'INNER' && written.type !== 'LEFT')
    throw unsupported(
      `A ${written.type} JOIN between two streams is not supported. Use JOIN, or LEFT JOIN and a test for NULL.`
    )
  const { sides, bound } = boundedJoin(plan, written)
  const { left, right } = sides
  const leftDelay = trackTime(left.stage, bound.left, isBeforeWatermark)
  const rightDelay = trackTime(right.stage, bound.right, isBeforeWatermark)
  const isOuter = sides.type === 'LEFT'
  return {
    isUpdating: false,
    isTable: false,
    keys: [],
    windows: [],
    origin: left.stage.origin && { ...left.stage.origin, isInOrder: false },
    trackTime: (time) => {
      if (time === bound.left) return Math.max(leftDelay, rightDelay + bound.upper)
      return time === bound.right && !isOuter ? Math.max(rightDelay, leftDelay - bound.lower) : undefined
    },
    emit: (needed, later = []) => {
      const arrivals = (
        side: Side,
        time: string,
        operand: 'left' | 'right'
      ): { rows: string; rowId: Id; columns: Id[] } => {
        const columns = columnsOf(side, sides, needed, idsIn(time))
        const { rows } = side.stage.emit(columns)
        const rowId = plan.types.add('UUID')
        const table = plan.table(`SELECT uuid() AS ${rowId}, ${columns.join(', ')} FROM ${rows}`)
        plan.check(table, columns, [...sides.comparisons.map((comparison) => comparison[operand]), ...later])
        return { rows: table, rowId, columns }
      }
      const a = arrivals(left, bound.left, 'left')
      const b = arrivals(right, bound.right, 'right')
      const leftRows = new State(plan, 'left_rows', [a.rowId], a.columns)
      const rightRows = new State(plan, 'right_rows', [b.rowId], b.columns)
      const inner = { ...sides, type: 'INNER' } as const
      const selected = list(union(needed, [a.rowId]))
      rightRows.insert(b.rows)
      const pairs = plan.table(
        `SELECT ${selected} FROM ${joinSql(inner, a.rows, rightRows.name)} UNION ALL SELECT ${selected} FROM ${joinSql(inner, leftRows.name, b.rows)}`
      )
      leftRows.insert(a.rows)
      rightRows.delete(`${bound.right} < ${watermark(leftDelay - bound.lower)}`)
      const hasExpired = `${bound.left} < ${watermark(rightDelay + bound.upper)}`
      plan.shapes.add('join of streams')
      if (!isOuter) {
        leftRows.delete(hasExpired)
        return appended(pairs)
      }
      const matched = new State(plan, 'matched', [a.rowId], [])
      matched.insert(plan.table(`SELECT ${a.rowId} FROM ${pairs} EXCEPT FROM ${matched.name}`))
      const expired = leftRows.take(hasExpired)
      const unmatched = plan.table(`FROM ${expired} ANTI JOIN ${matched.name} USING (${a.rowId})`)
      matched.remove(expired)
      return appended(`(FROM ${pairs} UNION ALL BY NAME FROM ${unmatched})`)
    }
  }
}

/**
 * Finds the time bound in the join condition. If there is none, the `retention` option limits the difference between
 * the records' timestamps.
 */
function boundedJoin(plan: PlanBuilder, sides: Sides): { sides: Sides; bound: Bound } {
  const bounds = new Map<string, Bound>()
  const isWindowBound = (sql: string): boolean =>
    [...sides.left.stage.windows, ...sides.right.stage.windows].some(({ id }) => id === sql)
  for (const { operator, times } of sides.comparisons) {
    // Ignore an equality between dates, which is more likely a join key than an event time. Using it as the event time
    // would reject most records as late.
    if (!times || (operator === '=' && !times.some(({ time }) => isWindowBound(time)))) continue
    const [{ time: left, offset: leftOffset }, { time: right, offset: rightOffset }] = times
    const known = bounds.get(`${left} ${right}`) ?? { left, right, lower: -Infinity, upper: Infinity }
    const difference = leftOffset - rightOffset
    bounds.set(`${left} ${right}`, {
      ...known,
      lower: operator.startsWith('>') ? known.lower : Math.max(known.lower, difference),
      upper: operator.startsWith('<') ? known.upper : Math.min(known.upper, difference)
    })
  }
  const bound = [...bounds.values()].find(({ lower, upper }) => Number.isFinite(upper - lower))
  if (bound) return { sides, bound }
  const [left, right] = [sides.left.stage.origin?.timestamp, sides.right.stage.origin?.timestamp]
  if (plan.query.retentionMs === undefined || left === undefined || right === undefined)
    throw unsupported(
      `A join of two streams would keep all their records. Add a time bound, such as b.time BETWEEN a.time AND a.time + INTERVAL 1 HOUR${left && right ? ", or set WITH (retention = '1h')" : ''}. To look up the last value of each key instead, join latest(topic).`
    )
  plan.usesRetention = true
  const upper = plan.query.retentionMs * 1000
  const on = `${sides.on} AND ${right} BETWEEN ${plus(left, -upper)} AND ${plus(left, upper)}`
  return { sides: { ...sides, on }, bound: { left, right, lower: -upper, upper } }
}
