/** Converts single operands of a query, where DuckDB would round or pad an inferred DECIMAL. See `castsFor`. */
import type { Database } from '../engine/database.ts'
import { parseSelect, sqlOfExpression } from './parse.ts'
import { change } from './record-position.ts'
import type { Expression, Query, Select } from './tree.ts'
import { expressionsIn, isQuery, mapExpressions, walk } from './walk.ts'

/** The type to cast to, by the `name` of a `Site`. */
export type NumberCasts = Readonly<Record<string, string>>

/** Operands that are cast together. */
export interface Site {
  /** Made from the text, so that an expression that is repeated in GROUP BY is converted there too. */
  readonly name: string
  /** DuckDB gives the `branches` of a CASE or a UNION a common type. */
  readonly kind: 'argument' | 'factor' | 'branches'
  readonly operands: readonly Expression[]
}

/** For a DECIMAL, these functions round their result to the scale of their input. */
export const interpolating = new Set(['median', 'quantile_cont', 'percentile_cont', 'mad', 'approx_quantile'])
export const printing = /^(?:format|printf|concat|concat_ws|array_to_string)$/
const joining = /^(?:\|\||string_agg|listagg|group_concat)$/
const choosing = /^(?:if|ifnull|greatest|least|list_value)$/

type Found = [kind: Site['kind'], operands: readonly Expression[]]

function operandsOf(part: Expression): Found[] {
  if (part.class === 'CAST')
    return /^(?:VARCHAR|TEXT|STRING)$/i.test(part.type_expr.type_name) ? [['argument', [part.child]]] : []
  if (part.class === 'CASE') return [['branches', [...part.case_checks.map((one) => one.then_expr), part.else_expr]]]
  if (part.class === 'OPERATOR' && part.type === 'OPERATOR_COALESCE') return [['branches', part.children]]
  if (part.class !== 'FUNCTION' && part.class !== 'WINDOW') return []
  const name = part.function_name.toLowerCase()
  const values = part.arguments.map(({ expression }) => expression)
  if (name === '*' || name === 'multiply') return [['factor', values.slice(0, 1)]]
  if (choosing.test(name)) return [['branches', values.slice(name === 'if' ? 1 : 0)]]
  if (printing.test(name) || joining.test(name)) return values.map((value) => ['argument', [value]])
  // With WITHIN GROUP, the values are those of ORDER BY.
  const sorted = part.class === 'FUNCTION' ? part.order_bys.orders.map(({ expression }) => expression) : []
  return interpolating.has(name) ? [...sorted, ...values.slice(0, 1)].map((value) => ['argument', [value]]) : []
}

function selectsOf(query: Query): Select[] {
  if (query.type === 'SELECT_NODE') return [query]
  const { cte_map: _, modifiers: _modifiers, ...sides } = query
  const found: Select[] = []
  walk(sides, (node) => {
    if (isQuery(node)) found.push(...selectsOf(node))
    return !isQuery(node)
  })
  return found
}

/** Returns outer expressions before inner ones. */
export async function sitesOf(db: Database, query: Query): Promise<Site[]> {
  const sites: Site[] = []
  const unions: Query[] = []
  walk(query, (node) => void (isQuery(node) && node.type === 'SET_OPERATION_NODE' && unions.push(node)))
  for (const lists of unions.map((union) => selectsOf(union).map(({ select_list: list }) => list)))
    for (const index of lists[0]?.keys() ?? []) {
      const operands = lists.flatMap((list) => list[index] ?? []).filter((item) => item.class !== 'STAR')
      const texts = await Promise.all(operands.map((item) => sqlOfExpression(db, item)))
      sites.push({ name: texts.join(' UNION '), kind: 'branches', operands })
    }
  for (const part of expressionsIn(query))
    for (const [index, [kind, operands]] of operandsOf(part).entries())
      sites.push({ name: `${await sqlOfExpression(db, part)} #${index}`, kind, operands })
  return sites
}

/**
 * Returns the query with the casts that its tables ask for, and with the same column names. DuckDB's own cast of a long
 * DECIMAL can miss the nearest DOUBLE, so the value passes through text, unless only the types matter.
 */
export async function withNumberCasts(
  db: Database,
  query: Query,
  tables: ReadonlyMap<string, { readonly casts?: NumberCasts | undefined }>,
  { isForTypes = false } = {}
): Promise<Query> {
  const casts = new Map([...tables.values()].flatMap((table) => Object.entries(table.casts ?? {})))
  if (casts.size === 0) return query
  const copy = structuredClone(query)
  const sites = (await sitesOf(db, copy)).filter(({ name }) => casts.has(name))
  const converted = new Set(sites.flatMap(({ operands }) => operands))
  const items: Expression[] = []
  walk(copy, (node) => void (isQuery(node) && node.type === 'SELECT_NODE' && items.push(...node.select_list)))
  for (const item of items.filter((one) => one.alias === '' && one.class !== 'STAR'))
    if (expressionsIn(item).some((part) => converted.has(part)))
      change(item, { alias: item.class === 'COLUMN_REF' ? item.column_names.at(-1)! : await sqlOfExpression(db, item) })
  for (const { name, operands } of sites) {
    const type = casts.get(name)!
    const value = type.startsWith('DOUBLE') && !isForTypes ? `value::${type.replace('DOUBLE', 'VARCHAR')}` : 'value'
    const [template] = ((await parseSelect(db, `SELECT CAST(${value} AS ${type})`)) as Select).select_list
    walk(template, (node) => void ('query_location' in node && change(node, { query_location: undefined })))
    for (const operand of operands) {
      const [inner, { alias }] = [{ ...operand, alias: '' }, operand]
      const cast = mapExpressions(template!, (part) => (part.class === 'COLUMN_REF' ? inner : undefined))
      // Other sites refer to the nodes, so each one is changed in place.
      for (const key of Object.keys(operand)) Reflect.deleteProperty(operand, key)
      change(operand, { ...cast, alias })
    }
  }
  return copy
}
