import { idsIn } from '../../../syntax/analysis/ids.ts'
import type { AggregateCall, Id } from '../../../syntax/analysis/relation.ts'
import type { PlanBuilder } from '../builder.ts'
import { changes, groupBy, matching, sameValues } from '../fragments.ts'
import { type Flow, type Stage, union } from '../stage.ts'
import { State } from '../state.ts'
import { distinctValues } from './distinct-values.ts'
import { keyOf, operandsOf } from './merged-aggregate.ts'
import { isMergeable, needsDistinctValues, type Part } from './partials.ts'
import { countPart, type NewIds, reversible, type Reversible } from './reversible.ts'
import { agingOf, spanOver } from './windows.ts'

/** Describes an input whose rows are themselves partial results of several records. */
export interface Prepared {
  /** The column with the number of records. */
  readonly weight: Id
  /** The calls whose parts are columns of the input, by id. */
  readonly splits: ReadonlyMap<Id, Reversible>
}

export interface Changing {
  readonly groups: readonly Id[]
  readonly calls: readonly AggregateCall[]
  readonly prepared: Prepared | undefined
}

/** Counting each distinct value takes state, which only pays if the alternative is to read a retained stream. */
export const isIncremental = (input: Stage, call: AggregateCall): boolean =>
  isMergeable(call) && (input.joinsStream === true || !needsDistinctValues(call))

interface Source extends Flow {
  readonly parts: readonly Part[]
}

/**
 * Aggregates rows that change. New rows are merged into the stored partial results, and rows that are gone are
 * subtracted. A group is computed from its rows only if that would not be exact, as when it has lost its minimum.
 */
export function changingAggregate(plan: PlanBuilder, input: Stage, changing: Changing): Flow {
  const { groups, calls } = changing
  // The groups of a table may have been saved with their results alone. They are recomputed when they next change.
  const mayLackParts = !input.joinsStream && input.windows.length === 0
  const types: NewIds = mayLackParts
    ? { add: (type) => plan.types.addOptional(type), of: (id) => plan.types.of(id) }
    : plan.types
  const count = countPart(types.add('BIGINT'), 'true', changing.prepared?.weight)
  const { sources, splits } = sourcesOf(plan, input, changing, { types, count })
  const parts = [...[...splits.values()].flatMap((split) => split.parts), count]
  const key = keyOf(plan, groups)
  const basic = [...splits.values()].flatMap((split) => split.basic)
  const carried = input.joinsStream ? new State(plan, 'carried_groups', key.ids, basic) : undefined
  const state = new State(
    plan,
    'results',
    key.ids,
    [...calls, ...parts].map(({ id }) => id),
    agingOf(input, groups)
  )

  const merges = parts.map(({ id, merge }) => `${merge} AS ${id}`)
  const merged = (selects: readonly string[], by: readonly string[], more: readonly string[] = []): string =>
    `SELECT ${[...by, ...merges, ...more].join(', ')} FROM (${selects.join(' UNION ALL BY NAME ')})${groupBy(by)}`
  const partials = (by: readonly string[], rowsOf: (source: Source) => string): string[] =>
    sources.map((source) => {
      const items = [...by, ...source.parts.map(({ id, partial }) => `${partial} AS ${id}`)]
      return `SELECT ${items.join(', ')} FROM ${rowsOf(source)}${groupBy(by)}`
    })
  const results = [
    ...(groups.length === 0 ? key.items : []),
    ...[...splits].map(([id, { result }]) => `CAST(${result} AS ${plan.types.of(id)}) AS ${id}`)
  ]
  const finished = (selects: readonly string[], having = ''): string =>
    `SELECT ${['*', ...results].join(', ')} FROM (${merged(selects, groups)}${having})`

  const bySign = [...groups, '__old']
  const change = plan.table(
    merged(
      partials(bySign, ({ rows }) => rows),
      bySign
    )
  )
  const [fresh, gone] = [`FROM ${change} WHERE NOT __old`, `FROM ${change} WHERE __old`]
  const before = groups.length > 0 ? state.read(change, groups) : plan.table(`FROM ${state.inMemory}`)
  const remaining = parts.map(({ id, remaining = `a.${id}` }) => `${remaining} AS ${id}`)
  const inexact = [...splits.values()].flatMap(({ isStale }) => isStale ?? [])
  const kept = plan.table(
    `SELECT ${[...groups.map((id) => `a.${id}`), ...remaining].join(', ')},
      (__unknown OR (${count.remaining} > 0 AND (${['false', ...inexact].join(' OR ')}))) IS TRUE AS __stale
    FROM (${merged([`FROM ${before}`, fresh], groups, [`bool_or(${count.id} IS NULL) AS __unknown`])}) a
    LEFT JOIN (${fresh}) f ON ${sameValues(groups, 'f')} LEFT JOIN (${gone}) g ON ${sameValues(groups, 'g')}`
  )
  const recomputed = (): string[] => {
    const stale = `(FROM ${kept} WHERE __stale)`
    const [isAny, span] = [plan.hasRows(stale), spanOver(input, stale, groups)]
    return partials(groups, ({ snapshot }) => matching(`(FROM ${snapshot(span)} WHERE ${isAny})`, stale, groups))
  }
  // An aggregate that never reads the earlier rows allows the view to forget them.
  const after = [
    `FROM ${kept} WHERE NOT __stale AND ${count.id} > 0`,
    ...(mayLackParts || inexact.length > 0 ? recomputed() : [])
  ]
  const flow = state.replace(before, finished(after))
  if (carried === undefined) return flow

  // The carried totals are those of records that were counted but not retained, so they never change.
  const touched = carried.read(flow.rows, groups)
  const total = (...tables: string[]): string =>
    `(${finished(
      tables.map((table) => `FROM ${table}`),
      ' HAVING count(*) > 0'
    )})`
  const totals = (condition: string): string => total(`(FROM ${flow.rows} WHERE ${condition})`, touched)
  return {
    rows: changes([...key.ids, ...splits.keys()], totals('__old'), totals('NOT __old')),
    snapshot: (span) => total(state.rows(span), carried.inMemory)
  }
}

