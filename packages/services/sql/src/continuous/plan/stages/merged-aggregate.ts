import { idsIn } from '../../../syntax/analysis/ids.ts'
import type { AggregateCall, Id } from '../../../syntax/analysis/relation.ts'
import type { Aging } from '../aging.ts'
import type { PlanBuilder } from '../builder.ts'
import { changes, groupBy, notMatching, onlyIf, sameValues } from '../fragments.ts'
import { appended, type Flow, mapFlow, type Stage, union, type WindowColumn } from '../stage.ts'
import { State } from '../state.ts'
import { mayTie, needsDistinctValues, type Part, type Places, splitAggregate } from './partials.ts'
import { hasClosed } from './windows.ts'

export interface Merging {
  readonly groups: readonly Id[]
  readonly calls: readonly AggregateCall[]
  /** In a stream, a group leaves the state when this window closes. */
  readonly window?: WindowColumn | undefined
  /** In a view, this says when a group leaves memory. */
  readonly aging?: Aging | undefined
  /**
   * With `changes`, a group is emitted whenever it changes. Otherwise it is emitted once: when it first appears
   * (`new`), or when its window closes (`closed`).
   */
  readonly emits: 'changes' | 'new' | 'closed'
}

/** Aggregates the new rows of a step, and merges the results into the stored ones. */
export function mergeAggregates(plan: PlanBuilder, input: Stage, merging: Merging): Flow {
  const { groups, calls, window, aging, emits } = merging
  // The windows must know that they are waited for before their rows are emitted.
  window?.track()
  const distinct = calls.filter(needsDistinctValues)
  const places = calls.some(mayTie) ? placesOf(plan, input) : undefined
  const flow = input.emit(union(groups, idsIn(...calls.map(({ sql }) => sql), places?.sql ?? '')), operandsOf(calls))
  const rows = distinct.length > 0 ? plan.table(`FROM ${flow.rows}`) : flow.rows

  const sources = [{ rows, calls: calls.filter((call) => !distinct.includes(call)) }]
  for (const value of new Set(distinct.map(({ operands }) => operands[0]?.sql)))
    sources.push(
      unseenValues(
        plan,
        rows,
        merging,
        distinct.filter(({ operands }) => operands[0]?.sql === value)
      )
    )
  const parts: Part[] = []
  const results: string[] = []
  const partials = sources.map((source) => {
    const own = source.calls.flatMap((call) => {
      const split = splitAggregate(plan.types, call, call.isDistinct ? undefined : places)
      results.push(`${split.result} AS ${call.id}`)
      return split.parts
    })
    parts.push(...own)
    // Without GROUP BY, `count(*)` makes this an aggregate query, so it returns one row even in a step without records.
    const items = [...groups, ...own.map(({ id, partial }) => `${partial} AS ${id}`), 'count(*) AS __count']
    return `SELECT ${items.join(', ')} FROM ${source.rows}${groupBy(groups)}`
  })

  const key = keyOf(plan, groups)
  const state = new State(
    plan,
    'groups',
    key.ids,
    parts.map(({ id }) => id).toSorted((a, b) => Number(plan.types.isOptional(a)) - Number(plan.types.isOptional(b))),
    aging
  )
  const fresh = plan.table(partials.join(' UNION ALL BY NAME '))
  state.arrivesIn(fresh)
  const before = state.read(fresh, groups)
  const after = plan.table(
    `SELECT ${[...key.items, ...parts.map(({ id, merge }) => `${merge} AS ${id}`)].join(', ')}, count(*) AS __count
    FROM (FROM ${before} UNION ALL BY NAME FROM ${fresh})${groupBy(groups)}`
  )
  const added = notMatching(after, before, groups)
  if (parts.length > 0) state.write(after)
  else state.insert(added)

  const finish = (from: string): string => `SELECT ${['*', ...results].join(', ')} FROM ${from}`
  if (window) return mapFlow(appended(state.take(hasClosed(window))), finish)
  if (emits === 'new') return appended(added)
  return mapFlow({ rows: changes(state.columns, before, after), snapshot: (span) => state.rows(span) }, finish)
}

/** Orders the records by partition and offset. Rows that were buffered or joined are saved without their positions. */
const placesOf = (plan: PlanBuilder, { origin }: Stage): Places | undefined =>
  origin?.isInOrder
    ? {
        sql: `(${origin.partition}::BIGINT * ${2 ** 44} + ${origin.offset})`,
        add: () => plan.types.addOptional('BIGINT')
      }
    : undefined

/** The expressions that aggregates evaluate for each row. */
export const operandsOf = (calls: readonly AggregateCall[]): string[] =>
  calls.flatMap(({ operands, filter }) => {
    const values = operands.map(({ sql }) => sql)
    return filter === undefined ? values : [filter, ...onlyIf(filter, values)]
  })

/** A state table needs a key column, so a query without GROUP BY uses a constant key for its single group. */
export function keyOf(plan: PlanBuilder, groups: readonly Id[]): { ids: readonly Id[]; items: readonly string[] } {
  if (groups.length > 0) return { ids: groups, items: groups }
  const id = plan.types.add('BOOLEAN')
  return { ids: [id], items: [`true AS ${id}`] }
}

/**
 * Stores the values seen so far by the DISTINCT aggregates over one expression, with a flag for each FILTER. Returns
 * the values that are new in this step, and the aggregates rewritten to read them.
 */
function unseenValues(
  plan: PlanBuilder,
  rows: string,
  { groups, window, aging }: Merging,
  calls: readonly AggregateCall[]
): { rows: string; calls: AggregateCall[] } {
  const { sql, type } = calls[0]?.operands[0] ?? { sql: '', type: '' }
  const value = plan.types.add(type)
  const flags = [...new Set(calls.map(({ filter }) => filter))].map((filter) => ({
    filter,
    id: plan.types.add('BOOLEAN')
  }))
  const key = [...groups, value]
  const state = new State(
    plan,
    'distinct',
    key,
    flags.map(({ id }) => id),
    aging
  )
  const seen = flags.map(({ id, filter = 'true' }) => `count(*) FILTER (${filter}) > 0 AS ${id}`)
  const merged = flags.map(
    ({ id }) => `a.${id} OR b.${id} IS TRUE AS ${id}, a.${id} AND b.${id} IS NOT TRUE AS new${id}`
  )
  // As in SQL, the value is not computed for a row that is rejected by every FILTER.
  const accepted = flags.map(({ filter = 'true' }) => `(${filter})`).join(' OR ')
  const values = plan.table(
    `SELECT ${[...key, ...seen].join(', ')} FROM (SELECT *, ${sql} AS ${value} FROM ${rows} WHERE ${accepted})
    WHERE ${value} IS NOT NULL${groupBy(key)}`
  )
  const unseen = plan.table(
    `SELECT ${[...key.map((id) => `a.${id}`), ...merged].join(', ')} FROM ${values} a
    LEFT JOIN ${state.read(values, key)} b ON ${sameValues(key)} WHERE ${flags.map(({ id }) => `new${id}`).join(' OR ')}`
  )
  if (flags.length > 1) state.write(unseen)
  else state.insert(unseen)
  if (window) state.delete(hasClosed(window))
  const flagOf = (call: AggregateCall): string => `new${flags.find(({ filter }) => filter === call.filter)?.id}`
  return {
    rows: unseen,
    calls: calls.map((call) => ({ ...call, operands: [{ sql: value, type }], filter: flagOf(call) }))
  }
}
