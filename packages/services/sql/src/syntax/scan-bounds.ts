import type { Database } from '../engine/database.ts'
import { walk } from './walk.ts'

/** Both ends are inclusive, and may be infinite. */
export interface Interval {
  readonly min: number
  readonly max: number
}

/** The records that a scan may need. The query still applies its filters, so the bounds may be too wide. */
export interface ScanBounds {
  readonly partitions: readonly Interval[]
  readonly offsets: readonly Interval[]
  /** Microseconds since 1970. */
  readonly timestamps: readonly Interval[]
}

const all: readonly Interval[] = [{ min: -Infinity, max: Infinity }]
export const unbounded: ScanBounds = { partitions: all, offsets: all, timestamps: all }

/** These optimizers would remove the scans of empty tables, or read a table in ways that hide its filters. */
export const DISABLED_OPTIMIZERS = 'statistics_propagation,late_materialization,common_subplan'

interface Constant {
  readonly type: { readonly id: string }
  readonly value?: unknown
}

interface Filter {
  readonly filter_type: string
  readonly comparison_type?: string
  readonly constant?: Constant
  readonly values?: readonly Constant[]
  readonly child_filter?: Filter
  readonly child_filters?: readonly Filter[]
}

interface BoundExpression {
  readonly type: string
  readonly return_type?: { readonly id: string }
  readonly children?: readonly BoundExpression[]
  /** Only for a constant. */
  readonly value?: Constant
  /** For a reference, the position among the columns of the operator's input. */
  readonly index?: number
}

/** An operator that handles each row on its own, so a filter above it could also be applied below it. */
interface RowOperator {
  readonly type: 'LOGICAL_FILTER' | 'LOGICAL_PROJECTION' | 'LOGICAL_UNNEST'
  readonly children: readonly [object]
  readonly expressions: readonly BoundExpression[]
  /** Set only for filters. If not empty, it lists the filter's output columns. */
  readonly projection_map?: readonly number[]
}

const isRowOperator = (node: object): node is RowOperator =>
  ['LOGICAL_FILTER', 'LOGICAL_PROJECTION', 'LOGICAL_UNNEST'].includes((node as RowOperator).type)

const ZONED = 'TIMESTAMP WITH TIME ZONE'

interface Get {
  readonly type: 'LOGICAL_GET'
  readonly names: readonly string[]
  readonly function_data?: { readonly table?: string }
  readonly projection_ids: readonly number[]
  readonly column_indexes: readonly { readonly index: number }[]
  readonly table_filters_by_projection?: boolean
  readonly table_filters: { readonly filters: readonly { readonly key: number; readonly value: Filter }[] }
}

/**
 * Returns the bounds of each table that `select` reads. DuckDB does not pass filters to table functions, so the query
 * is planned against empty tables, and the filters that the optimizer moved into each scan are taken from the plan.
 */
export async function scanBoundsOf(db: Database, select: string): Promise<Map<string, ScanBounds>> {
  const [row] = await db.rows<[string]>('SELECT json_serialize_plan($1::VARCHAR, optimize := true)::VARCHAR', [select])
  const bounds = new Map<string, ScanBounds>()
  const filteredTimes = new Map<object, readonly Interval[]>()
  walk(parsePlan(row![0]), (node) => {
    const times = filteredTimes.get(node) ?? all
    if (isRowOperator(node)) {
      const [input] = node.children
      const own = node.type === 'LOGICAL_FILTER' ? node.expressions.map((condition) => timesOf(condition, input)) : []
      filteredTimes.set(input, own.reduce(intersection, times))
    }
    const get = node as Get
    const table = get.type === 'LOGICAL_GET' ? get.function_data?.table : undefined
    if (table === undefined) return
    // A common table expression may be inlined several times, with different filters.
    const { partitions = [], offsets = [], timestamps = [] } = bounds.get(table) ?? {}
    bounds.set(table, {
      partitions: [...partitions, ...intervalsOn(get, '_partition', 'INTEGER')],
      offsets: [...offsets, ...intervalsOn(get, '_offset', 'BIGINT')],
      timestamps: [...timestamps, ...intersection(times, intervalsOn(get, '_timestamp', 'TIMESTAMP'))]
    })
  })
  return bounds
}

/**
 * A comparison with `now()` casts `_timestamp` to a timestamp with a time zone. The comparison therefore stays in a
 * filter above the scan and any computed columns. The time zone is UTC, so the cast does not change the value.
 */
