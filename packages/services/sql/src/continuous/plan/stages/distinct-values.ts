import type { AggregateCall, Id } from '../../../syntax/analysis/relation.ts'
import type { Aging } from '../aging.ts'
import type { PlanBuilder } from '../builder.ts'
import { groupBy, sameValues } from '../fragments.ts'
import { type Flow, mapFlow } from '../stage.ts'
import { State } from '../state.ts'

/**
 * Counts how often each value occurs in changing `rows`, for the DISTINCT aggregates over one expression. Returns the
 * values that occur, and the aggregates rewritten to read them.
 */
export function distinctValues(
  plan: PlanBuilder,
  rows: string,
  { groups, weight, aging }: { groups: readonly Id[]; weight: Id | undefined; aging: Aging | undefined },
  calls: readonly AggregateCall[]
): { flow: Flow; calls: AggregateCall[] } {
  const { sql, type } = calls[0]!.operands[0]!
  const value = plan.types.add(type)
  const key = [...groups, value]
  const filters = [...new Set(calls.map(({ filter = 'true' }) => filter))].map((filter) => ({
    filter,
    flag: plan.types.add('BOOLEAN'),
    count: plan.types.add('BIGINT')
  }))
  const carried = new State(
    plan,
    'carried_distinct',
    key,
    filters.map(({ flag }) => flag)
  )
  const state = new State(
    plan,
    'value_counts',
    key,
    filters.map(({ count }) => count),
    aging
  )

  const signed = filters.map(
    ({ filter, count }) => `sum(if(__old, -1, 1) * ${weight ?? 1}) FILTER (${filter}) AS ${count}`
  )
  // As in SQL, the value is not computed for a row that is rejected by every FILTER.
  const accepted = filters.map(({ filter }) => `(${filter})`).join(' OR ')
  const change = plan.table(
    `SELECT ${[...key, ...signed].join(', ')} FROM (SELECT *, ${sql} AS ${value} FROM ${rows} WHERE ${accepted})
    WHERE ${value} IS NOT NULL${groupBy(key)}`
  )
  const before = state.read(change, key)
  const sums = filters.map(({ count }) => `coalesce(sum(${count}), 0)::BIGINT AS ${count}`)
  const flow = state.replace(
    before,
    `FROM (SELECT ${[...key, ...sums].join(', ')} FROM (FROM ${before} UNION ALL BY NAME FROM ${change})${groupBy(key)})
    WHERE ${filters.map(({ count }) => `${count} > 0`).join(' OR ')}`
  )
  // A carried value is already a part of the carried totals.
  const flags = filters.map(({ flag, count }) => `a.${count} > 0 AND b.${flag} IS NOT TRUE AS ${flag}`)
  return {
    flow: mapFlow(
      flow,
      (from) => `SELECT a.*, ${flags.join(', ')} FROM ${from} a LEFT JOIN ${carried.inMemory} b ON ${sameValues(key)}`
    ),
    calls: calls.map((call) => ({
      ...call,
      operands: [{ sql: value, type }],
      filter: filters.find(({ filter }) => filter === (call.filter ?? 'true'))!.flag
    }))
  }
}
