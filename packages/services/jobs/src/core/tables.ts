import type { JobStatus, TableStatus } from '@gregor/admin/jobs'
import type { TableReport } from '../task.ts'

/** A status lists this many tables, or all stopped tables if there are more of them. */
const TABLES_SHOWN = 1000

const order: readonly TableReport['state'][] = ['stopped', 'snapshot', 'gone', 'streaming']
const byUrgency = (a: TableReport, b: TableReport): number => order.indexOf(a.state) - order.indexOf(b.state)

/**
 * Combines the tables of a job's tasks, with the stopped tables first. A table that several tasks share is stopped if
 * one of them has stopped it.
 */
export function combineTables(
  ofTasks: readonly (readonly TableReport[])[],
  job: JobStatus['state']
): Pick<JobStatus, 'tables' | 'tableCount'> {
  const byName = new Map<string, TableReport & { readonly task?: number }>()
  for (const [task, tables] of ofTasks.entries()) {
    for (const table of tables) {
      const known = byName.get(table.name)
      if (known !== undefined && byUrgency(known, table) <= 0) continue
      byName.set(table.name, table.state === 'stopped' ? { ...table, task } : table)
    }
  }
  if (byName.size === 0) return {}
  const idle = job === 'paused' || job === 'stopped' ? 'paused' : 'waiting'
  const tables = [...byName.values()]
    .sort((a, b) => byUrgency(a, b) || (a.name < b.name ? -1 : 1))
    .filter(({ state }, index) => state === 'stopped' || index < TABLES_SHOWN)
    .map((table): TableStatus =>
      table.state === 'stopped' || table.state === 'gone' || job === 'running' ? table : { ...table, state: idle }
    )
  return { tables, tableCount: byName.size }
}
