import { idsIn } from '../../../syntax/analysis/ids.ts'
import { type Aggregate, type AggregateCall, type Id, unsupported } from '../../../syntax/analysis/relation.ts'
import type { PlanBuilder } from '../builder.ts'
import { groupBy, matching } from '../fragments.ts'
import { appended, derived, type Flow, type Stage, union } from '../stage.ts'
import { State } from '../state.ts'
import { keyOf, mergeAggregates, operandsOf } from './merged-aggregate.ts'
import { isMergeable, MERGEABLE_NAMES } from './partials.ts'
import { boundsOf, closed, keysWithOneBound, untilClosed, windowAmong } from './windows.ts'

/**
 * `isLast` is true if only filters and projections follow. In that case, a view can show windows that are still open.
 */
export function aggregate(plan: PlanBuilder, input: Stage, { groups, calls }: Aggregate, isLast: boolean): Stage {
  const stage = (isUpdating: boolean, emit: (used: readonly AggregateCall[]) => Flow): Stage => ({
    ...derived,
    isUpdating,
    isTable: input.isTable,
    keys: keysWithOneBound(input, groups),
    emit: (needed) => {
      const flow = emit(calls.filter(({ id }) => needed.includes(id)))
      plan.shapes.add(calls.length > 0 ? 'aggregate' : 'distinct')
      return flow
    }
  })
  if (input.isUpdating) return stage(true, (used) => recompute(plan, input, groups, used))

  const window = windowAmong(input, groups)
  const unmergeable = calls.find((call) => !isMergeable(call))
  if (!window) {
    if (unmergeable) throw unsupported(whyNotMergeable(unmergeable), unmergeable.position)
    const emits = calls.length > 0 ? 'changes' : 'new'
    return {
      ...stage(emits === 'changes', (used) => mergeAggregates(plan, input, { groups, calls: used, window, emits })),
      // DISTINCT emits a new row in the same step in which the row arrives.
      trackTime: emits === 'new' ? input.trackTime : derived.trackTime
    }
  }
  const bounds = closed(boundsOf(input, window).filter(({ id }) => groups.includes(id)))
  if (window.isClosed || unmergeable) {
    const source = untilClosed(plan, input, window)
    const emit = (used: readonly AggregateCall[]): Flow =>
      appended(`(${groupedSql(groups, groups, used, source.emit(columnsFor(groups, used), operandsOf(used)).rows)})`)
    return { ...stage(false, emit), ...bounds }
  }
  if (isLast && plan.query.kind === 'view')
    return stage(true, (used) => mergeAggregates(plan, input, { groups, calls: used, window, emits: 'changes' }))
  return {
    ...stage(false, (used) => mergeAggregates(plan, input, { groups, calls: used, window, emits: 'closed' })),
    ...bounds
  }
}

const columnsFor = (groups: readonly Id[], calls: readonly AggregateCall[]): Id[] =>
  union(groups, idsIn(...calls.map(({ sql }) => sql)))

const groupedSql = (
  keyItems: readonly string[],
  groups: readonly Id[],
  calls: readonly AggregateCall[],
  from: string
): string =>
  `SELECT ${[...keyItems, ...calls.map(({ id, sql }) => `${sql} AS ${id}`), 'count(*) AS __count'].join(', ')} FROM ${from}${groupBy(groups)}`

/**
 * An aggregate such as min cannot be updated incrementally when a row changes, so each affected group is recomputed
 * from its rows.
 */
function recompute(plan: PlanBuilder, input: Stage, groups: readonly Id[], calls: readonly AggregateCall[]): Flow {
  const { rows, snapshot } = input.emit(columnsFor(groups, calls))
  const key = keyOf(plan, groups)
  const state = new State(
    plan,
    'results',
    key.ids,
    calls.map(({ id }) => id)
  )
  if (groups.length === 0)
    return state.replace(plan.table(`FROM ${state.name}`), groupedSql(key.items, groups, calls, snapshot))
  return state.replace(state.read(rows, groups), groupedSql(groups, groups, calls, matching(snapshot, rows, groups)))
}

function whyNotMergeable({ name, isOrdered }: AggregateCall): string {
  const what = `This call of ${name}()${isOrdered ? ' with ORDER BY' : ''} needs all rows of a group, and a stream never ends.`
  if (name === 'first' || name === 'last')
    return `${what} Use arg_min(value, _timestamp) or arg_max(value, _timestamp).`
  if (name === 'approx_count_distinct') return `${what} Use count(DISTINCT value).`
  return `${what} Group by the window_start of tumble or hop, or by the window_end of session. These aggregates work without a window: ${MERGEABLE_NAMES}.`
}
