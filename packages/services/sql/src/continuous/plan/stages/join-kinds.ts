/** The kinds of join in a view. They differ in which earlier rows a new row can meet. */
import { isId, readsOnly } from '../../../syntax/analysis/ids.ts'
import { type Aging, agingAfter } from '../aging.ts'
import type { PlanBuilder } from '../builder.ts'
import { isForgotten } from '../fragments.ts'
import type { Stage, WindowColumn } from '../stage.ts'
import { boundOf, delayAfter, withRetention } from './interval-join.ts'
import type { Bound, Side, Sides } from './join-sides.ts'
import { extend } from './row-by-row.ts'
import type { JoinKind } from './view-join.ts'
import { agingOf, boundsOf, closed } from './windows.ts'

/** A row without a time matches nothing. Some joins return such a row, so its record must not be rejected. */
export function keepUnmatched(plan: PlanBuilder, { type }: Sides): void {
  if (type !== 'INNER' && type !== 'SEMI') for (const input of plan.inputs.all) input.acceptsNoTime = true
}

/** Rows are found on disk by a column, so a time that is an expression becomes one. */
export function withTimeColumn(plan: PlanBuilder, side: Side, time: string): [Side, string] {
  if (isId(time)) return [side, time]
  const id = plan.types.add('TIMESTAMP')
  return [{ stage: extend(side.stage, [{ ids: [id], sql: time }]), ids: [...side.ids, id] }, id]
}

/** Returns the sides that have a row of their own in each row of the result. The others may be padded with NULLs. */
const wholeSides = ({ type, left, right }: Sides): Side[] =>
  type === 'INNER' ? [left, right] : type === 'FULL' ? [] : [left]

/** A row meets only those of its own window, and leaves memory with them. */
function withinWindows(sides: Sides, [a, b]: readonly [WindowColumn, WindowColumn]): JoinKind {
  const { left, right } = sides
  const [own, others] = [boundsOf(left.stage, a), boundsOf(right.stage, b)]
  const pairs = a.sessionKeys ? [] : own.flatMap((x) => others.map((y) => [x, y] as const))
  const bounds = [[a, b] as const, ...pairs].map(([x, y]): Bound => {
    const difference = x.toEnd! - a.toEnd! - (y.toEnd! - b.toEnd!)
    return { left: x.id, right: y.id, lower: difference, upper: difference }
  })
  return {
    shape: 'join of windows',
    sides: { ...sides, bounds },
    agings: [agingOf(left.stage, [a.id]), agingOf(right.stage, [b.id])],
    ...closed(wholeSides(sides).flatMap((side) => (side === left ? own : others)))
  }
}

/** A row meets only those within the time bound. Returns undefined if there is none, or the watermark ignores it. */
function withinBound(plan: PlanBuilder, written: Sides): JoinKind | undefined {
  const bound = boundOf(written)
  if (!bound || written.left.stage.isTable || written.right.stage.isTable) return undefined
  keepUnmatched(plan, written)
  const leftDelay = written.left.stage.trackTime(bound.left, isForgotten(plan))
  const rightDelay = written.right.stage.trackTime(bound.right, isForgotten(plan))
  if (leftDelay === undefined || rightDelay === undefined) return undefined
  const [left, leftTime] = withTimeColumn(plan, written.left, bound.left)
  const [right, rightTime] = withTimeColumn(plan, written.right, bound.right)
  // A side that is not retained here would forget its rows without regard to this join.
  plan.needsAllRows ||= left.stage.isUpdating || right.stage.isUpdating
  // A new row can meet a row of the other side that is this far behind.
  const [leftReach, rightReach] = [rightDelay + bound.upper, leftDelay - bound.lower]
  // Whether that row had a match before is found by joining it again, so its earlier matches must be kept as well.
  const leftAge = written.type === 'FULL' ? Math.max(leftReach, rightReach + bound.upper) : leftReach
  const rightAge = written.type === 'INNER' ? rightReach : Math.max(rightReach, leftReach - bound.lower)
  return {
    shape: 'join of streams',
    sides: { ...written, left, right, bounds: [{ ...bound, left: leftTime, right: rightTime }] },
    agings: [agingAfter(leftTime, leftAge), agingAfter(rightTime, rightAge)],
    windows: [],
    trackTime: (time) => delayAfter(written, bound, [leftDelay, rightDelay], time)
  }
}

/** A row can meet rows of any age, as when a table row changes. So none is forgotten, but they can be on disk. */
function atAnyTime(plan: PlanBuilder, sides: Sides): JoinKind {
  const { left, right } = sides
  const streams = [left, right].filter(({ stage }) => !stage.isUpdating || stage.joinsStream)
  plan.needsAllRows = true
  const agingOfRows = ({ origin }: Stage): Aging | undefined =>
    origin && { times: [origin.timestamp], isBehind: () => 'true' }
  return {
    shape: ['join of tables', 'join with a table', 'join of streams'][streams.length]!,
    sides,
    agings: [agingOfRows(left.stage), agingOfRows(right.stage)],
    windows: wholeSides(sides).flatMap(({ stage }) => stage.windows),
    trackTime: (time, isLate) =>
      wholeSides(sides)
        .find(({ ids }) => readsOnly(time, ids))
        ?.stage.trackTime(time, isLate)
  }
}

export function kindOf(
  plan: PlanBuilder,
  written: Sides,
  windows: readonly [WindowColumn, WindowColumn] | undefined
): JoinKind {
  if (windows) return withinWindows(written, windows)
  const sides = withRetention(plan, written)
  return withinBound(plan, sides) ?? atAnyTime(plan, sides)
}
