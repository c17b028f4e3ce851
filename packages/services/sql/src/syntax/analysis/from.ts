import { SqlError } from '../../sql-error.ts'
import { tableAs } from '../../tables/latest.ts'
import { metadataColumns, typedKeyColumnsOf, visibleMetadataOf } from '../../tables/table.ts'
import { columnRef } from '../build.ts'
import { type TopicUse, topicUseOf } from '../topics.ts'
import type { Join, Query, TableFunction, TableRef } from '../tree.ts'
import { timestampOfText } from '../window-sql.ts'
import { isWindowed, readWindow } from '../windows.ts'
import type { Analyzer } from './analyzer.ts'
import { asTimestamp, compare, conditionsOf, withJoinCondition } from './conditions.ts'
import { type Id, type JoinOf, type Selection, unsupported } from './relation.ts'
import { printScalar, resolve } from './resolve.ts'
import { findColumn, sameName, scopeOf, type Source, unknownColumn } from './scope.ts'

/** The queries that a FROM clause can refer to. */
export interface Subqueries {
  /**
   * Common table expressions, keyed by lowercase name. The query is analyzed again for each reference, so that each
   * reference gets its own columns.
   */
  readonly commonTables: ReadonlyMap<string, () => Promise<Selection>>
  analyze(query: Query): Promise<Selection>
}

export async function analyzeFrom(analyzer: Analyzer, from: TableRef, subqueries: Subqueries): Promise<Source> {
  const position = from.query_location
  if (from.sample)
    throw unsupported('A continuous query cannot sample. Filter by hash(column) % 100 instead.', position)
  if (from.type === 'JOIN') return analyzeJoin(analyzer, from, subqueries)
  if (from.type === 'EMPTY')
    throw new SqlError('invalid', 'Every SELECT in a continuous query must read a topic. Add FROM.')
  if (from.type !== 'BASE_TABLE' && from.type !== 'TABLE_FUNCTION' && from.type !== 'SUBQUERY')
    throw unsupported(
      'A continuous query cannot use VALUES, PIVOT, UNPIVOT or DESCRIBE. Use CASE, FILTER or a compacted topic.',
      position
    )
  if (from.type === 'BASE_TABLE' && from.at_clause)
    throw new SqlError('unsupported', 'Topics do not support the AT clause. Use ASOF JOIN.', position)
  const use = topicUseOf(from, subqueries.commonTables)
  if (use) return scan(analyzer, use, from)
  if (from.type === 'TABLE_FUNCTION') {
    if (isWindowed(from)) return analyzeWindows(analyzer, from, subqueries)
    const reason = `A continuous query cannot read from ${from.function.function_name}(). Read a topic, or unnest a list field of its records.`
    throw unsupported(reason, position)
  }
  const name = from.type === 'BASE_TABLE' ? from.table_name : 'unnamed_subquery'
  const selection = await (from.type === 'SUBQUERY'
    ? subqueries.analyze(from.subquery.node)
    : subqueries.commonTables.get(name.toLowerCase())?.())
  if (!selection) throw new Error(`${name} is neither a topic nor a common table expression`)
  return { relation: selection.relation, scope: scopeOf(from.alias || name, selection.columns, from.column_name_alias) }
}

function scan(
  analyzer: Analyzer,
  { topic, mode }: TopicUse,
  from: TableRef & { column_name_alias: readonly string[] }
): Source {
  const found = analyzer.tables.get(topic)
  if (!found) throw new SqlError('not-found', `The topic ${topic} does not exist.`, from.query_location)
  const table = tableAs(found, mode)
  const columns = [
    ...[...table.columns, ...metadataColumns].map(({ name, type }) => ({ name, id: analyzer.addColumn(type, name) })),
    ...typedKeyColumnsOf(table).map(({ name, type }) => ({ name, id: analyzer.addColumn(type, '_key') }))
  ]
  const visible = [
    ...columns.slice(0, table.columns.length).map((column) => ({ ...column, isHidden: false })),
    ...visibleMetadataOf(table).map(({ name, source }) => ({
      name,
      id: columns.find((column) => column.name === source)!.id,
      isHidden: true
    }))
  ]
  const relation = { kind: 'scan', table, isLatest: table.isCompacted && mode !== 'history', columns } as const
  return { relation, scope: scopeOf(from.alias || topic, visible, from.column_name_alias) }
}

async function analyzeWindows(analyzer: Analyzer, call: TableFunction, subqueries: Subqueries): Promise<Source> {
  const { table, time, keys, spec, alias, isInMonths } = await readWindow(analyzer.db, call)
  if (isInMonths)
    throw unsupported(
      "The windows of a continuous query must have a fixed length, and months do not. Group by date_trunc('month', …).",
      call.query_location
    )
  const source = await analyzeFrom(analyzer, table, subqueries)
  const taken = source.scope.find(({ name }) => /^window_(?:start|end)$/i.test(name))
  if (taken)
    throw new SqlError(
      'invalid',
      `The input table of ${spec.kind}() already has a column ${taken.name}. Rename that column in a subquery.`,
      call.query_location
    )
  const [written = '', ...keySql] = await Promise.all(
    [time, ...keys].map((part) => printScalar(analyzer, resolve(analyzer, part, source), `An argument of ${spec.kind}`))
  )
  const type = await analyzer.typeOf(written, time.query_location)
  if (!/^(?:TIMESTAMP[\w ]*|DATE|VARCHAR)$/.test(type)) {
    const message = `The time argument of ${spec.kind}() has the type ${type}. Convert it to a TIMESTAMP, for example with epoch_ms(${analyzer.readable(written)}).`
    throw new SqlError('invalid', message, time.query_location)
  }
  const timestamp = type === 'VARCHAR' ? timestampOfText(written) : asTimestamp(written, type)
  let [input, timeId] = await analyzer.withColumn(source.relation, timestamp)
  const keyIds: Id[] = []
  for (const sql of keySql) [input, keyIds[keyIds.length]] = await analyzer.withColumn(input, sql)
  const [start, end] = [analyzer.addColumn('TIMESTAMP', 'window_start'), analyzer.addColumn('TIMESTAMP', 'window_end')]
  const columns = [...source.scope, { name: 'window_start', id: start }, { name: 'window_end', id: end }]
  return {
    relation: { kind: 'windows', input, spec, time: timeId, keys: keyIds, start, end },
    scope: scopeOf(alias, columns)
  }
}

