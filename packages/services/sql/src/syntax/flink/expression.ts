import type { Database } from '../../engine/database.ts'
import { quoteName, quoteText } from '../../engine/quote.ts'
import { parseType, typeText } from '../../engine/types.ts'
import { familyOf, flinkName, flinkType, intervalLiteral, untranslatable } from '../../flink/dialect.ts'
import { callText, castText, findTranslation } from '../../flink/functions.ts'
import { SqlError } from '../../sql-error.ts'
import { columnRef, functionCall } from '../build.ts'
import { sqlOfExpression } from '../parse.ts'
import type { Case, ColumnRef, Expression, FunctionCall, Operator, Order, WindowCall } from '../tree.ts'
import { expressionsIn, mapExpressions } from '../walk.ts'
import { type Context, isNamed, type Relation, type Value } from './relation.ts'

export interface Scope {
  readonly context: Context
  readonly from: Relation
  /** The select list, whose aliases the other clauses may use. */
  readonly items: readonly Expression[]
}

const comparisons: Readonly<Record<string, string>> = {
  COMPARE_EQUAL: '=',
  COMPARE_NOTEQUAL: '<>',
  COMPARE_LESSTHAN: '<',
  COMPARE_LESSTHANOREQUALTO: '<=',
  COMPARE_GREATERTHAN: '>',
  COMPARE_GREATERTHANOREQUALTO: '>=',
  COMPARE_DISTINCT_FROM: 'IS DISTINCT FROM',
  COMPARE_NOT_DISTINCT_FROM: 'IS NOT DISTINCT FROM'
}

export async function translateAll(scope: Scope, nodes: readonly Expression[]): Promise<Value[]> {
  const values: Value[] = []
  for (const node of nodes) values.push(await translate(scope, node))
  return values
}

export async function translate(scope: Scope, node: Expression): Promise<Value> {
  if (isLiteral(node)) return literalOf(scope.context.db, await sqlOfExpression(scope.context.db, node))
  if (node.class === 'COLUMN_REF') return columnOf(scope, node)
  if (node.class === 'FUNCTION') return callOf(scope, node)
  if (node.class === 'CONJUNCTION' || node.class === 'OPERATOR') return operatorOf(scope, node)
  if (node.class === 'CASE') return caseOf(scope, node)
  if (node.class === 'WINDOW') return rankOf(scope, node)
  if (node.class === 'COMPARISON')
    return condition(await comparable(scope, [node.left, node.right]), (a, b) => `${a} ${comparisons[node.type]} ${b}`)
  if (node.class === 'BETWEEN')
    return condition(
      await comparable(scope, [node.input, node.lower, node.upper]),
      (a, b, c) => `${a} BETWEEN ${b} AND ${c}`
    )
  if (node.class !== 'CAST') throw untranslatable(`this ${node.class.toLowerCase()} expression`, node.query_location)
  const operand = await translate(scope, node.child)
  const type = await typeOf(scope, node, [node.child], [operand])
  const sql = castText(operand, type)
  if (sql === undefined) throw untranslatable(`a cast from ${operand.type} to ${type}`, node.query_location)
  return sql === operand.sql ? operand : derived([operand], sql, type)
}

/** Includes typed literals and intervals, which the parser turns into casts and calls. */
function isLiteral(node: Expression): boolean {
  if (node.class === 'CAST') return isLiteral(node.child)
  if (node.class !== 'FUNCTION') return node.class === 'CONSTANT'
  const isInterval = /^(?:to_(?:milliseconds|seconds|minutes|hours|days|weeks)|trunc)$/.test(node.function_name)
  return isInterval && node.arguments.every(({ expression }) => isLiteral(expression))
}

async function literalOf(db: Database, text: string): Promise<Value> {
  const [[type, constant]] = (await db.rows(`SELECT typeof(${text}), (${text})::VARCHAR`)) as [[string, string | null]]
  const family = familyOf(type)
  if (constant === null) return { sql: family === 'null' ? 'NULL' : `CAST(NULL AS ${flinkType(type)})`, type }
  if (family === 'text') return { sql: quoteText(constant), type, constant }
  if (family === 'boolean' || family === 'decimal' || type === 'INTEGER') return { sql: constant, type, constant }
  if (family === 'timestamp') return { sql: `TIMESTAMP ${quoteText(constant.replace(/\+00$/, ''))}`, type, constant }
  if (family !== 'interval') return { sql: `CAST(${quoteText(constant)} AS ${flinkType(type)})`, type, constant }
  const [[seconds]] = (await db.rows(`SELECT epoch(${text})`)) as [[number]]
  if (/month|year|\.\d{4}/.test(constant)) throw untranslatable(`the interval "${constant}"`)
  const spanMs = Math.round(seconds * 1000)
  return { sql: intervalLiteral(spanMs), type, constant: String(spanMs) }
}