/** The input is the source of most parts. Those of a DISTINCT aggregate come from the distinct values. */
function sourcesOf(
  plan: PlanBuilder,
  input: Stage,
  { groups, calls, prepared }: Changing,
  { types, count }: { types: NewIds; count: Part }
): { sources: Source[]; splits: Map<Id, Reversible> } {
  const splits = new Map<Id, Reversible>()
  const partsOf = (own: readonly AggregateCall[], weight?: Id): Part[] =>
    own.flatMap((call) => {
      const split = prepared?.splits.get(call.id) ?? reversible(types, call, weight)
      splits.set(call.id, split)
      return split.parts
    })
  const distinct = calls.filter(needsDistinctValues)
  const plain = calls.filter((call) => !distinct.includes(call))
  const parts = [...partsOf(plain, prepared?.weight), count]
  const read = idsIn(
    ...parts.map(({ partial }) => partial),
    ...operandsOf(distinct),
    ...distinct.map(({ operands }) => operands[0]!.sql)
  )
  const flow = input.emit(union(groups, read), operandsOf(calls.filter(({ id }) => !prepared?.splits.has(id))))
  const rows = distinct.length > 0 ? plan.table(`FROM ${flow.rows}`) : flow.rows
  const sources = [{ ...flow, rows, parts }]
  for (const value of new Set(distinct.map(({ operands }) => operands[0]?.sql))) {
    const own = distinct.filter(({ operands }) => operands[0]?.sql === value)
    const values = distinctValues(plan, rows, { groups, weight: prepared?.weight, aging: agingOf(input, groups) }, own)
    sources.push({ ...values.flow, parts: partsOf(values.calls) })
  }
  return { sources, splits }
}
