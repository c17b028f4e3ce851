import { mirrored } from '../../../syntax/analysis/conditions.ts'
import { idsIn, isId, readsOnly } from '../../../syntax/analysis/ids.ts'
import { type Condition, type Id, idsOf, type JoinOf } from '../../../syntax/analysis/relation.ts'
import { allTrue } from '../fragments.ts'
import { type Stage, union, within, without } from '../stage.ts'

export type Comparison = NonNullable<Condition['comparison']>

export interface Side {
  readonly stage: Stage
  readonly ids: readonly Id[]
}

/** Rows can only match if `right - left` is between `lower` and `upper` microseconds. */
export interface Bound {
  readonly left: string
  readonly right: string
  readonly lower: number
  readonly upper: number
}

/** The parts of the condition of an ASOF join. `leftTime` and `rightTime` are the operands of `time` as TIMESTAMPs. */
export interface AsOf {
  readonly equalities: readonly Comparison[]
  readonly time: Comparison
  readonly leftTime: string
  readonly rightTime: string
}

/** A join whose inputs have been compiled. */
export interface Sides {
  readonly type: JoinOf['type']
  readonly left: Side
  readonly right: Side
  readonly on: string
  /** The conditions that compare the two sides, normalized so that the left operand refers to the left side. */
  readonly comparisons: readonly Comparison[]
  /** In a view, the bounds between columns by which stored rows can be found. Rows are sorted by the first one. */
  readonly bounds: readonly Bound[]
}

export function sidesOf(join: JoinOf, leftStage: Stage, rightStage: Stage): Sides {
  const [left, right] = [
    { stage: leftStage, ids: [...idsOf(join.left), ...hiddenIds(leftStage)] },
    { stage: rightStage, ids: [...idsOf(join.right), ...hiddenIds(rightStage)] }
  ]
  const reads = (sql: string, side: Side): boolean => idsIn(sql).length > 0 && readsOnly(sql, side.ids)
  const comparisons = join.conditions
    .flatMap(({ comparison }) => (comparison ? [comparison, turned(comparison)] : []))
    .filter((comparison) => reads(comparison.left, left) && reads(comparison.right, right))
  return { type: join.type, left, right, on: allTrue(join.conditions), comparisons, bounds: [] }
}

const turned = ({ operator, left, right, types, times }: Comparison): Comparison => ({
  types: [types[1], types[0]],
  operator: mirrored[operator],
  left: right,
  right: left,
  ...(times && { times: [times[1], times[0]] })
})

export const swapped = (sides: Sides): Sides => ({
  ...sides,
  left: sides.right,
  right: sides.left,
  comparisons: sides.comparisons.map(turned),
  bounds: sides.bounds.map(({ left, right, lower, upper }) => ({
    left: right,
    right: left,
    lower: -upper,
    upper: -lower
  }))
})

/** The columns that one side must provide. */
export const columnsOf = (side: Side, { on }: Sides, ...needed: readonly (readonly Id[])[]): Id[] =>
  within(union(...needed, idsIn(on)), side.ids)

/** The columns that a stage may have although the query does not name them. */
const hiddenIds = ({ origin, keys, windows }: Stage): Id[] => [
  ...keys.flat(),
  ...windows.map(({ id }) => id),
  ...(origin ? [origin.timestamp, origin.key, origin.isKeyEscaped, origin.partition, origin.offset] : [])
]

export const joinSql = ({ type, on }: Sides, left: string, right: string): string =>
  `(FROM ${left} l ${type} JOIN ${right} r ON ${on})`

/** Returns the sets of columns that identify a row of the join, with the shortest first. */
export function joinKeys(sides: Sides): (readonly Id[])[] {
  const { type, left, right } = sides
  if (type === 'SEMI' || type === 'ANTI') return [...left.stage.keys]
  if (type === 'FULL') return []
  const equalities = sides.comparisons.filter(({ operator }) => operator === '=')
  // A column that the join equates with the other side is redundant in a key. This does not hold if the comparison
  // casts the column, because '1' and '01' both equal 1.
  const determined = (key: 'left' | 'right'): Id[] =>
    equalities
      .filter((equality) => isId(equality[key]) && equality.types[0] === equality.types[1])
      .map((equality) => equality[key])
  return left.stage.keys
    .flatMap((a) =>
      right.stage.keys.flatMap((b) => [
        union(a, without(b, determined('right'))),
        ...(type === 'INNER' ? [union(without(a, determined('left')), b)] : []),
        union(a, b)
      ])
    )
    .sort((a, b) => a.length - b.length)
}
