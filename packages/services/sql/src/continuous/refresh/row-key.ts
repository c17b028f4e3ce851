import type { Column } from '../../engine/database.ts'
import type { BoundSelect } from '../../query/bound-select.ts'
import type { FunctionKinds } from '../../syntax/analysis/functions.ts'
import type { Expression, Select } from '../../syntax/tree.ts'
import { expressionsIn, walk } from '../../syntax/walk.ts'
import { metadataColumns } from '../../tables/table.ts'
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
  const inputs = [...views.flatMap(({ table }) => table.columns), ...metadataColumns].map(({ name }) => name)
  const keyOf = (indexes: readonly number[], isNumbered = false): RowKey =>
    indexes.includes(-1)
      ? numbered
      : { names: columns.filter((_, index) => indexes.includes(index)).map(({ name }) => name), isNumbered }
  const indexesOf = (wanted: readonly Expression[]): number[] => wanted.map(itemFinder(original, inputs))
  const aggregating = items.map((item) => calls(item, kinds.aggregates))
  // A subtotal of ROLLUP or CUBE has NULL where a group can have NULL too.
  if (original.group_expressions.length > 0)
    return keyOf(indexesOf(original.group_expressions), original.group_sets.length > 1)
  if (original.aggregate_handling === 'FORCE_AGGREGATES') {
    const parts = items.map((item) => ownParts(item))
    const isGroup = (index: number): boolean =>
      !aggregating[index] && parts[index]!.every((part) => part.class !== 'WINDOW')
    // In `a + sum(b)`, DuckDB also groups by `a`, which is not a column of the result.
    const hasHiddenGroups = items.some((item, index) => !isGroup(index) && hasBareColumn(item, kinds))
    return keyOf([...items.keys()].filter(isGroup), hasHiddenGroups || !aggregating.includes(true))
  }
  if (aggregating.includes(true) && original.group_sets.length <= 1) return keyOf([])
  if (distinct === undefined) return numbered
  return keyOf(distinct.distinct_on_targets.length > 0 ? indexesOf(distinct.distinct_on_targets) : [...items.keys()])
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

const hasBareColumn = (item: Expression, { aggregates }: FunctionKinds): boolean =>
  ownParts(item, (part) => isCallOf(part, aggregates)).some((part) => part.class === 'COLUMN_REF')

const shapeOf = (expression: Expression): string =>
  JSON.stringify({ ...expression, alias: '' }, (field, value: unknown) => {
    if (field === 'column_names') return (value as string[]).map((name) => name.toLowerCase())
    return field === 'query_location' ? undefined : value
  })

/** Returns a function that finds an expression of GROUP BY in the select list, or returns -1. */
function itemFinder(select: Select, topicColumns: readonly string[]): (wanted: Expression) => number {
  const shapes = select.select_list.map(shapeOf)
  const inner = [select.from_table, select.cte_map]
  const inputs = [...topicColumns, 'window_start', 'window_end', ...expressionsIn(inner).map(({ alias }) => alias)]
  walk(inner, (node) => {
    const { column_name_alias = [], aliases = [] } = node as Partial<Record<string, string[]>>
    inputs.push(...column_name_alias, ...aliases)
  })
  return (wanted) => {
    if (wanted.class === 'CONSTANT')
      return /^[1-9]\d*$/.test(wanted.literal.text) && wanted.literal.kind !== 'STRING'
        ? Number(wanted.literal.text) - 1
        : -1
    const same = shapes.indexOf(shapeOf(wanted))
    if (same >= 0 || wanted.class !== 'COLUMN_REF' || wanted.column_names.length > 1) return same
    const isNamed = (name: string): boolean => name.toLowerCase() === wanted.column_names[0]!.toLowerCase()
    // A column of the input takes precedence over an alias with the same name.
    return inputs.some(isNamed) ? -1 : select.select_list.findIndex(({ alias }) => isNamed(alias))
  }
}
