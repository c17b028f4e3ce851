import { idsIn } from '../../../syntax/analysis/ids.ts'
import { type Aggregate, type AggregateCall, type Id, unsupported } from '../../../syntax/analysis/relation.ts'
import type { PlanBuilder } from '../builder.ts'
import { groupBy } from '../fragments.ts'
import { appended, derived, type Flow, type Stage, union } from '../stage.ts'
import { State } from '../state.ts'
import { changingAggregate, isIncremental, type Prepared } from './changing-aggregate.ts'
import { keyOf, mergeAggregates, operandsOf } from './merged-aggregate.ts'
import { isMergeable, MERGEABLE_NAMES } from './partials.ts'
import {
  agingOf,
  boundsOf,
  closed,
  keysWithOneBound,
  retainedByWindow,
  rowsMatching,
  untilClosed,
  windowAmong
} from './windows.ts'

export function aggregate(
  plan: PlanBuilder,
  input: Stage,
  { groups: written, calls, prepared }: Aggregate & { readonly prepared?: Prepared }
): Stage {
  const window = windowAmong(input, written)
  const isView = plan.query.kind === 'view'
  // Only its end says when a session can leave memory. The start and the keys determine the end, so no group is split.
  const groups = isView && window && window.toEnd === undefined ? [...new Set([...written, window.twin])] : written
  const bounds = window && closed(boundsOf(input, window).filter(({ id }) => groups.includes(id)))
  const stage = (isUpdating: boolean, emit: (used: readonly AggregateCall[]) => Flow): Stage => ({
    ...derived,
    ...bounds,
    isUpdating,
    isTable: input.isTable,
    keys: keysWithOneBound(input, written),
    emit: (needed) => {
      const flow = emit(calls.filter(({ id }) => needed.includes(id)))
      plan.shapes.add(calls.length > 0 ? 'aggregate' : 'distinct')
      return flow
    }
  })
  if (input.isUpdating)
    return stage(true, (used) =>
      used.every((call) => isIncremental(input, call))
        ? changingAggregate(plan, input, { groups, calls: used, prepared })
        : recompute(plan, input, groups, used)
    )

  const unmergeable = calls.find((call) => !isMergeable(call))
  if (!window) {
    if (unmergeable) throw unsupported(whyNotMergeable(unmergeable), unmergeable.position)
    const emits = calls.length > 0 ? 'changes' : 'new'
    return {
      ...stage(emits === 'changes', (used) => mergeAggregates(plan, input, { groups, calls: used, emits })),
      // DISTINCT emits a new row in the same step in which the row arrives.
      trackTime: emits === 'new' ? input.trackTime : derived.trackTime
    }
  }
  if (isView && unmergeable) {
    const source = retainedByWindow(plan, input, window)
    return stage(true, (used) => recompute(plan, source, groups, used))
  }
  if (isView) {
    const merging = { groups, aging: agingOf(input, groups), emits: calls.length > 0 ? 'changes' : 'new' } as const
    return stage(calls.length > 0, (used) => mergeAggregates(plan, input, { ...merging, calls: used }))
  }
  if (window.isClosed || unmergeable) {
    const source = untilClosed(plan, input, window)
    return stage(false, (used) =>
      appended(`(${groupedSql(groups, groups, used, source.emit(columnsFor(groups, used), operandsOf(used)).rows)})`)
    )
  }
  return stage(false, (used) => mergeAggregates(plan, input, { groups, calls: used, window, emits: 'closed' }))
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

/** An aggregate such as median has no partial results, so each affected group is recomputed from its rows. */
function recompute(plan: PlanBuilder, input: Stage, groups: readonly Id[], calls: readonly AggregateCall[]): Flow {
  const flow = input.emit(columnsFor(groups, calls))
  const key = keyOf(plan, groups)
  const state = new State(
    plan,
    'results',
    key.ids,
    calls.map(({ id }) => id),
    agingOf(input, groups)
  )
  if (groups.length === 0)
    return state.replace(plan.table(`FROM ${state.inMemory}`), groupedSql(key.items, groups, calls, flow.snapshot()))
  const before = state.read(flow.rows, groups)
  return state.replace(before, groupedSql(groups, groups, calls, rowsMatching(input, flow, flow.rows, groups)))
}

function whyNotMergeable({ name, isOrdered }: AggregateCall): string {
  const what = `This call of ${name}()${isOrdered ? ' with ORDER BY' : ''} needs all rows of a group, and a stream never ends.`
  if (name === 'first' || name === 'last')
    return `${what} It works without a window if its rows are the records of a topic, and its ORDER BY has one direction. Otherwise use arg_min(value, order) or arg_max(value, order).`
  if (name === 'approx_count_distinct') return `${what} Use count(DISTINCT value).`
  return `${what} Group by the window_start of tumble or hop, or by the window_end of session. These aggregates work without a window: ${MERGEABLE_NAMES}.`
}
