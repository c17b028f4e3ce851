import { idsIn } from '../../../syntax/analysis/ids.ts'
import { type Id, unsupported } from '../../../syntax/analysis/relation.ts'
import { plus } from '../../../syntax/window-sql.ts'
import type { PlanBuilder } from '../builder.ts'
import { isForgotten, list, watermark } from '../fragments.ts'
import { appended, type Stage, union } from '../stage.ts'
import { State } from '../state.ts'
import { type Bound, columnsOf, type Comparison, joinSql, type Side, type Sides } from './join-sides.ts'
import { trackTime } from './windows.ts'

/** Joins two streams. Each side keeps a row until the watermark shows that no matching row can still arrive. */
export function intervalJoin(plan: PlanBuilder, written: Sides): Stage {
  if (written.type !== 'INNER' && written.type !== 'LEFT')
    throw unsupported(
      `A ${written.type} JOIN between two streams works only in a view. In a stream, use JOIN, or LEFT JOIN and a test for NULL.`
    )
  const sides = withRetention(plan, written)
  const bound = boundOf(sides) ?? unbounded(sides)
  const { left, right } = sides
  const leftDelay = trackTime(left.stage, bound.left, isForgotten(plan))
  const rightDelay = trackTime(right.stage, bound.right, isForgotten(plan))
  const isOuter = sides.type === 'LEFT'
  return {
    isUpdating: false,
    isTable: false,
    keys: [],
    windows: [],
    origin: left.stage.origin && { ...left.stage.origin, isInOrder: false },
    trackTime: (time) => delayAfter(sides, bound, [leftDelay, rightDelay], time),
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
        `SELECT ${selected} FROM ${joinSql(inner, a.rows, rightRows.inMemory)} UNION ALL SELECT ${selected} FROM ${joinSql(inner, leftRows.inMemory, b.rows)}`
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
      matched.insert(plan.table(`SELECT ${a.rowId} FROM ${pairs} EXCEPT FROM ${matched.inMemory}`))
      const expired = leftRows.take(hasExpired)
      const unmatched = plan.table(`FROM ${expired} ANTI JOIN ${matched.inMemory} USING (${a.rowId})`)
      matched.remove(expired)
      return appended(`(FROM ${pairs} UNION ALL BY NAME FROM ${unmatched})`)
    }
  }
}

/** Returns how far a time of the joined rows can be behind the watermark, given the delays of the two sides. */
export function delayAfter(
  { type }: Sides,
  bound: Bound,
  [leftDelay, rightDelay]: readonly [number, number],
  time: string
): number | undefined {
  if (time === bound.left && type !== 'FULL') return Math.max(leftDelay, rightDelay + bound.upper)
  return time === bound.right && type === 'INNER' ? Math.max(rightDelay, leftDelay - bound.lower) : undefined
}

/** Finds the time bound in the join condition. */
export function boundOf(sides: Sides): Bound | undefined {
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
  return [...bounds.values()].find(({ lower, upper }) => Number.isFinite(upper - lower))
}

/** If a join of two streams has no time bound, the `retention` option limits the difference between their timestamps. */
export function withRetention(plan: PlanBuilder, sides: Sides): Sides {
  const [left, right] = [sides.left.stage.origin?.timestamp, sides.right.stage.origin?.timestamp]
  const { retentionMs } = plan.query
  if (retentionMs === undefined || left === undefined || right === undefined || boundOf(sides)) return sides
  plan.usesRetention = true
  const bounds = (['<=', '>='] as const).map((operator): Comparison => {
    const offset = (operator === '<=' ? -1000 : 1000) * retentionMs
    const times = [
      { time: left, offset },
      { time: right, offset: 0 }
    ] as const
    return { operator, left: plus(left, offset), right, types: ['TIMESTAMP', 'TIMESTAMP'], times }
  })
  const on = [sides.on, ...bounds.map((bound) => `${bound.left} ${bound.operator} ${right}`)].join(' AND ')
  return { ...sides, on, comparisons: [...sides.comparisons, ...bounds] }
}

function unbounded({ left, right }: Sides): never {
  throw unsupported(
    `A join of two streams would keep all their records. Add a time bound, such as b.time BETWEEN a.time AND a.time + INTERVAL 1 HOUR${left.stage.origin && right.stage.origin ? ", or set WITH (retention = '1h')" : ''}. To look up the last value of each key instead, join latest(topic).`
  )
}
