import { SqlError } from '../sql-error.ts'
import { baseTable, columnRef } from './build.ts'
import { tableArgument, type TopicUse, topicUseOf } from './topics.ts'
import type { Expression, Query, Select, Star, TableFunction, TableRef } from './tree.ts'
import { isQuery, mapExpressions, mapFields, mapTableRefs, tableRefsIn } from './walk.ts'
import { isWindowFunction } from './windows.ts'

/** One place where a query reads a topic. */
export interface TopicRef extends TopicUse {
  /** The name of the view that the rewritten query reads instead. */
  readonly view: string
  readonly position: number | undefined
}

const VIEW_PREFIX = '__topic_'

/**
 * Replaces each reference to a topic with a view of its own, so that each scan can have its own bounds. The views will
 * have the metadata columns in `hidden`, which are therefore excluded from every `*`.
 */
export function replaceTopics(query: Query, hidden: readonly string[]): { query: Query; refs: TopicRef[] } {
  const refs: TopicRef[] = []
  const add = (ref: Omit<TopicRef, 'view'>): string => {
    refs.push({ ...ref, view: `${VIEW_PREFIX}${refs.length}` })
    return refs.at(-1)!.view
  }
  const replaced = mapTableRefs(query, (table, commonTables): TableRef => {
    if (table.type !== 'BASE_TABLE' && table.type !== 'TABLE_FUNCTION') return table
    const source = sourceOf(table)
    const use = source && topicUseOf(source, commonTables)
    if (use === undefined) return table
    const ref = { ...use, position: source!.query_location }
    const alias = table.alias || ref.topic
    if (table.type === 'TABLE_FUNCTION' && isWindowFunction(nameOf(table))) {
      // The other arguments may use the topic name to qualify column names.
      const expression = { ...columnRef(add(ref)), alias: ref.topic }
      const operands = table.function.arguments.with(0, { name: '', expression })
      return { ...table, alias, function: { ...table.function, arguments: operands } }
    }
    if (table.type === 'BASE_TABLE' && table.at_clause !== null)
      throw new SqlError('unsupported', 'AT is not supported. Filter by _timestamp or _offset.', ref.position)
    return { ...baseTable(add(ref), alias), sample: table.sample, column_name_alias: table.column_name_alias }
  })
  return { query: hidden.length === 0 ? replaced : hideColumns(replaced, hidden), refs }
}

const nameOf = (table: TableFunction): string => table.function.function_name.toLowerCase()

/** If `table` is a window function call, returns the table that it reads. Otherwise returns `table` itself. */
function sourceOf(table: TableRef): TableRef | undefined {
  if (table.type !== 'TABLE_FUNCTION' || !isWindowFunction(nameOf(table))) return table
  const [first] = table.function.arguments
  return first && tableArgument(first.expression)
}

function hideColumns<Node>(node: Node, hidden: readonly string[]): Node {
  const copy = mapFields(node, (field) => hideColumns(field, hidden))
  return isQuery(copy) && copy.type === 'SELECT_NODE' ? (hideInSelect(copy, hidden) as Node) : copy
}

function hideInSelect(select: Select, hidden: readonly string[]): Select {
  const columns = hiddenColumnsOf(select.from_table, hidden)
  const hide = (expression: Expression): Expression | undefined => {
    if (expression.class === 'SUBQUERY') return expression
    if (expression.class !== 'STAR' || expression.expr !== null) return undefined
    const added = columns.filter((column) => isExpandedBy(expression, column))
    return { ...expression, qualified_exclude_list: [...expression.qualified_exclude_list, ...added] }
  }
  return {
    ...select,
    select_list: mapExpressions(select.select_list, hide),
    where_clause: mapExpressions(select.where_clause, hide)
  }
}

interface HiddenColumn {
  readonly catalog: ''
  readonly schema: ''
  readonly table: string
  readonly column: string
}

const isSameName = (a: string, b: string): boolean => a.toLowerCase() === b.toLowerCase()

function hiddenColumnsOf(table: TableRef, hidden: readonly string[]): HiddenColumn[] {
  if (table.type === 'JOIN') {
    const left = hiddenColumnsOf(table.left, hidden)
    const right = hiddenColumnsOf(table.right, hidden)
    if (table.ref_type === 'NATURAL' && left.length > 0 && right.length > 0) {
      const message = `NATURAL JOIN would also compare ${hidden.join(', ')}. List the columns with USING.`
      throw new SqlError('unsupported', message, table.query_location)
    }
    const visible = table.join_type === 'SEMI' || table.join_type === 'ANTI' ? left : [...left, ...right]
    return visible.filter(({ column }) => !table.using_columns.some((name) => isSameName(name, column)))
  }
  const source = sourceOf(table)
  if (source?.type !== 'BASE_TABLE' || !source.table_name.startsWith(VIEW_PREFIX)) return []
  return hidden.map((column) => ({ catalog: '', schema: '', table: table.alias, column }))
}

/** False if the star belongs to another table, or already excludes, replaces or renames the column. */
function isExpandedBy(star: Star, { table, column }: HiddenColumn): boolean {
  if (star.relation_name !== '' && !isSameName(star.relation_name, table)) return false
  const listed = [...star.qualified_exclude_list, ...star.rename_list.map(({ key }) => key)]
  const names = [
    ...star.exclude_list,
    ...star.replace_list.map(({ key }) => key),
    ...listed.filter((other) => !other.table || isSameName(other.table, table)).map((other) => other.column)
  ]
  return !names.some((name) => isSameName(name, column))
}

interface ShowRef {
  readonly show_type: string
  readonly table_name: string
  readonly query: Query | null
}

export type Inspection = { readonly kind: 'tables' } | { readonly kind: 'describe'; readonly isTopic: boolean }

/** Recognizes SHOW TABLES and DESCRIBE. Other SHOW statements would list DuckDB's own catalog, and are refused. */
export function inspectionOf(query: Query): Inspection | undefined {
  const own = query.type === 'SELECT_NODE' && query.from_table.type === 'SHOW_REF' ? query.from_table : undefined
  const show = own as ShowRef | undefined
  if (show?.table_name === '"tables"') return { kind: 'tables' }
  for (const table of tableRefsIn(query))
    if (table.type === 'SHOW_REF' && (table as unknown as ShowRef).query === null)
      throw new SqlError('unsupported', 'Use SHOW TABLES, SHOW QUERIES or DESCRIBE followed by the name of a topic.')
  if (show?.show_type !== 'DESCRIBE' || show.query === null) return undefined
  const [first, other] = show.query.type === 'SELECT_NODE' ? show.query.select_list : []
  // For `DESCRIBE topic`, the parser adds a star that has no position.
  return { kind: 'describe', isTopic: first?.class === 'STAR' && !other && first.query_location === undefined }
}
