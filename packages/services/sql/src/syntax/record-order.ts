/**
 * DuckDB gives `first()`, `last()` and ties to whichever row it happens to see first or last. These functions rewrite a
 * query so that the positions of the records decide. One-time and continuous queries then agree.
 */
import type { Database } from '../engine/database.ts'
import { functionKinds } from './analysis/functions.ts'
import { parseSelect, sqlOfExpression } from './parse.ts'
import { change, ownExpressions, type Position, Positions, type Scope, scopeIn } from './record-position.ts'
import type { TopicUse } from './topics.ts'
import type { Expression, FunctionCall, Order, Query, Select } from './tree.ts'
import { expressionsIn, isQuery, mapExpressions, tableRefsIn, walk } from './walk.ts'

export const isFirstOrLast = (part: Expression): part is FunctionCall =>
  part.class === 'FUNCTION' &&
  /^(?:first|last)$/i.test(part.function_name) &&
  part.schema === '' &&
  !part.distinct &&
  part.arguments.length === 1

const isRowNumber = (part: Expression): part is Expression & { class: 'WINDOW' } =>
  part.class === 'WINDOW' && part.function_name.toLowerCase() === 'row_number' && part.orders.length > 0

/**
 * Returns the same object if there is nothing to rewrite. Otherwise the result reads `POSITION_COLUMNS`. A one-time query
 * passes `isTable`, to break the ties of top N as a view does.
 */
export async function inRecordOrder(db: Database, query: Query, isTable?: (use: TopicUse) => boolean): Promise<Query> {
  const mayTie = isTable !== undefined && /"distinct_on_targets":\[\{|"row_number"/i.test(JSON.stringify(query))
  if (!mayTie && !expressionsIn(query).some(isFirstOrLast)) return query
  // These would use the metadata columns like any others.
  if (
    tableRefsIn(query).some(
      (table) => table.type === 'PIVOT' || (table.type === 'JOIN' && table.ref_type === 'NATURAL')
    )
  )
    return query
  const positions = new Positions((await functionKinds(db)).aggregates)
  const copy = structuredClone(query)
  const visit = async (node: Query, outer: Scope): Promise<void> => {
    if (node.type === 'RECURSIVE_CTE_NODE') return
    for (const { key, value } of node.cte_map.map) await visit(value.query_node, scopeIn(node, outer, key))
    for (const inner of subqueriesOf(node)) await visit(inner, scopeIn(node, outer))
    if (node.type !== 'SELECT_NODE') return
    const positionOf = (alias?: string) => positions.of(node.from_table, scopeIn(node, outer), alias)
    // A star would also select the columns that are added to a subquery.
    if (ownExpressions(node).some((part) => part.class === 'STAR') && !positionOf()?.isDirect) return
    if (positions.isGrouped(node)) await rewriteCalls(db, node, positionOf)
    else if (isTable) breakTies(node, positionOf(), isTable)
  }
  await visit(copy, [])
  return JSON.stringify(copy) === JSON.stringify(query) ? query : copy
}

function subqueriesOf(query: Query): Query[] {
  const found: Query[] = []
  const { cte_map: _, ...clauses } = query
  walk(clauses, (node) => {
    if (isQuery(node)) found.push(node)
    return !isQuery(node)
  })
  return found
}

async function rewriteCalls(
  db: Database,
  select: Select,
  positionOf: (alias?: string) => Position | undefined
): Promise<void> {
  const positions = new Map<string | undefined, Position | undefined>()
  const replacements = new Map<Expression, Expression>()
  for (const call of ownExpressions(select).filter(isFirstOrLast)) {
    const { expression: value } = call.arguments[0]!
    const alias =
      select.from_table.type === 'JOIN' && value.class === 'COLUMN_REF' && value.column_names.length > 1
        ? value.column_names[0]
        : undefined
    if (!positions.has(alias)) positions.set(alias, positionOf(alias))
    const position = positions.get(alias)
    const replacement = position && (await replacementOf(db, call, position))
    if (replacement) replacements.set(call, { ...replacement, alias: call.alias })
  }
  const list: Expression[] = []
  for (const item of select.select_list) {
    const keepsName = item.alias !== '' || !expressionsIn(item).some((part) => replacements.has(part))
    list.push({
      ...mapExpressions(item, (part) => replacements.get(part)),
      alias: keepsName ? item.alias : await sqlOfExpression(db, item)
    })
  }
  const { having, qualify, modifiers } = select
  change(select, {
    ...mapExpressions({ having, qualify, modifiers }, (part) => replacements.get(part)),
    select_list: list
  })
}

async function replacementOf(db: Database, call: FunctionCall, position: Position): Promise<Expression | undefined> {
  const { orders } = call.order_bys
  const isDescending = orders[0]?.type === 'DESCENDING'
  if (orders.some(({ type }) => (type === 'DESCENDING') !== isDescending)) return undefined
  const pick = `arg_${(call.function_name.toLowerCase() === 'last') === isDescending ? 'min' : 'max'}_null`
  const filter = call.filter ? 'FILTER (condition)' : ''
  const best = (...items: string[]): string =>
    `${pick}(value, row(${[...items, ...(position.isShared ? ['value'] : [])].join(', ')})) ${filter}`
  const sorted = orders.map(
    ({ null_order: nulls }, index) =>
      `order${index} IS ${(nulls === 'NULLS FIRST') === isDescending ? '' : 'NOT '}NULL, order${index}`
  )
  const sign = isDescending ? '-' : ''
  // Offsets of different partitions cannot be compared, but timestamps can.
  const text =
    orders.length > 0
      ? best(...sorted, `${sign}_partition`, `${sign}_offset`)
      : `CASE WHEN min(_partition) ${filter} = max(_partition) ${filter} THEN ${best('_offset')} ELSE ${best('_timestamp', '_partition', '_offset')} END`
  const parts = new Map([
    ['value', call.arguments[0]!.expression],
    ['condition', call.filter!],
    ...orders.map(({ expression }, index) => [`order${index}`, expression] as const)
  ])
  const [template] = ((await parseSelect(db, `SELECT ${text}`)) as Select).select_list
  walk(template, (node) => void ('query_location' in node && change(node, { query_location: call.query_location })))
  return mapExpressions(template!, (part) => {
    const name = part.class === 'COLUMN_REF' ? part.column_names[0]! : undefined
    return name === undefined ? undefined : (parts.get(name) ?? position.column(name as '_offset'))
  })
}

/** The later record wins a tie if the order is descending, and the earlier one if it is ascending. */
function breakTies(select: Select, position: Position | undefined, isTable: (use: TopicUse) => boolean): void {
  if (position === undefined || position.isShared) return
  const isDistinctOn = select.modifiers.some(
    (one) => one.type === 'DISTINCT_MODIFIER' && one.distinct_on_targets.length > 0
  )
  const sorts: { readonly orders: readonly Order[] }[] = [
    ...ownExpressions(select)
      .filter(isRowNumber)
      .filter((call) => call.alias !== '' || !expressionsIn(select.select_list).includes(call)),
    ...select.modifiers.filter((one) => one.type === 'ORDER_MODIFIER').filter(() => isDistinctOn)
  ]
  for (const sort of sorts) {
    if (sort.orders.some(({ expression }) => expression.class === 'STAR')) continue
    const expression = position.column(isTable(position.use) ? '_key' : '_offset')
    change(sort, { orders: [...sort.orders, { ...sort.orders[0]!, expression }] })
  }
}
