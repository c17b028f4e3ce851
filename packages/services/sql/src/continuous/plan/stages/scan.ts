import { quoteName } from '../../../engine/quote.ts'
import { idsIn, substitute } from '../../../syntax/analysis/ids.ts'
import type { Id, Scan } from '../../../syntax/analysis/relation.ts'
import { escapedKeyColumn } from '../../../tables/table.ts'
import type { PlanBuilder } from '../builder.ts'
import { list } from '../fragments.ts'
import type { Input } from '../inputs.ts'
import { appended, derived, mapFlow, type Stage, union } from '../stage.ts'
import { State } from '../state.ts'

const idOf = (scan: Scan, wanted: string): Id => scan.columns.findLast(({ name }) => name === wanted)?.id ?? ''

/** Returns the name of a column in the step table, and makes the task decode that column. */
function use(scan: Scan, input: Input, wanted: Id): string {
  const name = scan.columns.find(({ id }) => id === wanted)?.name ?? ''
  input.used.add(name)
  return quoteName(name)
}

const select = (scan: Scan, input: Input, ids: readonly Id[]): string =>
  list(ids.map((id) => `${use(scan, input, id)} AS ${id}`))

/**
 * Every record becomes a row. If the role is `table`, tombstones also become rows, and no record is treated as late.
 */
export function recordsOf(plan: PlanBuilder, topic: Scan, role: Input['role']): Stage {
  const isKeyEscaped = plan.types.addOptional(escapedKeyColumn.type)
  const scan = { ...topic, columns: [...topic.columns, { name: escapedKeyColumn.name, id: isKeyEscaped }] }
  const input = plan.inputs.of(scan.table, role)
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
    trackTime: (time, isLate) => {
      if (role === 'table' || idsIn(time).length === 0) return undefined
      const sql = substitute(time, (id) => use(scan, input, id))
      input.setEventTime(sql, isLate?.(sql))
      return 0
    },
    emit: (needed) => appended(`(SELECT ${select(scan, input, union(needed))} FROM ${input.stepTable})`)
  }
}

/**
 * The last value of each key. If a key is in several partitions, the last records of those partitions are compared, and
 * the newest wins. A tombstone is kept for a day, because an older value may still be read from another partition.
 */
export function lastValuesOf(plan: PlanBuilder, scan: Scan): Stage {
  const input = plan.inputs.of(scan.table, 'table')
  const [timestamp, key, partition] = [idOf(scan, '_timestamp'), idOf(scan, '_key'), idOf(scan, '_partition')]
  return {
    ...derived,
    isUpdating: true,
    isTable: true,
    keys: [[key]],
    emit: (needed) => {
      const stored = union(needed, [timestamp, key, partition])
      const deletedAt = plan.types.add('TIMESTAMP')
      const state = new State(plan, 'table', [key], [...stored, deletedAt])
      const records = `(SELECT ${select(scan, input, stored)}, CASE WHEN _value IS NULL THEN now()::TIMESTAMP END AS ${deletedAt},
        _offset AS __offset FROM ${input.stepTable} WHERE _key IS NOT NULL)`
      const before = state.read(records, [key])
      const flow = state.replace(
        before,
        `FROM (FROM (FROM ${records} UNION ALL BY NAME SELECT *, -1 AS __offset FROM ${before})
          QUALIFY row_number() OVER (PARTITION BY ${key}, ${partition} ORDER BY __offset DESC) = 1)
        QUALIFY row_number() OVER (PARTITION BY ${key} ORDER BY ${timestamp} DESC, ${partition} DESC) = 1`
      )
      state.delete(`${deletedAt} < now()::TIMESTAMP - INTERVAL 1 DAY`)
      return mapFlow(flow, (from) => `FROM ${from} WHERE ${deletedAt} IS NULL`)
    }
  }
}
