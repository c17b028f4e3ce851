import type { Id } from '../../../syntax/analysis/relation.ts'
import type { Aging } from '../aging.ts'
import type { PlanBuilder } from '../builder.ts'
import { list, matching, notMatching, partitionBy } from '../fragments.ts'
import type { Flow, Stage } from '../stage.ts'
import { State } from '../state.ts'
import { spanOver } from './windows.ts'

export interface Ranking {
  /** The column of the row number. */
  readonly id: Id
  readonly partition: readonly Id[]
  readonly order: readonly string[]
  readonly limit: number
  /** The input columns that the ranking and later stages read. */
  readonly columns: readonly Id[]
  readonly aging: Aging | undefined
}

/**
 * Keeps the top rows of an input that changes. The stored and the new rows are ranked together. A partition is ranked
 * from all its rows only if it has lost a top row, and a row that is not stored could take that place.
 */
export function changingTop(plan: PlanBuilder, input: Stage, ranking: Ranking): Flow {
  const { id, partition, order, limit, columns, aging } = ranking
  const flow = input.emit(columns)
  const rows = plan.table(`SELECT ${list(columns)}, __old FROM ${flow.rows}`)
  const place = [...partition, id]
  // The carried rows come from records that were ranked but not retained. They compete, and are never taken back.
  const carried = input.joinsStream ? new State(plan, 'carried_top', place, columns) : undefined
  const state = new State(plan, 'top', place, columns, aging, partition)
  const withCarried = (own: string, others: string): string =>
    `(FROM ${own} UNION ALL FROM ${notMatching(others, own, place)})`
  const own = state.read(rows, partition)
  const before = carried ? plan.table(`FROM ${withCarried(own, carried.read(rows, partition))}`) : own

  const select = (from: string, isMark = false): string =>
    `SELECT ${list(columns)}, ${isMark} AS __is_mark FROM ${from}`
  const ranked = (from: string): string =>
    `FROM (SELECT *, row_number() OVER (${partitionBy(partition)} ORDER BY ${[...order, '__is_mark'].join(', ')}) AS ${id}
      FROM ${from}) WHERE ${id} <= ${limit}`
  // All rows that are not stored rank behind the last stored one. A copy of that row marks where they begin.
  const candidates = [
    `(${select(before)} EXCEPT ALL ${select(`${rows} WHERE __old`)})`,
    select(`${rows} WHERE NOT __old`),
    select(`${before} WHERE ${id} = ${limit}`, true)
  ]
  const top = plan.table(ranked(`(${candidates.join(' UNION ALL ')})`))
  const stale = `(FROM ${top} WHERE __is_mark)`
  const all = [flow.snapshot(spanOver(input, stale, partition)), ...(carried ? [carried.inMemory] : [])]
  const ifStale = `(FROM (${all.map((from) => select(from)).join(' UNION ALL ')}) WHERE ${plan.hasRows(stale)})`
  const after = `FROM ${notMatching(top, stale, partition)} UNION ALL BY NAME ${ranked(matching(ifStale, stale, partition))}`
  const result = state.replace(before, after)
  return carried ? { ...result, snapshot: (span) => withCarried(state.rows(span), carried.inMemory) } : result
}
