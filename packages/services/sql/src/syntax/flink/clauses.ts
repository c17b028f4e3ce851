import { untranslatable } from '../../flink/dialect.ts'
import { sqlOfExpression } from '../parse.ts'
import type { Expression, Select, Star } from '../tree.ts'
import { conjunctsOf, expressionsIn } from '../walk.ts'
import { keysOf, orderText, type Scope, translate, translateAll } from './expression.ts'
import { closedWindow } from './from.ts'
import { type Carried, isNamed, type Value } from './relation.ts'

export interface Output {
  readonly name: string
  readonly value: Value
}

/**
 * Flink recognizes a top N only as a filter on a column of a subquery. This function adds the expressions in QUALIFY to
 * `columns`, and returns the conditions on those columns.
 */
export async function qualifyConditions(
  scope: Scope,
  qualify: Expression | null,
  columns: Map<string, string>
): Promise<string[]> {
  const columnOf = (sql: string): string => {
    const name = [...columns].find(([, known]) => known === sql)?.[0] ?? `\`__qualify_${columns.size}\``
    columns.set(name, sql)
    return name
  }
  const ranks = await translateAll(
    scope,
    expressionsIn([scope.items, qualify]).filter((node) => node.class === 'WINDOW')
  )
  const conditions = await translateAll(scope, conjunctsOf(qualify))
  return conditions.map(({ sql }) => {
    const rank = ranks.find((candidate) => sql.includes(candidate.sql))
    return rank ? sql.split(rank.sql).join(columnOf(rank.sql)) : columnOf(sql)
  })
}

export async function outputOf(scope: Scope, item: Expression): Promise<Output> {
  const name =
    item.alias ||
    (item.class === 'COLUMN_REF' ? item.column_names.at(-1)! : await sqlOfExpression(scope.context.db, item))
  const value = await translate(scope, item)
  return { name, value: value.sql === 'NULL' ? { sql: 'CAST(NULL AS INT)', type: 'INTEGER' } : value }
}

export async function starOutputs(scope: Scope, star: Star): Promise<Output[]> {
  if (star.columns || star.rename_list.length > 0) throw untranslatable('COLUMNS or RENAME', star.query_location)
  const outputs: Output[] = []
  for (const { table, name, isHidden, value } of scope.from.fields) {
    const isExcluded =
      star.exclude_list.some((excluded) => isNamed(excluded, name)) ||
      star.qualified_exclude_list.some((excluded) => isNamed(excluded.table, table) && isNamed(excluded.column, name))
    if (isHidden || isExcluded || (star.relation_name !== '' && !isNamed(star.relation_name, table))) continue
    const replacement = star.replace_list.find(({ key }) => isNamed(key, name))
    outputs.push({ name, value: replacement ? await translate(scope, replacement.value) : value() })
  }
  if (outputs.length === 0) throw untranslatable(`${star.relation_name}.*`, star.query_location)
  return outputs
}

/** `groupBy` is undefined if the query does not aggregate. DISTINCT is translated as a grouping by all columns. */
export async function groupingOf(
  scope: Scope,
  select: Select,
  outputs: readonly Output[]
): Promise<{ groupBy?: string[]; carried: Carried }> {
  const { context, from, items } = scope
  const distinct = select.modifiers.find((modifier) => modifier.type === 'DISTINCT_MODIFIER')
  const values = outputs.map(({ value }) => value)
  const ranks = expressionsIn([items, select.qualify]).filter((node) => node.class === 'WINDOW')
  const hasAggregate = values.some(({ isAggregate }) => isAggregate) || select.having !== null
  const isByAll = select.aggregate_handling === 'FORCE_AGGREGATES'
  const isGrouped = hasAggregate || isByAll || select.group_expressions.length > 0
  if (distinct && (isGrouped || distinct.distinct_on_targets.length > 0))
    throw untranslatable('DISTINCT ON, or DISTINCT with an aggregate,')
  if (!isGrouped && !distinct) {
    const partitions = await translateAll(
      scope,
      ranks.flatMap((rank) => rank.partitions)
    )
    return {
      carried:
        from.carried.window_end && partitions.some(({ windowBound }) => windowBound)
          ? closedWindow(context, from)
          : from.carried
    }
  }
  const keys: Value[] = isByAll || distinct ? values.filter(({ isAggregate, isRank }) => !isAggregate && !isRank) : []
  for (const node of select.group_expressions)
    keys.push(
      node.class === 'CONSTANT' && node.literal.kind === 'INTEGER'
        ? values[Number(node.literal.text) - 1]!
        : await translate(scope, node)
    )
  const { keys: groupBy, isWindowed } = keysOf(
    scope,
    keys.filter(({ constant }) => constant === undefined)
  )
  return { groupBy, carried: isWindowed ? closedWindow(context, from) : {} }
}

export async function limitLines(scope: Scope, { modifiers }: Select): Promise<string[]> {
  const order = modifiers.find((modifier) => modifier.type === 'ORDER_MODIFIER')
  const limit = modifiers.find((modifier) => modifier.type === 'LIMIT_MODIFIER')
  if (order === undefined && limit === undefined) return []
  if (order === undefined || limit?.limit?.class !== 'CONSTANT' || limit.offset !== null)
    throw untranslatable('ORDER BY without LIMIT, LIMIT without ORDER BY, or OFFSET')
  scope.context.findings.reachesMs.push(Infinity)
  // In ORDER BY, a position or an alias refers to the select list, even if a column has the same name.
  const orders = order.orders.map(({ expression: node, ...rest }) => {
    const byPosition = node.class === 'CONSTANT' ? scope.items[Number(node.literal.text) - 1] : undefined
    const byAlias =
      node.class === 'COLUMN_REF'
        ? scope.items.find(({ alias }) => isNamed(alias, node.column_names.join('.')))
        : undefined
    return { ...rest, expression: byPosition ?? byAlias ?? node }
  })
  return [`ORDER BY ${await orderText(scope, orders)}`, `LIMIT ${limit.limit.literal.text}`]
}
