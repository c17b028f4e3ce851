import type { ChildContext } from '@gregor/runtime/child'
import type { Database } from '../../engine/database.ts'
import { fitTables, type Tables } from '../../query/fit-tables.ts'
import { SqlError } from '../../sql-error.ts'
import type { TableDefinition } from '../../tables/table.ts'
import { planQuery } from '../plan/plan-query.ts'
import type { Plan, QueryText } from '../plan/plan.ts'
import { type QueryConfig, tablesByTopic, queryTextOf } from '../query-config.ts'
import { planStored } from '../rebuild/change.ts'
import type { Checkpoint } from '../run/checkpoint.ts'
import { earlierSchemasOf, registeredSchema } from '../statements/value-schema.ts'
import { changeOfResults } from './earlier-results.ts'
import { conversionsOf } from './state-conversion.ts'

const DECLARE_COLUMNS =
  "To choose the types, declare the topic's columns with CREATE TABLE, and run the query's statement again, with CREATE OR REPLACE if it is stored."

export const cannotWiden = (reason: string): SqlError =>
  new SqlError(
    'invalid',
    `The query cannot continue with such columns: ${reason.replace(/\.$/, '')}. ${DECLARE_COLUMNS}`
  )

export async function planWider(database: Database, query: QueryText, tables: Tables): Promise<Plan> {
  const plan = await planQuery(database, query, tables).catch((error: unknown) => {
    throw error instanceof SqlError ? cannotWiden(error.message) : error
  })
  if (plan.wanted.isAll && [...tables.values()].some(({ inferred }) => inferred?.lacksFields))
    throw cannotWiden('* would leave out fields')
  return plan
}

/** Plans a stored query with new definitions for some of its inputs. */
export async function planWith(
  database: Database,
  old: QueryConfig,
  changed: readonly TableDefinition[]
): Promise<{ config: QueryConfig; plan: Plan }> {
  if (changed.length === 0) return { config: old, plan: await planStored(database, old) }
  const described = new Map([...old.tables, ...changed].map((table) => [table.topic, table]))
  const tables = [...(await fitTables(database, old.select, described)).values()]
  const plan = await planWider(database, queryTextOf(old), tablesByTopic({ ...old, tables }))
  return { config: { ...old, tables, hasState: plan.state.length > 0 }, plan }
}

/**
 * Returns whether the query can keep its state and its results with the plan for other columns. If not, it must be
 * computed again. Throws for a stream whose earlier results would be different.
 */
export async function canWiden(
  database: Database,
  { config, checkpoints }: { readonly config: QueryConfig; readonly checkpoints: readonly Checkpoint[] },
  plan: Plan
): Promise<boolean> {
  const oldPlan = await planStored(database, config)
  const change = await changeOfResults(database, config.select, [oldPlan, plan])
  const hasRead = checkpoints.some(({ partitions }) => partitions.some(({ records }) => records !== 0))
  if (change !== undefined && config.kind === 'stream' && hasRead)
    throw cannotWiden(`for the records that it has already read, ${change}`)
  return change === undefined && conversionsOf(oldPlan, plan) !== undefined
}

/** Returns the query's output with the columns of the plan. If it has a schema, a new version is registered. */
export async function outputFor(
  context: ChildContext,
  name: string,
  old: QueryConfig,
  { columns, key }: Plan['output']
): Promise<QueryConfig['output']> {
  const { options, output } = old
  if (output.schemaId === undefined || JSON.stringify(columns) === JSON.stringify(output.columns))
    return { ...output, columns, key }
  const schema = await registeredSchema(context, name, options, columns, true)
  return { ...output, columns, key, ...schema, ...earlierSchemasOf(old, schema) }
}
