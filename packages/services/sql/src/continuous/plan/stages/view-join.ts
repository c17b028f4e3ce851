import type { Id } from '../../../syntax/analysis/relation.ts'
import type { Aging } from '../aging.ts'
import type { PlanBuilder } from '../builder.ts'
import { list } from '../fragments.ts'
import { appended, type Flow, isUpdatingTable, type Stage, union } from '../stage.ts'
import { State } from '../state.ts'
import { columnsOf, joinKeys, type Side, type Sides } from './join-sides.ts'
import { retained } from './retained.ts'
import { type Changes, changesOf, updatingJoin } from './updating-join.ts'

/** What differs between the joins of a view: how long rows stay in memory, and what is known about their times. */
export interface JoinKind extends Pick<Stage, 'windows' | 'trackTime'> {
  readonly shape: string
  readonly sides: Sides
  /** When the rows of the left and the right side leave memory, if that side is a stream. */
  readonly agings: readonly [Aging | undefined, Aging | undefined]
  /** Set for a join that gives each left row at most one right row. It also reads `columns` of the right side. */
  readonly choice?: {
    readonly columns: readonly Id[]
    readonly flowOf: (sides: Sides, a: Changes, b: Changes) => Flow
  }
}

/** A join whose result follows the changes of both sides. A side that is a stream is retained. */
export function viewJoin(plan: PlanBuilder, kind: JoinKind): Stage {
  const { sides: written, agings, choice, windows, trackTime } = kind
  const { type } = written
  const inputs = [written.left.stage, written.right.stage]
  const changing = (side: Side, purpose: string, aging: Aging | undefined): Side => {
    const stage = side.stage.isUpdating ? side.stage : retained(plan, side.stage, purpose, aging)
    return { stage, ids: union(side.ids, ...stage.keys) }
  }
  const left = changing(written.left, 'left_rows', agings[0])
  const right = changing(written.right, 'right_rows', agings[1])
  const sides = { ...written, left, right }
  // A pair of two records never leaves the result of an inner join, so later stages can treat that result as a stream.
  const isUpdating = type !== 'INNER' || choice !== undefined || inputs.some((input) => input.isUpdating)
  const keys = choice ? left.stage.keys : joinKeys(isUpdating ? sides : written)
  const ofTables = inputs.every(isUpdatingTable)
  const origin =
    type === 'FULL' ? undefined : (left.stage.origin ?? (type === 'INNER' ? right.stage.origin : undefined))
  return {
    isUpdating,
    isTable: inputs.every((input) => input.isTable),
    ...(isUpdating && !ofTables && { joinsStream: true }),
    keys,
    windows,
    trackTime,
    origin: origin && { ...origin, isInOrder: false },
    emit: (needed, later = []) => {
      const [key] = keys
      const columns = ofTables ? union(needed, left.stage.keys[0] ?? [], key ?? []) : needed
      const emit = (name: 'left' | 'right', others: readonly Id[]): Changes => {
        const side = sides[name]
        const onlyGrows = !written[name].stage.isUpdating
        const rowKey = side.stage.keys.at(onlyGrows ? -1 : 0)
        const times = sides.bounds.slice(0, 1).map((bound) => bound[name])
        const own = columnsOf(side, sides, columns, rowKey ?? [], times, others)
        const operands = sides.comparisons.map((comparison) => comparison[name])
        const flow = side.stage.emit(own, [...operands, ...later])
        const changes = changesOf(plan, flow, { columns: own, key: rowKey, onlyGrows })
        // If the join key could not be computed for a stored row, every later step would fail.
        if (!onlyGrows) plan.check(changes.added, own, operands)
        return changes
      }
      const [a, b] = [emit('left', []), emit('right', choice?.columns ?? [])]
      const flow = choice ? choice.flowOf(sides, a, b) : updatingJoin(plan, sides, a, b)
      plan.shapes.add(kind.shape)
      if (!isUpdating) return appended(`(SELECT ${list(needed)} FROM ${flow.rows})`)
      return ofTables && key ? stored(plan, flow, key, columns) : flow
    }
  }
}

/** The result of a join of tables is stored, so that later stages can read a group of it without joining again. */
function stored(plan: PlanBuilder, { rows }: Flow, key: readonly Id[], columns: readonly Id[]): Flow {
  const constant = key.length === 0 ? [plan.types.add('BOOLEAN')] : []
  const state = new State(plan, 'joined', [...key, ...constant], columns)
  const select = (condition: string): string =>
    `SELECT ${['*', ...constant.map((id) => `true AS ${id}`)].join(', ')} FROM ${rows} WHERE ${condition}`
  return state.replace(`(${select('__old')})`, select('NOT __old'))
}
