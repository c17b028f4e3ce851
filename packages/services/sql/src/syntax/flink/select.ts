import { RANK_COLUMN } from '../../continuous/plan/plan.ts'
import type { Column } from '../../engine/database.ts'
import { flinkName, untranslatable } from '../../flink/dialect.ts'
import { columnRef } from '../build.ts'
import type { Expression, Query, Select, TableRef } from '../tree.ts'
import { conjunctsOf, expressionsIn, mapExpressions } from '../walk.ts'
import { isWindowFunction } from '../windows.ts'
import { groupingOf, limitLines, type Output, outputOf, qualifyConditions, starOutputs } from './clauses.ts'
import { translate } from './expression.ts'
import { newAlias, type Reading, topicRelation, unnested, windowRelation } from './from.ts'
import { joinRelation } from './join.ts'
import { type Context, isNamed, type Relation } from './relation.ts'

/** A translated query. Its columns are `outputs`, followed by the columns in `carried`. */
interface Result extends Pick<Relation, 'sql' | 'carried' | 'isTable' | 'window' | 'stream'> {
  readonly outputs: readonly Output[]
}

/**
 * Translates a whole query. `columns` may include a leading `_key` and a trailing `_rank` that Gregor has added to a
 * view.
 */
export async function resultRelation(
  context: Context,
  query: Query,
  columns: readonly Column[] = []
): Promise<Relation> {
  const probe = await queryRelation(
    { ...context, findings: { ...context.findings, sources: [], reachesMs: [] } },
    query
  )
  if (probe.fields.length >= columns.length || query.type !== 'SELECT_NODE') return queryRelation(context, query)
  const isAdded = (name: string): boolean =>
    columns.some((column) => column.name === name) && !probe.fields.some((field) => isNamed(field.name, name))
  const first = isAdded('_key') ? [columnRef('_key')] : []
  const last = isAdded(RANK_COLUMN) ? [{ ...rankOf(query), alias: RANK_COLUMN }] : []
  return queryRelation(context, { ...query, select_list: [...first, ...query.select_list, ...last] })
}

/**
 * Finds the row number expression of a top-N query. It must be the only window function, and must appear in QUALIFY or
 * in the FROM subquery.
 */
function rankOf(select: Select): Expression {
  const { qualify, from_table: from } = select
  const windowsIn = (nodes: Parameters<typeof expressionsIn>[0]) =>
    expressionsIn(nodes).filter((node) => node.class === 'WINDOW')
  const inner =
    from.type === 'SUBQUERY' && from.subquery.node.type === 'SELECT_NODE' ? from.subquery.node.select_list : []
  const [rank, other] = windowsIn(select)
  if (rank && !other && windowsIn(qualify).includes(rank)) return rank
  if (rank && !other && inner.includes(rank) && rank.alias !== '') return columnRef(rank.alias)
  throw untranslatable('this top-N query without its row number in the select list')
}

/** Translates a query into a subquery in a FROM clause. The outer query refers to it as `label`. */
async function queryRelation(
  outer: Context,
  query: Query,
  label = '',
  names: readonly string[] = []
): Promise<Relation> {
  const { sql, outputs, carried, isTable, window, stream } = await resultOf(outer, query)
  const alias = newAlias(outer)
  const columns = columnNames(outputs)
  const fields = outputs.map(({ name, value: { type, origin, windowBound } }, index) => ({
    table: label,
    name: names[index] ?? name,
    value: () => ({
      sql: `${alias}.${columns[index]}`,
      type,
      ...(origin?.shiftMs === 0 && { origin }),
      ...(windowBound && { windowBound })
    })
  }))
  const passed = Object.fromEntries(Object.keys(carried).map((name) => [name, `${alias}.\`__${name}\``]))
  return {
    sql: `${parenthesized(sql)} AS ${alias}`,
    fields,
    carried: passed,
    isTable,
    alias,
    stream,
    ...(window && { window })
  }
}

