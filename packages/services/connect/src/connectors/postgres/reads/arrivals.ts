import type { Config } from '../../../kit/index.ts'
import { type Database, select } from '../catalog.ts'
import { mayHaveBeenUnlogged } from '../follow/fingerprint.ts'
import { takesSnapshots } from '../position.ts'
import type { TablePlan } from '../plan.ts'
import { fullName } from '../settings.ts'
import type { TableEntry } from './entries.ts'
import type { NamedTable, Schedule } from './schedule.ts'

export interface Arrivals {
  readonly config: Config
  readonly database: Database
  readonly plan: Pick<TablePlan, 'all' | 'tables' | 'additions' | 'publication'>
}

/** Makes `tables` the captured tables, and schedules reads for those that have come into the capture. */
export async function syncTables(schedule: Schedule, tables: readonly NamedTable[], arrivals: Arrivals): Promise<void> {
  const { config, database, plan } = arrivals
  const { entries, newestTable, start } = schedule
  const isFirstSnapshot = start?.snapshot !== undefined && !start.snapshot.tables
  const names = new Set([...entries.values()].map(({ name }) => name))
  // Without entries, the offset comes from a program that has dealt with the tables that are already published.
  const isTakenOver = newestTable === undefined && ![...names].some((name) => name !== '')
  for (const name of schedule.gone.names) names.add(name)
  const additions = new Set(plan.additions.map(({ oid }) => oid))
  const isCreated = ({ oid }: NamedTable) => oid > (newestTable ?? Infinity)
  const created = tables.filter((table) => !entries.has(table.oid) && isCreated(table) && !names.has(fullName(table)))
  const streamed = plan.publication?.hasAllTables ? await neverRewritten(database, created) : []
  const readOf = (table: NamedTable): Partial<TableEntry> => {
    if (isFirstSnapshot) return { isNew: additions.has(table.oid), read: { stage: 'rows', isInitial: true, rows: 0 } }
    if (config.string('snapshot.mode') === 'initial_only') return {}
    if (streamed.includes(table.oid) || (isTakenOver && !additions.has(table.oid))) return {}
    // A mode without snapshots skips the rows of a table that the config adds. Other tables' rows are changes.
    if (!takesSnapshots(config) && start && !isCreated(table)) return {}
    return { isNew: true, read: { stage: 'rows', reason: 'The table was added.', rows: 0 } }
  }
  // These tables could be written to before they were published, or before the connector replaced a lost slot.
  const late = tables.filter(
    (table) => !entries.has(table.oid) && (names.has(fullName(table)) || (isCreated(table) && additions.has(table.oid)))
  )
  const unlogged = plan.tables.filter(
    (table) => !entries.has(table.oid) && isCreated(table) && mayHaveBeenUnlogged(table.tree)
  )
  schedule.sync(tables, readOf)
  if (!isFirstSnapshot && config.string('snapshot.mode') !== 'initial_only')
    for (const { oid } of unlogged) schedule.noteGap(oid)
  const mayLack = isFirstSnapshot
    ? config.string('snapshot.mode') === 'when_needed'
    : plan.publication?.hasAllTables === false
  if (mayLack) for (const { oid } of late) schedule.noteGap(oid)
  schedule.newestTable = plan.all.reduce((newest, { oid }) => Math.max(newest, oid), schedule.newestTable ?? 0)
}

/** A publication of all tables streams every row of a new table, unless the table was unlogged at first. */
async function neverRewritten(database: Database, tables: readonly NamedTable[]): Promise<number[]> {
  if (tables.length === 0) return []
  const sql = 'SELECT oid::int8 FROM pg_class WHERE oid = ANY ($1) AND relfilenode = oid'
  const oids = tables.map(({ oid }) => oid)
  return (await select<{ oid: number }>(database, sql, oids)).map(({ oid }) => oid)
}
