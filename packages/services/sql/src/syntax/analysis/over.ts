import type { Expression, Order } from '../tree.ts'
import { expressionsIn } from '../walk.ts'
import type { Analyzer } from './analyzer.ts'
import { replacing, type Rewritten } from './grouping.ts'
import type { Id, Over, Relation } from './relation.ts'
import { fingerprint, printScalar } from './resolve.ts'

interface OverClause {
  readonly partitions: readonly Expression[]
  readonly orders: readonly Order[]
}

/** Computes the window functions that appear in the `uses` expressions. */
export async function withWindowFunctions(
  analyzer: Analyzer,
  input: Relation,
  uses: readonly Expression[]
): Promise<Rewritten> {
  const ids = new Map<string, Id>()
  let relation = input
  for (const call of expressionsIn(uses)) {
    if (call.class !== 'WINDOW' || ids.has(fingerprint(call))) continue
    const position = call.query_location
    const sql = await analyzer.print(call)
    const id = analyzer.addColumn(await analyzer.typeOf(sql, position), `${call.function_name}() OVER (…) AS place`)
    // With an ORDER BY among its arguments, row_number() numbers the rows of a frame instead.
    const name = call.arg_orders.length > 0 ? `${call.function_name} with ORDER BY` : call.function_name.toLowerCase()
    relation = { kind: 'over', ...(await clauseOf(analyzer, relation, call)), id, sql, name, position }
    ids.set(fingerprint(call), id)
  }
  return { relation, rewrite: replacing(ids) }
}

/** DISTINCT ON keeps the first row of each partition. */
export async function firstRows(analyzer: Analyzer, input: Relation, over: OverClause): Promise<Relation> {
  const clause = await clauseOf(analyzer, input, over)
  const orders = clause.orders.length > 0 ? ` ORDER BY ${clause.orders.map(({ sql }) => sql).join(', ')}` : ''
  const sql = `row_number() OVER (PARTITION BY ${clause.partition.join(', ')}${orders})`
  const id = analyzer.addColumn(await analyzer.typeOf(sql), 'row_number()')
  const numbered: Over = { kind: 'over', ...clause, id, sql, name: 'row_number', limit: 1, position: undefined }
  return { kind: 'filter', input: numbered, condition: { sql: `${id} = 1` } }
}

async function clauseOf(
  analyzer: Analyzer,
  source: Relation,
  over: OverClause
): Promise<Pick<Over, 'input' | 'partition' | 'orders'>> {
  let input = source
  const partition = new Set<Id>()
  for (const expression of over.partitions) {
    const [extended, id] = await analyzer.withColumn(input, await printScalar(analyzer, expression, 'PARTITION BY'))
    input = extended
    partition.add(id)
  }
  const orders = []
  for (const { expression, type, null_order: nulls } of over.orders) {
    const isDescending = type === 'DESCENDING'
    const value = await printScalar(analyzer, expression, 'ORDER BY')
    orders.push({
      value,
      sql: `${value} ${isDescending ? 'DESC' : 'ASC'} ${nulls === 'NULLS FIRST' ? nulls : 'NULLS LAST'}`,
      isDescending
    })
  }
  return { input, partition: [...partition], orders }
}