/** Indents each line, except inside strings and names. */
const parenthesized = (sql: string): string =>
  `(\n  ${sql.replaceAll(/'[^']*'|`[^`]*`|\n/g, (token) => (token === '\n' ? '\n  ' : token))}\n)`

const columnNames = (outputs: readonly Output[]): string[] =>
  outputs.map(({ name }, index) =>
    flinkName(outputs.findIndex((other) => other.name === name) < index ? `${name}_${index}` : name)
  )

async function resultOf(outer: Context, query: Query): Promise<Result> {
  const context = { ...outer, commonTables: [...outer.commonTables, ...query.cte_map.map] }
  if (query.type === 'SELECT_NODE') return selectResult(context, query)
  if (query.type !== 'SET_OPERATION_NODE') throw untranslatable('WITH RECURSIVE')
  if (query.setop_type !== 'UNION' || !query.setop_all || query.modifiers.length > 0)
    throw untranslatable('a set operation other than a plain UNION ALL')
  const parts: Relation[] = []
  for (const child of query.children) parts.push(await queryRelation(context, child))
  const shared = (['key', 'timestamp', 'is_new'] as const).filter((name) => parts.some(({ carried }) => carried[name]))
  const outputs = parts[0]!.fields.map(({ name, value }) => ({ name, value: { sql: '', type: value().type } }))
  const selects = parts.map(({ sql, fields, carried }) => {
    const hidden = shared.map((name) => {
      if (carried[name] === undefined) throw untranslatable('a UNION ALL of different kinds of query')
      return carried[name]
    })
    return `SELECT ${[...fields.map(({ value }) => value().sql), ...hidden].join(', ')}\nFROM ${sql}`
  })
  const carried = Object.fromEntries(shared.map((name) => [name, '']))
  return { sql: selects.join('\nUNION ALL\n'), outputs, carried, isTable: parts.every(({ isTable }) => isTable) }
}

async function relationOf(context: Context, ref: TableRef, filters: readonly Expression[]): Promise<Relation> {
  if (ref.sample !== null) throw untranslatable('a sample', ref.query_location)
  if (ref.type === 'SUBQUERY') return queryRelation(context, ref.subquery.node, ref.alias, ref.column_name_alias)
  if (ref.type === 'TABLE_FUNCTION' && ref.column_name_alias.length === 0)
    return argumentRelation(context, ref.function, ref.alias)
  if (ref.type === 'BASE_TABLE' && ref.column_name_alias.length === 0)
    return namedRelation(context, ref.qualified_name.path.join('.'), ref.alias, 'default')
  if (ref.type !== 'JOIN') throw untranslatable('this FROM clause', ref.query_location)
  const left = await relationOf(context, ref.left, filters)
  const { right } = ref
  if (right.type !== 'TABLE_FUNCTION' || !isNamed(right.function.function_name, 'unnest'))
    return joinRelation(context, ref, [left, await relationOf(context, right, filters)], filters)
  if (ref.condition !== null || right.with_ordinality === 'WITH_ORDINALITY')
    throw untranslatable('this use of unnest', right.query_location)
  const list = await translate({ context, from: left, items: [] }, right.function.arguments[0]!.expression)
  return unnested(context, left, list, { table: right.alias, name: right.column_name_alias[0] ?? 'unnest' })
}

async function namedRelation(context: Context, name: string, alias: string, reading: Reading): Promise<Relation> {
  const index = context.commonTables.findLastIndex(({ key }) => isNamed(key, name))
  if (index < 0) return topicRelation(context, name, alias || name, reading)
  const { query_node: query, aliases } = context.commonTables[index]!.value
  return queryRelation(
    { ...context, commonTables: context.commonTables.slice(0, index) },
    query,
    alias || name,
    aliases
  )
}

/** Translates a table function, or its first argument. */
async function argumentRelation(
  context: Context,
  node: Expression,
  alias: string,
  reading: Reading = 'default'
): Promise<Relation> {
  if (node.class === 'COLUMN_REF') return namedRelation(context, node.column_names.join('.'), alias, reading)
  if (node.class === 'CONSTANT') return namedRelation(context, node.literal.text, alias, reading)
  if (node.class === 'SUBQUERY') return queryRelation(context, node.subquery.node, alias)
  const call = node.class === 'FUNCTION' ? node : undefined
  const name = call?.function_name.toLowerCase()
  const first = call?.arguments[0]?.expression
  if (first && (name === 'latest' || name === 'history')) return argumentRelation(context, first, alias, name)
  if (!call || !first || !isWindowFunction(name!))
    throw untranslatable(`the table function ${name ?? 'argument'}`, node.query_location)
  const input = await argumentRelation(context, first, alias)
  if (input.alias === undefined) throw untranslatable('a window over a window', node.query_location)
  return windowRelation(context, call, input, input.fields[0]!.table)
}

async function selectResult(context: Context, select: Select): Promise<Result> {
  if (select.sample !== null || select.group_sets.length > 1) throw untranslatable('a sample or grouping sets')
  let from = await relationOf(context, select.from_table, conjunctsOf(select.where_clause))
  let items = select.select_list
  const [call, another] = expressionsIn(items).filter(
    (node) => node.class === 'FUNCTION' && isNamed(node.function_name, 'unnest')
  )
  if (call?.class === 'FUNCTION' && another === undefined && call.arguments.length === 1) {
    const list = await translate({ context, from, items }, call.arguments[0]!.expression)
    from = unnested(context, from, list, { table: '', name: '__element', isHidden: true })
    items = mapExpressions(items, (node) =>
      node === call ? { ...columnRef('__element'), alias: call.alias } : undefined
    )
  }
  const scope = { context, from, items }
  const outputs: Output[] = []
  for (const item of items)
    outputs.push(...(item.class === 'STAR' ? await starOutputs(scope, item) : [await outputOf(scope, item)]))
  const { groupBy, carried } = await groupingOf(scope, select, outputs)
  const clause = async (keyword: string, node: Expression | null): Promise<string[]> =>
    node === null ? [] : [`${keyword} ${(await translate(scope, node)).sql}`]
  const names = columnNames(outputs)
  const columns = new Map(outputs.map(({ value }, index) => [names[index]!, value.sql]))
  for (const [name, sql] of Object.entries(carried) as [string, string][]) columns.set(`\`__${name}\``, sql)
  const selected = [...columns.keys()]
  const qualify = await qualifyConditions(scope, select.qualify, columns)
  const limit = await limitLines(scope, select)
  if (qualify.length > 0 && limit.length > 0) throw untranslatable('QUALIFY together with LIMIT')
  const inner = [
    `SELECT\n  ${[...columns].map(([name, sql]) => `${sql} AS ${name}`).join(',\n  ')}`,
    `FROM ${from.sql}`,
    ...(await clause('WHERE', select.where_clause)),
    ...(groupBy?.length ? [`GROUP BY ${groupBy.join(', ')}`] : []),
    ...(await clause('HAVING', select.having)),
    ...limit
  ].join('\n')
  const sql =
    qualify.length === 0
      ? inner
      : `SELECT ${selected.join(', ')}\nFROM ${parenthesized(inner)}\nWHERE ${qualify.join(' AND ')}`
  const window = carried.window_end !== undefined && from.window && { window: from.window }
  return {
    sql,
    outputs,
    carried,
    isTable: from.isTable,
    stream: carried === from.carried ? from.stream : undefined,
    ...window
  }
}
