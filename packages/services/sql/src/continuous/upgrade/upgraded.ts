/**
 * Release 0.3.0 stored configs of the versions 1 and 2, which differ only in the feature level that they need. They are
 * upgraded whenever they are read, and stay as they are in the jobs topic, so that 0.3.0 can still run the query.
 */
import type { ChildContext } from '@gregor/runtime/child'
import type { Database } from '../../engine/database.ts'
import { SqlError } from '../../sql-error.ts'
import { askBroker, type FoundQuery } from '../calls.ts'
import { currentFormat, type QueryConfig } from '../query-config.ts'
import { planStored } from '../rebuild/change.ts'
import type { Checkpoint } from '../run/checkpoint.ts'
import { migrationOf } from './needs.ts'
import { upgradedTable } from './tables.ts'

export const isEarlier = ({ version }: { readonly version: number }): boolean => version < currentFormat.version

/** Returns a config of the current version. Its inputs have the same columns, so its state and its output still apply. */
export async function upgradedConfig(
  context: ChildContext,
  database: Database,
  stored: QueryConfig,
  checkpoints: readonly Checkpoint[]
): Promise<QueryConfig> {
  if (!isEarlier(stored)) return stored
  const positions = checkpoints.flatMap(({ partitions }) => partitions)
  const inputs = await Promise.all(
    stored.tables.map((table) => upgradedTable(context, table, { select: stored.select, positions }))
  )
  const config = { ...stored, version: currentFormat.version, tables: inputs.map(({ table }) => table) }
  // The task reports why the query cannot be planned, and a statement must still be able to replace it.
  const plan = await planStored(database, config).catch((error: unknown) => {
    if (!(error instanceof SqlError)) throw error
  })
  const migration = plan && migrationOf(config.kind, plan, inputs, checkpoints[0])
  return migration ? { ...config, migration } : config
}

/** Looks up a query for a statement that plans it, or stores its config again. */
export async function findQuery(context: ChildContext, database: Database, name: string): Promise<FoundQuery | null> {
  const found = await askBroker(context, 'sql.query', { name })
  if (found === null || !isEarlier(found.job.config)) return found
  const checkpoints = await askBroker(context, 'sql.checkpoints', { name })
  const config = await upgradedConfig(context, database, found.job.config, checkpoints)
  return { ...found, job: { ...found.job, config } }
}
