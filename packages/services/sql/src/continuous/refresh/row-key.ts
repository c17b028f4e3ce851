import type { Column } from '../../engine/database.ts'
import type { BoundSelect } from '../../query/bound-select.ts'
import { clockKeywords, type FunctionKinds } from '../../syntax/analysis/functions.ts'
import { sameName } from '../../syntax/analysis/scope.ts'
import type { Expression, Select } from '../../syntax/tree.ts'
import { expressionsIn, walk } from '../../syntax/walk.ts'
import { metadataColumns } from '../../tables/table.ts'
import { volatilityOf } from '../compare/clock.ts'
import { hasFloats } from '../compare/same-row.ts'

/** How the record key is made from a row. */
export interface RowKey {
  readonly names: readonly string[]
  /** Set if the columns may not identify a row. The rows that agree in them are then numbered. */
  readonly isNumbered: boolean
}

/** Finds the result columns that identify a row. No row is lost if there are none. */
export function derivedKey(
  { original, views }: Pick<BoundSelect, 'original' | 'views'>,
  columns: readonly Column[],
  kinds: FunctionKinds
): RowKey {
  // The last digits of a floating-point sum can change between two runs, and the key should not.
  const stable = columns.filter((column) => !hasFloats(column))
  const numbered = { names: stable.map(({ name }) => name), isNumbered: true }
  if (original.type !== 'SELECT_NODE') return numbered
  const items = original.select_list
  const distinct = original.modifiers.find((modifier) => modifier.type === 'DISTINCT_MODIFIER')
  const isOneColumnEach = items.length === columns.length && !items.some((item) => expands(item, kinds))
  if (!isOneColumnEach) return numbered
  const inputs = inputNamesOf(original, views)
  const keyOf = (indexes: readonly number[], isNumbered = false): RowKey =>
    indexes.includes(-1)
      ? numbered
      : { names: columns.filter((_, index) => indexes.includes(index)).map(({ name }) => name), isNumbered }
  const shapes = items.map(shapeOf)
  const indexOf = (wanted: Expression): number => {
    if (wanted.class === 'CONSTANT')
      return /^[1-9]\d*$/.test(wanted.literal.text) && wanted.literal.kind !== 'STRING'
        ? Number(wanted.literal.text) - 1
        : -1
    const same = shapes.indexOf(shapeOf(wanted))
    return same >= 0 ? same : aliasIndexOf(wanted, items, inputs)
  }
  const aggregating = items.map((item) => calls(item, kinds.aggregates))
  // A subtotal of ROLLUP or CUBE has NULL where a group can have NULL too.
  if (original.group_expressions.length > 0)
    return keyOf(original.group_expressions.map(indexOf), original.group_sets.length > 1)
  if (original.aggregate_handling === 'FORCE_AGGREGATES') {
    const { groups, hasOthers } = groupsOfAll(items, inputs, kinds)
    return keyOf(groups, hasOthers || !aggregating.includes(true))
  }
  if (aggregating.includes(true) && original.group_sets.length <= 1) return keyOf([])
  if (distinct === undefined) return numbered
  // In DISTINCT ON, an alias takes precedence over a column of the input.
  const targets = distinct.distinct_on_targets.map((target) => {
    const aliased = aliasIndexOf(target, items, [])
    return aliased >= 0 ? aliased : indexOf(target)
  })
  return keyOf(targets.length > 0 ? targets : [...items.keys()])
}

/** Returns the indexes of the items that GROUP BY ALL groups by, and whether it may group by more. */
function groupsOfAll(items: readonly Expression[], inputs: readonly string[], kinds: FunctionKinds) {
  const isResult = (item: Expression, index: number): boolean =>
    ownParts(item).some((part) => {
      const earlier = aliasIndexOf(part, items.slice(0, index), inputs)
      return earlier >= 0
        ? isResult(items[earlier]!, earlier)
        : part.class === 'WINDOW' || isCallOf(part, kinds.aggregates)
    })
  const isColumn = (part: Expression): boolean =>
    part.class === 'COLUMN_REF' && !clockKeywords.has(part.column_names.join().toLowerCase())
  // now() is the same in all rows. As a part of the key, it would give each row a new key at every refresh.
  const varies = (item: Expression): boolean =>
    expressionsIn(item).some(isColumn) || volatilityOf(item, kinds).unrepeatable !== undefined
  return {
    groups: items.flatMap((item, index) => (!isResult(item, index) && varies(item) ? index : [])),
    // In `a + sum(b)`, DuckDB also groups by `a`, which is not a column of the result.
    hasOthers: items.some(
      (item, index) =>
        isResult(item, index) &&
        ownParts(item, (part) => isCallOf(part, kinds.aggregates)).some(
          (part) => isColumn(part) && aliasIndexOf(part, items.slice(0, index), inputs) < 0
        )
    )
  }
}

/** Returns the parts of an expression, without those of its subqueries and of the parts for which `isLeaf` holds. */
function ownParts(root: Expression, isLeaf?: (part: Expression) => boolean): Expression[] {
  const parts: Expression[] = []
  walk(root, (node) => {
    if (!('class' in node)) return true
    const part = node as Expression
    parts.push(part)
    return part.class !== 'SUBQUERY' && !isLeaf?.(part)
  })
  return parts
}

const isCallOf = (part: Expression, names: ReadonlySet<string>): boolean =>
  part.class === 'FUNCTION' && names.has(part.function_name.toLowerCase())

const calls = (item: Expression, names: ReadonlySet<string>): boolean =>
  ownParts(item).some((part) => isCallOf(part, names))

/** Whether an item of the select list can yield several columns or rows. */
const expands = (item: Expression, { unnesting }: FunctionKinds): boolean =>
  calls(item, unnesting) || ownParts(item).some((part) => part.class === 'STAR')

const shapeOf = (expression: Expression): string =>
  JSON.stringify({ ...expression, alias: '' }, (field, value: unknown) => {
    if (field === 'column_names') return (value as string[]).map((name) => name.toLowerCase())
    return field === 'query_location' ? undefined : value
  })

/** Returns the names that the columns of the FROM clause may have. */
function inputNamesOf(select: Select, views: BoundSelect['views']): string[] {
  const inner = [select.from_table, select.cte_map]
  const names = [...views.flatMap(({ table }) => table.columns), ...metadataColumns].map(({ name }) => name)
  names.push('window_start', 'window_end', ...expressionsIn(inner).map(({ alias }) => alias))
  walk(inner, (node) => {
    const { column_name_alias = [], aliases = [] } = node as Partial<Record<string, string[]>>
    names.push(...column_name_alias, ...aliases)
  })
  return names
}

/** Finds the item whose alias an expression is, or returns -1. One of the `inputs` with the same name takes precedence. */
function aliasIndexOf(part: Expression, items: readonly Expression[], inputs: readonly string[]): number {
  if (part.class !== 'COLUMN_REF' || part.column_names.length > 1) return -1
  const isNamed = (name: string): boolean => sameName(name, part.column_names[0]!)
  return inputs.some(isNamed) ? -1 : items.findIndex(({ alias }) => isNamed(alias))
}
