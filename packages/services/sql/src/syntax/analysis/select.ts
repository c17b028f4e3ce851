import { columnRef } from '../build.ts'
import type { Expression, Order, Select } from '../tree.ts'
import { expressionsIn, mapExpressions } from '../walk.ts'
import type { Analyzer } from './analyzer.ts'
import { conditionsOf, filtered } from './conditions.ts'
import { analyzeFrom, type Subqueries } from './from.ts'
import { grouped, groupsOf, itemAt } from './grouping.ts'
import { isId } from './ids.ts'
import { firstRows, withWindowFunctions } from './over.ts'
import { type Computed, type NamedColumn, type Relation, type Selection, unsupported } from './relation.ts'
import { fingerprint, isAggregate, isUnnest, resolve } from './resolve.ts'
import { findColumn, type ScopeColumn } from './scope.ts'
import { type Item, resolveSelectList, type SelectList } from './select-list.ts'

/** Applies the clauses of a SELECT in the order in which SQL evaluates them. */
export async function analyzeSelect(analyzer: Analyzer, select: Select, subqueries: Subqueries): Promise<Selection> {
  if (select.sample) throw unsupported('A continuous query cannot sample. Filter by hash(column) % 100 instead.')
  const source = await analyzeFrom(analyzer, select.from_table, subqueries)
  const list = await resolveSelectList(analyzer, select.select_list, source.scope)
  const names = { scope: source.scope, aliases: list.aliases }
  const where = select.where_clause && resolve(analyzer, select.where_clause, names)
  let relation = filtered(source.relation, await conditionsOf(analyzer, where, 'WHERE'))

  const groups = groupsOf(analyzer, select, source, list)
  const having = select.having && resolveHaving(analyzer, select.having, source.scope, list, groups)
  const qualify = select.qualify && resolve(analyzer, select.qualify, names)
  const distinct = distinctOf(analyzer, select, source.scope, list)
  const later = [...list.items.map(({ expression }) => expression), ...(qualify ? [qualify] : []), ...distinct.targets]
  later.push(...distinct.orders.map(({ expression }) => expression))

  let afterGrouping = (expression: Expression): Expression => expression
  if (
    groups.length + select.group_sets.length > 0 ||
    having ||
    expressionsIn(later).some((part) => isAggregate(analyzer, part))
  ) {
    const result = await grouped(analyzer, relation, groups, having ? [...later, having] : later)
    afterGrouping = (expression) => result.rewrite(expression)
    relation = filtered(result.relation, await conditionsOf(analyzer, having && afterGrouping(having), 'HAVING'))
  }
  const numbered = await withWindowFunctions(analyzer, relation, later.map(afterGrouping))
  const final = (expression: Expression): Expression => numbered.rewrite(afterGrouping(expression))
  relation = filtered(numbered.relation, await conditionsOf(analyzer, qualify && final(qualify), 'QUALIFY'))

  const items = list.items.map(({ name, expression }) => ({ name, expression: final(expression) }))
  const selection = await project(analyzer, relation, items)
  if (!distinct.isDistinct) return selection
  const { columns } = selection
  if (distinct.targets.length === 0) {
    const ids = [...new Set(columns.map(({ id }) => id))]
    return { columns, relation: { kind: 'aggregate', input: selection.relation, groups: ids, calls: [] } }
  }
  const selected = (expression: Expression): Expression => {
    const index = items.findIndex((item) => fingerprint(item.expression) === fingerprint(final(expression)))
    const column = columns.length === items.length ? columns[index] : undefined
    return column ? columnRef(column.id) : final(expression)
  }
  const orders = distinct.orders.map((order) => ({ ...order, expression: selected(order.expression) }))
  return {
    columns,
    relation: await firstRows(analyzer, selection.relation, { partitions: distinct.targets.map(selected), orders })
  }
}

/** Outside of aggregates, if a name in HAVING matches both an alias and an ungrouped column, it refers to the alias. */
function resolveHaving(
  analyzer: Analyzer,
  having: Expression,
  scope: readonly ScopeColumn[],
  { aliases }: SelectList,
  groups: readonly Expression[]
): Expression {
  const qualified = mapExpressions(having, (part) => {
    if (part.class === 'FUNCTION' && analyzer.functions.aggregates.has(part.function_name.toLowerCase())) return part
    if (part.class !== 'COLUMN_REF' || part.column_names.length > 1) return undefined
    const name = part.column_names.join('.').toLowerCase()
    const column = aliases.has(name) ? findColumn(scope, [name]) : undefined
    const isGrouped = column && groups.some((group) => fingerprint(group) === fingerprint(columnRef(column.id)))
    return column && !isGrouped ? { ...part, column_names: [`alias ${name}`] } : undefined
  })
  const both = [...aliases].flatMap(([name, value]) => [[name, value] as const, [`alias ${name}`, value] as const])
  return resolve(analyzer, qualified, { scope, aliases: new Map(both) })
}

interface Distinct {
  readonly isDistinct: boolean
  readonly targets: readonly Expression[]
  readonly orders: readonly Order[]
}

function distinctOf(
  analyzer: Analyzer,
  { modifiers }: Select,
  scope: readonly ScopeColumn[],
  list: SelectList
): Distinct {
  const target = (written: Expression): Expression =>
    itemAt(written, list) ??
    (written.class === 'COLUMN_REF' ? list.aliases.get(written.column_names.join('.').toLowerCase()) : undefined) ??
    resolve(analyzer, written, { scope, aliases: list.aliases })
  const distinct = modifiers.find((modifier) => modifier.type === 'DISTINCT_MODIFIER')
  const orders = modifiers.find((modifier) => modifier.type === 'ORDER_MODIFIER')?.orders ?? []
  return {
    isDistinct: distinct !== undefined,
    targets: distinct?.distinct_on_targets.map(target) ?? [],
    orders: orders.map((order) => ({ ...order, expression: target(order.expression) }))
  }
}

async function project(analyzer: Analyzer, input: Relation, items: readonly Item[]): Promise<Selection> {
  const computed: Computed[] = []
  const columns: NamedColumn[] = []
  for (const { name, expression } of items) {
    const sql = await analyzer.print(expression)
    if (isId(sql)) {
      columns.push({ name, id: sql })
      continue
    }
    const unnests = expressionsIn(expression).some((part) => isUnnest(analyzer, part))
    const described = unnests
      ? await analyzer.describe(`${sql} AS __item`, expression.query_location)
      : [{ name: '__item', type: await analyzer.typeOf(sql, expression.query_location) }]
    const added = described.map((column) => {
      const label = column.name === '__item' ? name : column.name
      return { name: label, id: analyzer.addColumn(column.type, label) }
    })
    columns.push(...added)
    computed.push({ ids: added.map(({ id }) => id), sql, unnests })
  }
  return { relation: computed.length > 0 ? { kind: 'extend', input, items: computed } : input, columns }
}
