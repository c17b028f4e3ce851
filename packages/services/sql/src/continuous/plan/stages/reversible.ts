import { type ColumnTypes, substitute } from '../../../syntax/analysis/ids.ts'
import type { AggregateCall, Id } from '../../../syntax/analysis/relation.ts'
import { type Mergeable, type Part, splitAggregate } from './partials.ts'

/**
 * A part from which rows can also be taken out. Its expressions read three partial results of a group: `a` of the
 * earlier and the new rows together, `f` of the new rows alone, and `g` of the rows that are gone.
 */
export interface ReversiblePart extends Part {
  /** The value without the rows that are gone. By default, it stays as it is. */
  readonly remaining?: string
}

export interface Reversible extends Mergeable {
  readonly parts: readonly ReversiblePart[]
  /** The parts that an aggregate of a stream has too. */
  readonly basic: readonly Id[]
  /** The condition under which `remaining` may be wrong, so that the group must be computed from its rows. */
  readonly isStale?: string
}

export type NewIds = Pick<ColumnTypes, 'add' | 'of'>

const counts = new Set(['count', 'count_star'])
const sums = new Set(['count_if', 'countif', 'sum', 'avg', 'mean'])
const isGreatest = /^(?:max|bool_or|arg_?max(?:_null)?|max_by)$/
const isLeast = /^(?:min|bool_and|arg_?min(?:_null)?|min_by)$/

/**
 * Subtracting doubles leaves their rounding errors behind. So a sum of doubles is kept as a whole number of these
 * fractions, which is exact for all values from about 0.0002 to 4 billion.
 */
const SCALE = 'pow(2, 64)'
const fitsScale = (value: string): string => `(abs(${value}) < pow(2, 32) AND ${value} * ${SCALE} % 1 = 0)`

const isFloat = (type = ''): boolean => type === 'DOUBLE' || type === 'FLOAT'

/** Whether the call is a count or a sum that can be subtracted, and multiplied by a number of equal rows. */
export const isAdditive = ({ name, operands: [operand] }: AggregateCall): boolean =>
  counts.has(name) || (sums.has(name) && !['UHUGEINT', 'BIGNUM', 'INTERVAL'].includes(operand?.type ?? ''))

/** The number of rows that meet the condition. Each row stands for `weight` rows. */
export function countPart(id: Id, condition: string, weight: Id | undefined): ReversiblePart {
  return {
    id,
    partial: `${weight === undefined ? 'count(*)' : `sum(${weight})`} FILTER (${condition})`,
    merge: `CAST(coalesce(sum(${id}), 0) AS BIGINT)`,
    remaining: `a.${id} - coalesce(g.${id}, 0)`
  }
}

/** Splits an aggregate for which `isMergeable` holds. The `weight` of a row affects only additive aggregates. */
export function reversible(types: NewIds, call: AggregateCall, weight?: Id): Reversible {
  const split = splitAggregate(types, call)
  const basic = split.parts.map(({ id }) => id)
  if (isAdditive(call)) return { ...additive(types, call, split, weight), basic }
  const [first, last] = [basic[0]!, basic.at(-1)!]
  const beats = isGreatest.test(call.name) ? '>' : isLeast.test(call.name) ? '<' : undefined
  // A new row can stand in for one that is gone, unless the aggregate returns another column of that row.
  const isReplaced = basic.length === 1 && (beats !== undefined || call.name === 'any_value')
  const isHarmless = [
    `g.${last} IS NULL`,
    ...(beats === undefined ? [] : [`a.${last} ${beats} g.${last}`]),
    ...(isReplaced ? [`f.${first} = a.${first}`] : [])
  ]
  return { ...split, basic, isStale: `(${isHarmless.join(' OR ')}) IS NOT TRUE` }
}

function additive(
  types: NewIds,
  { name, operands: [operand], filter = 'true' }: AggregateCall,
  { parts, result }: Mergeable,
  weight: Id | undefined
): Omit<Reversible, 'basic'> {
  const total = parts[0]!
  // The operand is not evaluated for a row that the FILTER leaves out.
  const hasValue = operand === undefined ? filter : `CASE WHEN ${filter} THEN (${operand.sql}) IS NOT NULL END`
  if (counts.has(name)) return { parts: [countPart(total.id, hasValue, weight)], result }

  // The count tells a sum that has become 0 from one that has become NULL.
  const count = countPart(parts[1]?.id ?? types.add('BIGINT'), hasValue, weight)
  const sumOf = (value: string): string =>
    `sum(${value}${weight === undefined ? '' : ` * ${weight}`}) FILTER (${filter})`
  const exact = (id: Id, value: string): ReversiblePart => ({
    id,
    partial: sumOf(value),
    merge: `CAST(sum(${id}) AS ${types.of(id)})`,
    remaining: `CASE WHEN ${count.remaining} > 0 THEN a.${id} - coalesce(g.${id}, 0) END`
  })
  const value = name.startsWith('count') ? `CAST(${operand!.sql} AS BOOLEAN)` : operand!.sql
  if (name.startsWith('count') || !isFloat(operand!.type))
    return { parts: [exact(total.id, `CAST(${value} AS ${types.of(total.id)})`), count], result }

  const double = `CAST(${value} AS DOUBLE)`
  const scaled = exact(
    types.add('HUGEINT'),
    `CASE WHEN ${fitsScale(double)} THEN CAST(${double} * ${SCALE} AS HUGEINT) END`
  )
  const rest = { ...total, partial: sumOf(`CASE WHEN NOT ${fitsScale(double)} THEN ${double} END`) }
  const unscaled = `${scaled.id}::DOUBLE / ${SCALE}`
  const sum = `coalesce(${rest.id} + ${unscaled}, ${rest.id}, ${unscaled})`
  return {
    parts: [rest, count, scaled],
    result: substitute(result, (id) => (id === rest.id ? sum : undefined)),
    isStale: `g.${rest.id} IS NOT NULL`
  }
}
