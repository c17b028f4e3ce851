import type { Id } from '../../../syntax/analysis/relation.ts'
import type { Aging } from '../aging.ts'
import type { PlanBuilder } from '../builder.ts'
import { type Stage, union, without } from '../stage.ts'
import { State } from '../state.ts'

/**
 * Stores the rows of `input`, so that later stages can read them again. Appended rows get a row id as their key. An
 * updating input must have a key. It is worth storing only to give its rows another `aging`.
 */
export function retained(plan: PlanBuilder, input: Stage, purpose: string, aging?: Aging): Stage {
  const times = aging?.times ?? []
  if (input.isUpdating) {
    const key = input.keys.find((columns) => columns.length > 0)!
    return {
      ...input,
      emit: (needed, later) => {
        const columns = union(needed, key, times)
        const rows = plan.table(`FROM ${input.emit(columns, later).rows}`)
        const state = new State(plan, purpose, key, columns, aging)
        return state.replace(state.read(rows, union(key, times)), `FROM ${rows} WHERE NOT __old`)
      }
    }
  }
  const rowId = plan.types.add('UUID')
  plan.rowIds.push(rowId)
  return {
    ...input,
    isUpdating: true,
    keys: [...input.keys, [rowId]],
    emit: (needed, later = []) => {
      const columns = union(without(needed, [rowId]), times)
      const { rows } = input.emit(columns, later)
      const state = new State(plan, purpose, [rowId], columns, aging)
      const arrivals = addRows(plan, state, rows, later)
      return { rows: `(SELECT *, false AS __old FROM ${arrivals})`, snapshot: (span) => state.rows(span) }
    }
  }
}

/** Declares a state table for rows that have no key of their own, and adds `rows` to it. */
export function storeRows(
  plan: PlanBuilder,
  purpose: string,
  rows: string,
  columns: readonly Id[],
  later: readonly string[]
): State {
  const state = new State(plan, purpose, [plan.types.add('UUID')], columns)
  addRows(plan, state, rows, later)
  return state
}

function addRows(plan: PlanBuilder, state: State, rows: string, later: readonly string[]): string {
  const [rowId, ...columns] = state.columns
  const arrivals = plan.table(`SELECT ${[`uuid() AS ${rowId}`, ...columns].join(', ')} FROM ${rows}`)
  state.arrivesIn(arrivals)
  plan.check(arrivals, columns, later)
  state.insert(arrivals)
  return arrivals
}
