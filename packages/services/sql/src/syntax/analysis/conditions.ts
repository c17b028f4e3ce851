import type { Expression } from '../tree.ts'
import { conjunctsOf } from '../walk.ts'
import { timestampOfNanos } from '../window-sql.ts'
import { microsOf } from '../windows.ts'
import type { Analyzer } from './analyzer.ts'
import { idsIn, readsOnly } from './ids.ts'
import { type Condition, idsOf, type JoinOf, type Relation, type ShiftedTime } from './relation.ts'
import { isVolatile, printScalar } from './resolve.ts'

type Operator = NonNullable<Condition['comparison']>['operator']

const operators: Readonly<Record<string, Operator>> = {
  COMPARE_EQUAL: '=',
  COMPARE_LESSTHAN: '<',
  COMPARE_LESSTHANOREQUALTO: '<=',
  COMPARE_GREATERTHAN: '>',
  COMPARE_GREATERTHANOREQUALTO: '>='
}

export const mirrored = { '=': '=', '<': '>', '<=': '>=', '>': '<', '>=': '<=' } as const

export const compare = (type: string, left: Expression, right: Expression): Expression => ({
  class: 'COMPARISON',
  type,
  alias: '',
  left,
  right
})

/** Splits a resolved condition into its parts. */
export async function conditionsOf(
  analyzer: Analyzer,
  condition: Expression | null,
  clause: string
): Promise<Condition[]> {
  const conditions: Condition[] = []
  for (const written of conjunctsOf(condition)) {
    const whole = await printScalar(analyzer, written, clause)
    await analyzer.typeOf(whole, written.query_location)
    // Splitting a BETWEEN evaluates its operand twice, so do not split it if the operand is volatile.
    const parts =
      written.class === 'BETWEEN' && !isVolatile(analyzer, written.input)
        ? [
            compare('COMPARE_GREATERTHANOREQUALTO', written.input, written.lower),
            compare('COMPARE_LESSTHANOREQUALTO', written.input, written.upper)
          ]
        : [written]
    for (const part of parts) conditions.push(await conditionOf(analyzer, part))
  }
  return conditions
}

async function conditionOf(analyzer: Analyzer, part: Expression): Promise<Condition> {
  const sql = await analyzer.print(part)
  const operator = operators[part.type]
  if (part.class !== 'COMPARISON' || !operator) return { sql }
  const operands = { left: await analyzer.print(part.left), right: await analyzer.print(part.right) }
  const types = [await analyzer.typeOf(operands.left), await analyzer.typeOf(operands.right)] as const
  const comparison = { operator, ...operands, types }
  if (idsIn(sql).length < 2) return { sql, comparison }
  const left = await shiftedTime(analyzer, part.left)
  const right = left && (await shiftedTime(analyzer, part.right))
  return { sql, comparison: left && right ? { ...comparison, times: [left, right] } : comparison }
}

async function shiftedTime(analyzer: Analyzer, expression: Expression): Promise<ShiftedTime | undefined> {
  const sql = await analyzer.print(expression)
  const type = await analyzer.typeOf(sql)
  if (!type.startsWith('TIMESTAMP') && type !== 'DATE') return undefined
  if (expression.class === 'FUNCTION' && ['+', '-'].includes(expression.function_name)) {
    const operands = expression.arguments.map((operand) => operand.expression)
    const sign = expression.function_name === '+' ? 1 : -1
    for (const [base, interval] of sign > 0 ? [operands, operands.toReversed()] : [operands]) {
      const micros = interval && (await microsOf(analyzer.db, interval))
      const inner = base && micros !== undefined ? await shiftedTime(analyzer, base) : undefined
      if (inner && micros !== undefined) return { time: inner.time, offset: inner.offset + sign * micros }
    }
  }
  return { time: asTimestamp(sql, type), offset: 0 }
}

export const asTimestamp = (sql: string, type: string): string =>
  type === 'TIMESTAMP' ? sql : type === 'TIMESTAMP_NS' ? timestampOfNanos(sql) : `CAST(${sql} AS TIMESTAMP)`

/**
 * Filters a relation. Conditions are pushed down into joins, so that a join can derive time bounds from them and keep
 * fewer rows.
 */
export function filtered(relation: Relation, conditions: readonly Condition[]): Relation {
  return conditions.reduce(withFilter, relation)
}

const withFilter = (input: Relation, condition: Condition): Relation =>
  pushDown(input, condition) ?? { kind: 'filter', input, condition }

/** Returns undefined if the condition cannot be pushed down into the relation. */
function pushDown(relation: Relation, condition: Condition): Relation | undefined {
  if (relation.kind === 'join') {
    if (relation.type !== 'FULL' && readsOnly(condition.sql, idsOf(relation.left)))
      return { ...relation, left: withFilter(relation.left, condition) }
    return relation.type === 'INNER' && !relation.isAsOf ? withJoinCondition(relation, condition) : undefined
  }
  if (relation.kind === 'over') {
    const limit = Math.min(upperBound(condition, relation.id), relation.limit ?? Infinity)
    return Number.isFinite(limit) ? { kind: 'filter', input: { ...relation, limit }, condition } : undefined
  }
  if (relation.kind !== 'filter' && relation.kind !== 'extend') return undefined
  const input = readsOnly(condition.sql, idsOf(relation.input)) ? pushDown(relation.input, condition) : undefined
  return input && { ...relation, input }
}

export function withJoinCondition(join: JoinOf, condition: Condition): JoinOf {
  if (join.type !== 'FULL' && !join.isAsOf) {
    if (readsOnly(condition.sql, idsOf(join.right))) return { ...join, right: withFilter(join.right, condition) }
    if (join.type === 'INNER' && readsOnly(condition.sql, idsOf(join.left)))
      return { ...join, left: withFilter(join.left, condition) }
  }
  return { ...join, conditions: [...join.conditions, condition] }
}

function upperBound({ comparison }: Condition, id: string): number {
  if (!comparison || (comparison.left !== id && comparison.right !== id)) return Infinity
  const [operator, bound] =
    comparison.left === id ? [comparison.operator, comparison.right] : [mirrored[comparison.operator], comparison.left]
  if (!/^\d+$/.test(bound) || operator.startsWith('>')) return Infinity
  return Number(bound) - (operator === '<' ? 1 : 0)
}
