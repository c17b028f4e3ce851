import type { Database } from '../../engine/database.ts'
import { asTyped } from '../../engine/quote.ts'
import { trimmedFor } from '../../query/fit-tables.ts'
import { SqlError } from '../../sql-error.ts'
import { Analyzer } from '../../syntax/analysis/analyzer.ts'
import { functionKinds } from '../../syntax/analysis/functions.ts'
import { analyzeQuery } from '../../syntax/analysis/query.ts'
import { unsupported } from '../../syntax/analysis/relation.ts'
import { checkSelect } from '../../syntax/check-select.ts'
import { withNumberCasts } from '../../syntax/number-casts.ts'
import { parseSelect } from '../../syntax/parse.ts'
import { inRecordOrder } from '../../syntax/record-order.ts'
import { wantedFieldsOf } from '../../syntax/wanted-fields.ts'
import type { TableDefinition } from '../../tables/table.ts'
import { planRefresh } from '../refresh/plan.ts'
import { isAging } from './aging.ts'
import { PlanBuilder } from './builder.ts'
import { compile } from './compile.ts'
import { withFailures } from './failures.ts'
import { streamOutput, viewOutput } from './output.ts'
import type { Plan, QueryText } from './plan.ts'
import { requireStorable } from './storable.ts'

/**
 * Derives the SQL that keeps a query's result up to date, or throws an `SqlError` that explains why this is not
 * possible. It creates no tables.
 */
export const planQuery = (
  db: Database,
  query: QueryText,
  tables: ReadonlyMap<string, TableDefinition>
): Promise<Plan> =>
  planOf(db, query, tables).catch((error: unknown) => Promise.reject(withEmptyTopicAdvice(error, tables)))

/** A topic without records has no fields to infer, so every column that the query names is unknown. */
function withEmptyTopicAdvice(error: unknown, tables: ReadonlyMap<string, TableDefinition>): unknown {
  const empty = [...tables.values()].find(
    ({ inferred }) => inferred && inferred.profile.kind === undefined && !inferred.profile.counts.record
  )
  if (empty === undefined || !(error instanceof SqlError) || !/does not exist|not have a column/.test(error.message))
    return error
  const advice = `The topic ${empty.topic} has no values yet that show its columns. Declare them with CREATE TABLE ${asTyped(empty.topic)} (name type, …).`
  return new SqlError(error.kind, `${error.message} ${advice}`, error.position)
}

async function planOf(db: Database, query: QueryText, tables: ReadonlyMap<string, TableDefinition>): Promise<Plan> {
  if (query.refreshMs !== undefined) return planRefresh(db, query, tables)
  const tree = await parseSelect(db, query.select)
  checkSelect(tree)
  const analyzer = new Analyzer(db, tables, await functionKinds(db))
  const typed = await withNumberCasts(db, tree, tables)
  const { relation, columns } = await analyzeQuery(analyzer, await inRecordOrder(db, typed))
  const plan = new PlanBuilder(query, analyzer.types)
  const stage = compile(plan, relation)
  const output =
    query.kind === 'stream'
      ? streamOutput(plan, stage, columns)
      : viewOutput(plan, stage, columns, (id) => analyzer.readable(id))
  requireStorable(output.columns.filter(({ name }) => output.key.includes(name)))
  for (const { columns } of plan.state)
    requireStorable(columns, (id) => analyzer.labels.get(id) ?? "the aggregate's argument")
  if (analyzer.volatile && plan.state.length > 0)
    throw unsupported(
      `A query that keeps state cannot use ${analyzer.volatile.name}, because its value can change even if the rows do not. To get the time of a record, use _timestamp.`,
      analyzer.volatile.position
    )
  const canForget = plan.state.some(isAging) && !plan.needsAllRows
  if (query.retentionMs !== undefined && !plan.usesRetention && !canForget)
    throw new SqlError(
      'invalid',
      'The option retention only applies to a join of two streams without a time bound, and to a view whose rows each depend on one window. Remove it.'
    )
  const shape =
    [...plan.shapes].join(', ') || (stage.isUpdating ? 'filter and projection of a table' : 'filter and projection')
  const inputs = plan.inputs.all.map((input) => input.describe())
  const marked = {
    shape,
    tables,
    wanted: wantedFieldsOf(tree),
    inputs,
    state: plan.state.map((table) => ({
      ...table,
      columns: table.columns.map((column) => ({ ...column, label: analyzer.labels.get(column.name) }))
    })),
    step: plan.step,
    upkeep: plan.upkeep,
    output: { ...output, columns: trimmedFor(tables, output.columns) },
    canForget
  }
  return withFailures(marked, plan, { stage, relation, readable: (sql) => analyzer.readable(sql) })
}
