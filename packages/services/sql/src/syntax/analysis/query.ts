import { SqlError } from '../../sql-error.ts'
import type { Query, SetOperation } from '../tree.ts'
import type { Analyzer } from './analyzer.ts'
import type { Subqueries } from './from.ts'
import { type Relation, type Selection, unsupported } from './relation.ts'
import { sameName, scopeOf } from './scope.ts'
import { analyzeSelect } from './select.ts'

/** Turns the syntax tree of a continuous query into relational operators. */
export async function analyzeQuery(
  analyzer: Analyzer,
  query: Query,
  outer: Subqueries['commonTables'] = new Map()
): Promise<Selection> {
  if (query.type === 'RECURSIVE_CTE_NODE') throw unsupported('A continuous query cannot be recursive.')
  checkModifiers(query)
  const commonTables = new Map(outer)
  for (const { key, value } of query.cte_map.map) {
    const earlier = new Map(commonTables)
    commonTables.set(key.toLowerCase(), async () => {
      const { relation, columns } = await analyzeQuery(analyzer, value.query_node, earlier)
      return { relation, columns: scopeOf(key, columns, value.aliases) }
    })
  }
  const subqueries = { commonTables, analyze: (inner: Query) => analyzeQuery(analyzer, inner, commonTables) }
  return query.type === 'SELECT_NODE'
    ? analyzeSelect(analyzer, query, subqueries)
    : analyzeUnion(analyzer, query, subqueries)
}

function checkModifiers({ modifiers }: Query): void {
  const hasDistinctOn = modifiers.some(
    (modifier) => modifier.type === 'DISTINCT_MODIFIER' && modifier.distinct_on_targets.length > 0
  )
  if (modifiers.some(({ type }) => type.startsWith('LIMIT')))
    throw unsupported(
      'A continuous query cannot have LIMIT. To keep the top rows in a view, select row_number() OVER (ORDER BY …) AS rank and add QUALIFY rank <= 10.'
    )
  if (!hasDistinctOn && modifiers.some(({ type }) => type === 'ORDER_MODIFIER'))
    throw unsupported(
      'A continuous query cannot have ORDER BY, because its result never ends. Sort when you query the result.'
    )
}

async function analyzeUnion(analyzer: Analyzer, union: SetOperation, subqueries: Subqueries): Promise<Selection> {
  if (!union.setop_type.startsWith('UNION'))
    throw unsupported(
      `A continuous query cannot use ${union.setop_type}. Use a SEMI JOIN or an ANTI JOIN with a table.`
    )
  const selections: Selection[] = []
  for (const child of union.children) selections.push(await subqueries.analyze(child))
  const isByName = union.setop_type === 'UNION_BY_NAME'
  const names = (isByName ? selections : selections.slice(0, 1))
    .flatMap(({ columns }) => columns.map(({ name }) => name))
    .filter((name, index, all) => !isByName || all.findIndex((other) => sameName(other, name)) === index)
  if (!isByName && selections.some(({ columns }) => columns.length !== names.length))
    throw new SqlError(
      'invalid',
      'The sides of UNION have different numbers of columns. Use UNION ALL BY NAME to match them by name.'
    )
  const sources = selections.map(({ columns }) =>
    names.map((name, index) => (isByName ? columns.find((column) => sameName(column.name, name)) : columns[index])?.id)
  )
  // Let DuckDB choose the common types from a real UNION, because it allows more implicit casts there than in any
  // function.
  const united = sources.map(
    (ids) => `SELECT ${ids.map((id) => (id ? `NULL::${analyzer.types.of(id)}` : 'NULL')).join(', ')}`
  )
  const described = await analyzer.db.columnsOf(united.join(' UNION ALL '))
  const columns = described.map(({ type }, index) => ({
    name: names[index] ?? '',
    id: analyzer.addColumn(type, names[index] ?? '')
  }))
  const branches = selections.map(({ relation }, branch) => ({
    input: relation,
    values: described.map(({ type }, index) => {
      const id = sources[branch]?.[index]
      return id && analyzer.types.of(id) === type ? id : `CAST(${id ?? 'NULL'} AS ${type})`
    })
  }))
  const ids = columns.map(({ id }) => id)
  const all: Relation = { kind: 'union', ids, branches }
  return { columns, relation: union.setop_all ? all : { kind: 'aggregate', input: all, groups: ids, calls: [] } }
}
