import { idsIn } from '../../../syntax/analysis/ids.ts'
import type { Partials } from '../../../syntax/analysis/relation.ts'
import type { PlanBuilder } from '../builder.ts'
import { groupBy, notMatching } from '../fragments.ts'
import { derived, type Stage, union, without } from '../stage.ts'
import { State } from '../state.ts'
import { keyOf } from './merged-aggregate.ts'
import { agingOf } from './windows.ts'

/**
 * Stands in for the retained rows of a stream below an aggregate. It keeps one row of partial results for each
 * combination of the other columns that later stages read.
 *
 * To those stages, it only ever grows: a step adds the partial results of its records as new rows. They are merged with
 * the stored rows between two steps, which makes no difference to the aggregate.
 */
export function streamPartials(plan: PlanBuilder, input: Stage, { parts: all, weight }: Partials): Stage {
  const rowId = plan.types.add('UUID')
  plan.weights.set(weight, [rowId, ...all.map(({ id }) => id)])
  return {
    ...derived,
    isUpdating: true,
    isTable: false,
    joinsStream: true,
    keys: [[rowId]],
    windows: input.windows,
    emit: (needed, later = []) => {
      const parts = all.filter(({ id }) => needed.includes(id))
      const ids = parts.map(({ id }) => id)
      const groups = without(needed, [rowId, ...ids])
      const key = keyOf(plan, groups)
      const { rows } = input.emit(union(groups, idsIn(...parts.map(({ partial }) => partial))))
      const state = new State(plan, 'partials', key.ids, [rowId, ...ids], agingOf(input, groups))
      const grouped = (items: readonly string[], from: string): string =>
        plan.table(`SELECT ${[...key.items, ...items].join(', ')} FROM ${from}${groupBy(groups)} HAVING count(*) > 0`)
      const fresh = grouped([`uuid() AS ${rowId}`, ...parts.map(({ id, partial }) => `${partial} AS ${id}`)], rows)
      plan.check(fresh, groups, later)
      const apart = `(FROM ${state.read(fresh, groups)} UNION ALL BY NAME FROM ${fresh})`
      state.write(grouped([`min(${rowId}) AS ${rowId}`, ...parts.map(({ id, merge }) => `${merge} AS ${id}`)], apart))
      return {
        rows: `(SELECT *, false AS __old FROM ${fresh})`,
        snapshot: (span) => `(FROM ${notMatching(state.rows(span), fresh, groups)} UNION ALL BY NAME FROM ${apart})`
      }
    }
  }
}