async function columnOf(scope: Scope, node: ColumnRef): Promise<Value> {
  const [first, second, ...rest] = node.column_names as [string, ...string[]]
  const { fields } = scope.from
  const qualified = second && fields.find(({ table, name }) => isNamed(table, first) && isNamed(name, second))
  if (qualified) return rest.reduce(memberOf, qualified.value())
  const members = node.column_names.slice(1)
  const field = fields.find(({ name }) => isNamed(name, first))
  if (field) return members.reduce(memberOf, field.value())
  const item = scope.items.find(({ alias }) => isNamed(alias, first))
  if (item === undefined)
    throw new SqlError('not-found', `There is no column ${node.column_names.join('.')}.`, node.query_location)
  return members.reduce(
    memberOf,
    await translate({ ...scope, items: scope.items.filter((other) => other !== item) }, item)
  )
}

function memberOf(value: Value, wanted: string): Value {
  const type = parseType(value.type)
  const member = type.kind === 'struct' ? type.members.find(({ name }) => isNamed(name, wanted)) : undefined
  if (member === undefined) throw untranslatable(`the field ${wanted} of a ${value.type}`)
  return (
    value.members?.get(member.name) ?? derived([value], `${value.sql}.${flinkName(member.name)}`, typeText(member.type))
  )
}

const derived = (operands: readonly Value[], sql: string, type: string): Value => ({
  sql,
  type,
  isAggregate: operands.some(({ isAggregate }) => isAggregate)
})

const condition = (operands: readonly Value[], text: (...operands: string[]) => string): Value =>
  derived(operands, `(${text(...operands.map(({ sql }) => sql))})`, 'BOOLEAN')

/** DuckDB converts a string literal to the type of the other operands. Flink would do so by other rules, or not at all. */
async function comparable(scope: Scope, nodes: readonly Expression[]): Promise<Value[]> {
  const values = await translateAll(scope, nodes)
  const other = values.find(({ type }) => type !== 'VARCHAR' && familyOf(type) !== 'null')
  for (const [index, { type, constant }] of values.entries()) {
    if (other === undefined || type !== 'VARCHAR') continue
    if (constant === undefined)
      throw untranslatable(`a comparison of VARCHAR with ${other.type}`, nodes[0]!.query_location)
    values[index] = await literalOf(scope.context.db, `${quoteText(constant)}::${other.type}`)
  }
  return values
}

/** Asks DuckDB for the type of an expression whose operands have known types. */
async function typeOf(
  scope: Scope,
  node: Expression,
  children: readonly Expression[],
  operands: readonly Value[]
): Promise<string> {
  const { db } = scope.context
  const replaced = mapExpressions(node, (child) => {
    const index = children.indexOf(child)
    return index < 0 || isLiteral(child) ? undefined : columnRef(String(index))
  })
  const columns = operands.map(({ type }, index) => `, NULL::${type} AS ${quoteName(String(index))}`)
  const [column] = await db.columnsOf(
    `SELECT ${await sqlOfExpression(db, replaced)} FROM (SELECT 0 AS none${columns.join('')})`
  )
  return column!.type
}

/** If the call represents an operator, `written` is the operator expression in the form that DuckDB accepts. */
async function callOf(
  scope: Scope,
  node: FunctionCall,
  written: Expression = { ...node, filter: null }
): Promise<Value> {
  const name = node.function_name.toLowerCase()
  const children = node.arguments.map(({ expression }) => expression)
  const hasLambda = expressionsIn(children).some((child) => child.class === 'LAMBDA')
  if (hasLambda || node.schema !== '' || node.order_bys.orders.length > 0 || node.arguments.some((given) => given.name))
    throw untranslatable(`this call of ${name}`, node.query_location)
  const operands = await translateAll(scope, children)
  const translation = findTranslation(name, operands)
  if (translation === undefined) {
    const types = operands.map(({ type, constant, sql }) => (constant === undefined ? type : sql))
    throw untranslatable(`${name}(${types.join(', ')})`, node.query_location)
  }
  const type = await typeOf(scope, written, children, operands)
  const filter = node.filter ? (await translate(scope, node.filter)).sql : undefined
  const value = derived(
    operands,
    callText(translation, { operands, resultType: type, isDistinct: node.distinct, filter }),
    type
  )
  if (translation.isAggregate) return { ...value, isAggregate: true }
  const [time, interval] = operands
  if (time?.origin === undefined || interval?.type !== 'INTERVAL') return value
  const shiftMs = time.origin.shiftMs + Number(interval.constant) * (name === '-' ? -1 : 1)
  return { ...value, origin: { ...time.origin, shiftMs } }
}

