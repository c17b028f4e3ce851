import { quoteName } from '../../../engine/quote.ts'
import { idsIn, readsOnly, substitute } from '../../../syntax/analysis/ids.ts'
import type { Id, Scan } from '../../../syntax/analysis/relation.ts'
import { escapedKeyColumn } from '../../../tables/table.ts'
import type { PlanBuilder } from '../builder.ts'
import { list } from '../fragments.ts'
import type { Input } from '../inputs.ts'
import { appended, type Stage, union } from '../stage.ts'

export const idOf = (scan: Scan, wanted: string): Id => scan.columns.findLast(({ name }) => name === wanted)?.id ?? ''

/** Returns the name of a column in the step table, and makes the task decode that column. */
function use(scan: Scan, input: Input, wanted: Id): string {
  const name = scan.columns.find(({ id }) => id === wanted)?.name ?? ''
  input.used.add(name)
  return quoteName(name)
}

export const select = (scan: Scan, input: Input, ids: readonly Id[]): string =>
  list(ids.map((id) => `${use(scan, input, id)} AS ${id}`))

/**
 * Every record becomes a row. If the role is `table`, tombstones also become rows, and a late record is reported but kept, because it is a version that still applies to later rows.
 */
export function recordsOf(plan: PlanBuilder, topic: Scan, role: Input['role']): Stage {
  const isKeyEscaped = plan.types.addOptional(escapedKeyColumn.type)
  const scan = { ...topic, columns: [...topic.columns, { name: escapedKeyColumn.name, id: isKeyEscaped }] }
  const input = plan.inputs.of(scan.table, role)
  input.readsVersions ||= role === 'table'
  const [timestamp, key, partition, offset] = [
    idOf(scan, '_timestamp'),
    idOf(scan, '_key'),
    idOf(scan, '_partition'),
    idOf(scan, '_offset')
  ]
  return {
    isUpdating: false,
    isTable: role === 'table',
    keys: [],
    windows: [],
    origin: { timestamp, key, isKeyEscaped, partition, offset, isInOrder: true },
    trackTime: (time, rule) => {
      if (idsIn(time).length === 0) return undefined
      const named = (sql: string): string => substitute(sql, (id) => use(scan, input, id))
      const own = scan.columns.map(({ id }) => id)
      const where = (rule?.where ?? []).filter((sql) => readsOnly(sql, own)).map(named)
      if (role === 'table') {
        if (rule?.isLate) input.addLateRule(`TRY(${named(time)})`, { isPartlyLate: rule.isLate, where })
        return undefined
      }
      input.setEventTime(named(time))
      input.addLateRule(named(time), { ...rule, where })
      return 0
    },
    emit: (needed) => appended(`(SELECT ${select(scan, input, union(needed))} FROM ${input.stepTable})`)
  }
}