function timesOf({ type, children = [] }: BoundExpression, input: object): readonly Interval[] {
  if (type === 'CONJUNCTION_OR') return children.flatMap((child) => timesOf(child, input))
  if (type === 'CONJUNCTION_AND') return children.map((child) => timesOf(child, input)).reduce(intersection, all)
  const [left, right, upper] = children
  const against = (comparison: string, operand: BoundExpression | undefined): readonly Interval[] =>
    operand?.value === undefined ? all : compared(comparison, operand.value, ZONED)
  if (isZonedTimestamp(right, input))
    return against(
      type.replace(/LESS|GREATER/, (word) => (word === 'LESS' ? 'GREATER' : 'LESS')),
      left
    )
  if (!isZonedTimestamp(left, input)) return all
  if (type !== 'COMPARE_BETWEEN') return against(type, right)
  return intersection(against('COMPARE_GREATERTHANOREQUALTO', right), against('COMPARE_LESSTHANOREQUALTO', upper))
}

function isZonedTimestamp(expression: BoundExpression | undefined, input: object): boolean {
  const [operand] =
    expression?.type === 'OPERATOR_CAST' && expression.return_type?.id === ZONED ? expression.children! : []
  return scannedColumn(input, referenceIn(operand)) === '_timestamp'
}

const referenceIn = (expression: BoundExpression | undefined): number | undefined =>
  expression?.type === 'BOUND_REF' ? expression.index : undefined

/** If an operator's output column is an unchanged copy of a table column, returns that table column. */
function scannedColumn(operator: object, index: number | undefined): string | undefined {
  if (index === undefined) return undefined
  if (isRowOperator(operator)) {
    const { type, children, expressions, projection_map: kept = [] } = operator
    if (type === 'LOGICAL_PROJECTION') return scannedColumn(children[0], referenceIn(expressions[index]))
    // Unnested values follow the columns of the input, so their indexes are out of range there.
    return scannedColumn(children[0], kept.length > 0 ? kept[index] : index)
  }
  const get = operator as Get
  if (get.type !== 'LOGICAL_GET') return undefined
  const position = get.projection_ids.length > 0 ? get.projection_ids[index] : index
  return get.names[get.column_indexes[position ?? -1]?.index ?? -1]
}

/** A plan with a NaN or an infinite constant is not valid JSON. */
export const parsePlan = (text: string): unknown =>
  JSON.parse(
    text.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"|(-?(?:nan|inf(?:inity)?))/gi, (token, name?: string) =>
      name ? 'null' : token
    )
  )

function intervalsOn(get: Get, column: string, type: string): readonly Interval[] {
  const indexOf = (key: number) => (get.table_filters_by_projection === true ? get.column_indexes[key]?.index : key)
  const own = get.table_filters.filters.filter(({ key }) => get.names[indexOf(key) ?? -1] === column)
  return own.map(({ value }) => intervalsOf(value, type)).reduce(intersection, all)
}

function intervalsOf(filter: Filter, type: string): readonly Interval[] {
  const children = (filter.child_filters ?? []).map((child) => intervalsOf(child, type))
  switch (filter.filter_type.replace('LEGACY_', '')) {
    case 'CONSTANT_COMPARISON':
      return compared(filter.comparison_type!, filter.constant!, type)
    case 'IN_FILTER':
      return filter.values!.flatMap((value) => compared('COMPARE_EQUAL', value, type))
    case 'OPTIONAL_FILTER':
      return filter.child_filter ? intervalsOf(filter.child_filter, type) : all
    case 'CONJUNCTION_AND':
      return children.reduce(intersection, all)
    case 'CONJUNCTION_OR':
      return children.length > 0 ? children.flat() : all
    default:
      return all
  }
}

function compared(comparison: string, constant: Constant, type: string): readonly Interval[] {
  const value = constant.value as number
  if (constant.type.id !== type || !Number.isSafeInteger(value)) return all
  const intervals: Partial<Record<string, Interval>> = {
    COMPARE_EQUAL: { min: value, max: value },
    COMPARE_GREATERTHAN: { min: value + 1, max: Infinity },
    COMPARE_GREATERTHANOREQUALTO: { min: value, max: Infinity },
    COMPARE_LESSTHAN: { min: -Infinity, max: value - 1 },
    COMPARE_LESSTHANOREQUALTO: { min: -Infinity, max: value }
  }
  const interval = intervals[comparison]
  return interval === undefined ? all : [interval]
}

function intersection(left: readonly Interval[], right: readonly Interval[]): readonly Interval[] {
  const pairs = left.flatMap((a) => right.map((b) => ({ min: Math.max(a.min, b.min), max: Math.min(a.max, b.max) })))
  return pairs.filter(({ min, max }) => min <= max)
}

/** Returns the smallest interval that covers all of `intervals`. If there are none, `min` is greater than `max`. */
export const hullOf = (intervals: readonly Interval[]): Interval =>
  intervals.reduce((a, b) => ({ min: Math.min(a.min, b.min), max: Math.max(a.max, b.max) }), {
    min: Infinity,
    max: -Infinity
  })