async function operatorOf(scope: Scope, node: Operator): Promise<Value> {
  const { type, children } = node
  if (type === 'OPERATOR_COALESCE') return callOf(scope, functionCall('coalesce', ...children), node)
  if (type === 'ARRAY_EXTRACT') return callOf(scope, functionCall('list_extract', ...children))
  if (type === 'COMPARE_IN')
    return condition(await comparable(scope, children), (a, ...list) => `${a} IN (${list.join(', ')})`)
  const operands = await translateAll(scope, children)
  if (type === 'STRUCT_EXTRACT') return memberOf(operands[0]!, operands[1]!.constant!)
  if (type === 'OPERATOR_NOT') return condition(operands, (a) => `NOT ${a}`)
  if (type === 'OPERATOR_IS_NULL') return condition(operands, (a) => `${a} IS NULL`)
  if (type === 'OPERATOR_IS_NOT_NULL') return condition(operands, (a) => `${a} IS NOT NULL`)
  if (node.class === 'CONJUNCTION')
    return condition(operands, (...all) => all.join(type.endsWith('AND') ? ' AND ' : ' OR '))
  throw untranslatable(type.replace(/^OPERATOR_/, ''), node.query_location)
}

async function caseOf(scope: Scope, node: Case): Promise<Value> {
  const children = [...node.case_checks.flatMap((check) => [check.when_expr, check.then_expr]), node.else_expr]
  const operands = await translateAll(scope, children)
  const parts = operands.map(
    ({ sql }, at) => `${at === children.length - 1 ? 'ELSE' : at % 2 ? 'THEN' : 'WHEN'} ${sql}`
  )
  return derived(operands, `CASE ${parts.join(' ')} END`, await typeOf(scope, node, children, operands))
}

/** Flink recognizes an operator as windowed only if it is keyed by both the window start and the window end. */
export function keysOf({ context, from }: Scope, values: readonly Value[]): { keys: string[]; isWindowed: boolean } {
  const { window_start: start, window_end: end } = from.carried
  const isWindowed = start !== undefined && end !== undefined && values.some(({ windowBound }) => windowBound)
  context.findings.reachesMs.push(isWindowed ? from.window!.spanMs : Infinity)
  return { keys: [...new Set([...(isWindowed ? [start, end] : []), ...values.map(({ sql }) => sql)])], isWindowed }
}

async function rankOf(scope: Scope, node: WindowCall): Promise<Value> {
  if (node.function_name !== 'row_number' || node.orders.length === 0)
    throw untranslatable(`${node.function_name}() OVER (…)`, node.query_location)
  const partitions = await translateAll(scope, node.partitions)
  const { window_start: start, window_end: end } = scope.from.carried
  // Use the original window bound columns, because Flink would not recognize the window through a copy of them.
  const bounds = { start, end }
  const own = partitions.map((value) => ({
    ...value,
    sql: (value.windowBound && bounds[value.windowBound]) ?? value.sql
  }))
  const { keys } = keysOf(scope, own)
  const partition = keys.length === 0 ? '' : `PARTITION BY ${keys.join(', ')} `
  return {
    sql: `ROW_NUMBER() OVER (${partition}ORDER BY ${await orderText(scope, node.orders)})`,
    type: 'BIGINT',
    isRank: true
  }
}

/** By default, Flink sorts NULL before all values, and DuckDB always puts it last. */
export async function orderText(scope: Scope, orders: readonly Order[]): Promise<string> {
  const values = await translateAll(
    scope,
    orders.map(({ expression }) => expression)
  )
  const texts = orders.map(({ type, null_order: nulls }, index) => {
    const direction = type === 'DESCENDING' ? 'DESC' : 'ASC'
    return `${values[index]!.sql} ${direction} ${nulls === 'NULLS FIRST' ? nulls : 'NULLS LAST'}`
  })
  return texts.join(', ')
}
