import type { ColumnTypes } from '../../../syntax/analysis/ids.ts'
import type { AggregateCall, Id } from '../../../syntax/analysis/relation.ts'

/** A stored partial result of an aggregate, into which new rows can be merged. */
export interface Part {
  readonly id: Id
  /** Aggregates the new rows of a group. */
  readonly partial: string
  /** Aggregates the stored value and the new one. */
  readonly merge: string
}

export interface Mergeable {
  readonly parts: readonly Part[]
  /** The expression that computes the result from the parts. */
  readonly result: string
}

const summed = new Set(['count', 'count_star', 'count_if', 'countif', 'sum'])
const selfMerging = new Set(
  'min max bool_and bool_or bit_and bit_or bit_xor product fsum kahan_sum sumkahan'.split(' ')
)
const extremes = new Map([
  ...['arg_max', 'argmax', 'max_by', 'arg_max_null'].map((name) => [name, 'max'] as const),
  ...['arg_min', 'argmin', 'min_by', 'arg_min_null'].map((name) => [name, 'min'] as const)
])
const spreads = new Set(['var_pop', 'var_samp', 'variance', 'stddev', 'stddev_pop', 'stddev_samp'])

export const MERGEABLE_NAMES =
  'count, sum, min, max, avg, stddev, variance, arg_min, arg_max, any_value, bool_and and bool_or'

const isNumber = (type = ''): boolean =>
  /^(?:U?(?:TINY|SMALL|BIG|HUGE)INT|U?INTEGER|FLOAT|DOUBLE|DECIMAL\([\d, ]+\))$/.test(type)

/** Whether the aggregate returns one of several values that are equally right. */
export const mayTie = ({ name }: Pick<AggregateCall, 'name'>): boolean =>
  name === 'any_value' || (extremes.has(name) && !name.endsWith('_null'))

/** DISTINCT does not change the smallest or largest value. */
export const needsDistinctValues = ({ name, isDistinct }: AggregateCall): boolean =>
  isDistinct && name !== 'min' && name !== 'max'

export function isMergeable(call: AggregateCall): boolean {
  const { name, operands } = call
  if (call.isOrdered) return false
  if (extremes.has(name)) return operands.length === 2 && !call.isDistinct
  if (operands.length > 1 || (needsDistinctValues(call) && operands.length === 0)) return false
  if (name === 'avg' || name === 'mean' || spreads.has(name)) return isNumber(operands[0]?.type)
  return summed.has(name) || selfMerging.has(name) || name === 'any_value'
}

/** The position of each row's record, as one number. */
export interface Places {
  readonly sql: string
  /** Returns a column that saved state may lack. */
  readonly add: () => Id
}

/** Splits an aggregate for which `isMergeable` holds. The caller removes repeated values for DISTINCT. */
export function splitAggregate(
  types: Pick<ColumnTypes, 'add' | 'of'>,
  { id, name, operands, filter }: AggregateCall,
  places?: Places
): Mergeable {
  const [value = '', order = ''] = operands.map(({ sql }) => sql)
  const over = (call: string, extra?: string): string => {
    const conditions = [filter, extra].filter((condition) => condition !== undefined)
    return conditions.length > 0 ? `${call} FILTER (${conditions.map((sql) => `(${sql})`).join(' AND ')})` : call
  }
  const part = (type: string, partial: string, merge: (own: Id) => string): Part => {
    const own = types.add(type)
    return { id: own, partial, merge: `CAST(${merge(own)} AS ${type})` }
  }
  const sum = (own: Id): string => `sum(${own})`
  const extreme = extremes.get(name)
  const hasValue = `(${value}) IS NOT NULL`

  /**
   * Chooses a value by `pick`. In a tie the first place wins, and then the value itself decides, so that the choice does
   * not depend on how the records are divided into steps.
   */
  function choice(pick: 'min' | 'max', best?: Part): Mergeable {
    const place = places?.add()
    const sign = pick === 'max' ? '-' : ''
    // A value that was saved without its place came before all others.
    const saved = `coalesce(${place}, -1)`
    const rankOf = (by: string | undefined, at: string | undefined, last: string): string =>
      `row(${[by, places && `${sign}${at}`, last].filter(Boolean).join(', ')})`
    const chosen = types.add(types.of(id))
    const partial = (of: string): string =>
      over(
        `arg_${pick}(${of}, ${rankOf(best && order, places?.sql, value)})`,
        best ? `${hasValue} AND (${order}) IS NOT NULL` : hasValue
      )
    const merge = (of: string): string =>
      `arg_${pick}(${of}, ${rankOf(best?.id, saved, chosen)}) FILTER (${chosen} IS NOT NULL)`
    const parts = [
      { id: chosen, partial: partial(value), merge: `CAST(${merge(chosen)} AS ${types.of(id)})` },
      ...(best ? [best] : []),
      ...(places ? [{ id: place!, partial: partial(places.sql), merge: merge(saved) }] : [])
    ]
    return { parts, result: chosen }
  }

  if (name === 'any_value') return choice('min')
  if (extreme) {
    // Rows whose value is NULL are ignored, except by the functions whose names end in _null.
    const competes = name.endsWith('_null') ? undefined : hasValue
    const best = part(operands[1]?.type ?? '', over(`${extreme}(${order})`, competes), (own) => `${extreme}(${own})`)
    if (competes !== undefined) return choice(extreme, best)
    const chosen = part(types.of(id), over(`${name}(${value}, ${order})`), (own) => `${name}(${own}, ${best.id})`)
    return { parts: [chosen, best], result: chosen.id }
  }
  if (summed.has(name) || selfMerging.has(name)) {
    const only = part(types.of(id), over(`${name}(${value})`), summed.has(name) ? sum : (own) => `${name}(${own})`)
    return { parts: [only], result: name === 'count' || name === 'count_star' ? `coalesce(${only.id}, 0)` : only.id }
  }
  const count = part('BIGINT', over(`count(${value})`), sum)
  if (!spreads.has(name)) {
    const type = operands[0]?.type ?? ''
    const exact = type.startsWith('DECIMAL') ? type.replace(/\(\d+/, '(38') : 'HUGEINT'
    const total = part(type === 'FLOAT' || type === 'DOUBLE' ? 'DOUBLE' : exact, over(`sum(${value})`), sum)
    return { parts: [total, count], result: `(${total.id}::DOUBLE / nullif(${count.id}, 0))` }
  }
  // This is Chan's formula for merging two variances. A sum of squares would lose precision if the variance is small.
  const n = count.id
  const mean = part('DOUBLE', over(`avg(${value})`), (own) => `sum(${own} * ${n}) / nullif(sum(${n}), 0)`)
  const between = `pow(x.mean - y.mean, 2) * x.n * y.n / (x.n + y.n)`
  const both = `{n: x.n + y.n, mean: (x.mean * x.n + y.mean * y.n) / (x.n + y.n), squares: x.squares + y.squares + ${between}}`
  const squares = part(
    'DOUBLE',
    `${over(`var_pop(${value})`)} * ${count.partial}`,
    (own) =>
      `list_reduce(list({n: ${n}::DOUBLE, mean: ${mean.id}, squares: ${own}}) FILTER (${n} > 0), lambda x, y: ${both}).squares`
  )
  const variance = `(${squares.id} / nullif(greatest(${n} - ${name.endsWith('_pop') ? 0 : 1}, 0), 0))`
  return { parts: [count, mean, squares], result: name.startsWith('stddev') ? `sqrt(${variance})` : variance }
}
