/**
 * An expression can fail for a row that no single record is to blame for, such as the row of an aggregate. A plan therefore
 * has a second version of its step, which sets such rows aside. The task runs it only if the usual version fails.
 */
import { idsIn, isId, readsOnly } from '../../syntax/analysis/ids.ts'
import type { Relation } from '../../syntax/analysis/relation.ts'
import type { PlanBuilder } from './builder.ts'
import type { Failures, Plan, StateTable } from './plan.ts'
import { type Stage, union, within, without } from './stage.ts'
import { operandsOf } from './stages/merged-aggregate.ts'

/** The rows that are missing from a view, by a hash. `error` quotes no value. */
export const failedRowsTable: StateTable = {
  name: 'failed_rows',
  changedKeys: 'failed_rows_changed',
  key: ['id'],
  isOptional: true,
  columns: Object.entries({ id: 'VARCHAR', n: 'BIGINT', error: 'VARCHAR', since: 'TIMESTAMP' }).map(([name, type]) => ({
    name,
    type
  }))
}

/** Marks SQL that belongs only to the second version. A statement cannot contain NUL, so the marks are unambiguous. */
const optional = (sql: string): string => `\0${isolatingSql(sql)}\0`

const usualSql = (sql: string): string => sql.replaceAll(/\0[^\0]*\0/g, '')

const isolatingSql = (sql: string): string => sql.replaceAll('\0', '')

/** TRY refuses to contain `error()`, so that call is replaced with a cast that fails. */
const ERROR_MACRO = "CREATE OR REPLACE TEMP MACRO __error(text) AS CASE WHEN ('!' || text)::BOOLEAN THEN NULL END"

const fails = (sql: string): string =>
  `TRY(hash(${sql.replaceAll(/'(?:[^']|'')*'|(?<![\w"])("?error"?)\(|"(?:[^"]|"")*"/gi, (token, call) => (call ? '__error(' : token))})) IS NULL`

/** Whether the rows of a stage are results of the query's state, so that rejecting a record would not remove one. */
const hasOwnRows = (stage: Stage, relation: Relation): boolean =>
  stage.isUpdating || stage.windows.some(({ isClosed }) => isClosed) || hasAggregate(relation)

function hasAggregate(relation: Relation): boolean {
  if (relation.kind === 'scan' || relation.kind === 'aggregate') return relation.kind === 'aggregate'
  if (relation.kind === 'join') return hasAggregate(relation.left) || hasAggregate(relation.right)
  return relation.kind === 'union'
    ? relation.branches.some(({ input }) => hasAggregate(input))
    : hasAggregate(relation.input)
}

/** Returns the expressions that an operator evaluates for its input rows, besides those that it passes on as `later`. */
function expressionsOf(reader: Relation | undefined): string[] {
  if (reader?.kind === 'aggregate') return operandsOf(reader.calls)
  if (reader?.kind === 'over') return reader.orders.map(({ value }) => value)
  if (reader?.kind === 'union') return reader.branches.flatMap(({ values }) => values)
  if (reader?.kind !== 'join') return []
  return reader.conditions.flatMap(({ sql, comparison }) => (comparison ? [comparison.left, comparison.right] : [sql]))
}

/** If the SELECT of the results differs between the versions, each of them defines it as a view. */
function withOneSelect(marked: Plan): Plan {
  const { step, output } = marked
  if (usualSql(output.select) === output.select) return marked
  return {
    ...marked,
    step: [...step, `CREATE OR REPLACE TEMP VIEW step_results AS ${output.select}`],
    output: { ...output, select: 'FROM step_results' }
  }
}

/** Separates the two versions of a plan whose SQL is still marked. `stage` and `relation` are its result. */
export function withFailures(
  marked: Plan,
  builder: PlanBuilder,
  { stage, relation, readable }: { stage: Stage; relation: Relation } & Pick<Failures, 'readable'>
): Plan {
  const { query, failureSites: sites } = builder
  const { step, output, state } = withOneSelect(marked)
  const isView = query.kind === 'view'
  if (!isView && !hasOwnRows(stage, relation) && sites.length === 0) return marked
  return {
    ...marked,
    state: isView ? [...state, failedRowsTable] : state,
    step: step.map(usualSql).filter((sql) => sql !== ''),
    output,
    failures: {
      step: step.map(isolatingSql),
      sites,
      definition: query.select,
      blamesRecords: !isView && !hasOwnRows(stage, relation),
      readable
    }
  }
}

/** Sets aside the rows of `stage` for which an expression of `reader` or of a later operator fails. */
export function isolating(plan: PlanBuilder, stage: Stage, relation: Relation, reader: Relation | undefined): Stage {
  if (!hasOwnRows(stage, relation)) return stage
  return {
    ...stage,
    emit: (needed, later = []) => {
      const flow = stage.emit(needed, later)
      const expressions = [...new Set([...later, ...expressionsOf(reader)])].filter(
        (sql) => !isId(sql) && idsIn(sql).length > 0 && readsOnly(sql, needed)
      )
      if (expressions.length === 0) return flow
      const bounds = stage.windows.map(({ id }) => id)
      const key =
        relation.kind === 'aggregate' ? relation.groups : within(needed, [...bounds, ...(stage.keys[0] ?? [])])
      const ids = union(key, needed)
      const table = `failures_${plan.failureSites.length}`
      const failure = `CASE ${expressions.map((sql, index) => `WHEN ${fails(sql)} THEN ${index}`).join(' ')} END`
      const [weight = '1', merging = []] = [...plan.weights].find(([id]) => ids.includes(id)) ?? []
      plan.failureSites.push({
        identity: without(ids, merging),
        weight,
        table,
        key,
        expressions,
        columns: ids.map((id) => ({ name: id, type: plan.types.of(id) }))
      })
      // TRY is only used in conditions. In a select list, DuckDB 2.0 moves a repeated part of an expression out of it.
      const byExpression = expressions.map(
        (_, index) => `SELECT *, ${index} AS __failure FROM failing WHERE ${failure} = ${index}`
      )
      plan.step.push(
        optional(`${ERROR_MACRO}; CREATE OR REPLACE TEMP TABLE ${table} AS WITH failing AS MATERIALIZED (
          SELECT ${ids.join(', ')}, ${stage.isUpdating ? '' : 'false AS '}__old FROM ${flow.rows} WHERE ${failure} IS NOT NULL
        ) ${byExpression.join(' UNION ALL ')}`)
      )
      // OFFSET keeps the optimizer from moving a later condition before this one.
      const kept = (rows: string): string => optional('(FROM ') + rows + optional(` WHERE ${failure} IS NULL OFFSET 0)`)
      return { ...flow, rows: kept(flow.rows), snapshot: (...span) => kept(flow.snapshot(...span)) }
    }
  }
}