async function analyzeJoin(analyzer: Analyzer, join: Join, subqueries: Subqueries): Promise<Source> {
  const position = join.query_location
  const left = await analyzeFrom(analyzer, join.left, subqueries)
  if (join.right.type === 'TABLE_FUNCTION' && sameName(join.right.function.function_name, 'unnest'))
    return analyzeUnnest(analyzer, left, join, join.right)
  const right = await analyzeFrom(analyzer, join.right, subqueries)
  const isAsOf = join.ref_type === 'ASOF'
  const isSwapped = join.join_type === 'RIGHT'
  const type = (['INNER', 'LEFT', 'FULL', 'SEMI', 'ANTI'] as const).find(
    (known) => known === (isSwapped ? 'LEFT' : join.join_type)
  )
  if (!type || !['REGULAR', 'CROSS', 'ASOF'].includes(join.ref_type) || (isAsOf && isSwapped))
    throw unsupported(
      `A continuous query cannot use a ${join.ref_type} ${join.join_type} JOIN. Use JOIN or LEFT JOIN with ON.`,
      position
    )
  if (type === 'FULL' && join.using_columns.length > 0)
    throw unsupported('A continuous query cannot use FULL JOIN with USING. Write the condition with ON.', position)

  let scope = [...left.scope, ...right.scope]
  const written = join.condition ? [resolve(analyzer, join.condition, { scope })] : []
  for (const [index, name] of join.using_columns.entries()) {
    const [a, b] = [left, right].map((side) => {
      const column = findColumn(side.scope, [name], position)
      if (!column) throw unknownColumn(side.scope, [name], position)
      return column.id
    }) as [Id, Id]
    const isTime = isAsOf && index === join.using_columns.length - 1
    written.push(compare(isTime ? 'COMPARE_GREATERTHANOREQUALTO' : 'COMPARE_EQUAL', columnRef(a), columnRef(b)))
    scope = scope.flatMap((column) => {
      if (!sameName(column.name, name) || column.isMerged) return [column]
      if (column.id === b) return [{ ...column, isMerged: true }]
      return isSwapped
        ? [
            { ...column, table: '', id: b },
            { ...column, isMerged: true }
          ]
        : [column]
    })
  }
  const [first, second] = isSwapped ? [right, left] : [left, right]
  let relation: JoinOf = { kind: 'join', type, isAsOf, left: first.relation, right: second.relation, conditions: [] }
  for (const part of written) relation = (await conditionsOf(analyzer, part, 'ON')).reduce(withJoinCondition, relation)
  return { relation, scope: type === 'SEMI' || type === 'ANTI' ? left.scope : scope }
}

/** `FROM t, unnest(list)` becomes an `unnest` in a select list, which is faster and keeps the order of the rows. */
async function analyzeUnnest(analyzer: Analyzer, left: Source, join: Join, call: TableFunction): Promise<Source> {
  const [operand, ...others] = call.function.arguments
  const condition = join.condition ? await analyzer.print(join.condition) : 'true'
  const isPlain = ['INNER', 'LEFT'].includes(join.join_type) && join.using_columns.length === 0 && condition === 'true'
  if (!operand || others.length > 0 || !isPlain || call.sample)
    throw unsupported(
      'In FROM, unnest takes one list, and is joined with a comma or with LEFT JOIN … ON true.',
      call.query_location
    )
  const list = await printScalar(analyzer, resolve(analyzer, operand.expression, left), 'unnest')
  const listType = await analyzer.typeOf(list, call.query_location)
  if (!listType.endsWith(']'))
    throw new SqlError(
      'invalid',
      `In FROM, unnest needs a list, but its argument has the type ${listType}.`,
      call.query_location
    )
  const lists = [{ name: call.alias || 'unnest', values: list }]
  if (call.with_ordinality === 'WITH_ORDINALITY')
    lists.push({ name: 'ordinality', values: `generate_series(1, len(${list}))` })
  const items = []
  for (const { name, values } of lists) {
    const sql =
      join.join_type === 'LEFT'
        ? `unnest(CASE WHEN len(${list}) > 0 THEN ${values} ELSE [NULL] END)`
        : `unnest(${values})`
    const id = analyzer.addColumn(await analyzer.typeOf(sql), name)
    items.push({ name, id, ids: [id], sql, unnests: true })
  }
  const scope = [...left.scope, ...scopeOf(call.alias || 'unnest', items, call.column_name_alias)]
  return { relation: { kind: 'extend', input: left.relation, items }, scope }
}
