import { SqlError } from '../sql-error.ts'
import type { Expression, Query } from './tree.ts'
import { expressionsIn, isQuery, tableRefsIn, walk } from './walk.ts'

/**
 * DuckDB's file-reading functions can still access its spill directory, and the `query` function runs arbitrary SQL. So
 * only table functions that compute rows from their arguments are allowed, besides Gregor's own.
 */
const tableFunctions = new Set(
  'history latest tumble hop session range generate_series unnest repeat json_each json_tree'.split(' ')
)

/** These functions reveal settings or internal tables, or bind SQL text that this check cannot see. */
const refusedFunctions = new Set([
  'current_setting',
  'current_query',
  'getvariable',
  'json_serialize_plan',
  'write_log',
  'pg_get_viewdef',
  'pg_get_constraintdef',
  'get_block_size'
])

const readingQueries = new Set(['SELECT_NODE', 'SET_OPERATION_NODE', 'RECURSIVE_CTE_NODE'])

/**
 * Where a CTE is not in scope, as in the anchor of a recursive query, DuckDB resolves its name as a catalog view and
 * then as a file.
 */
const reservedName = /^(?:pg|duckdb|pragma|sqlite)_|^__|[./\\]/

function checkQueries(root: Query): void {
  walk(root, (node) => {
    if (!isQuery(node)) return
    // The parser accepts COPY, INSERT and DELETE in a WITH clause as part of a SELECT.
    if (!readingQueries.has(node.type)) throw new SqlError('forbidden', 'Only SELECT is allowed in a WITH clause.')
    const reserved = node.cte_map.map.find(({ key }) => reservedName.test(key.toLowerCase()))
    if (reserved) throw new SqlError('invalid', `The name ${reserved.key} is reserved. Use another name after WITH.`)
  })
}

const timeWithOffset = /^\d{4}-\d\d-\d\d[T ][\d:.]+ ?[+-](?!00(?::?00)?$)\d\d(?::?\d\d)?$/

/**
 * Rejects time literals that have a UTC offset. DuckDB ignores the UTC offset when it casts a string to TIMESTAMP,
 * whereas Gregor applies it when decoding records.
 */
function checkTimeLiterals(expression: Expression): void {
  let operands: readonly Expression[] = []
  if (expression.class === 'COMPARISON') operands = [expression.left, expression.right]
  else if (expression.class === 'BETWEEN') operands = [expression.lower, expression.upper]
  else if (expression.class === 'OPERATOR' && expression.type.endsWith('_IN')) operands = expression.children
  else if (expression.class === 'CAST' && /^timestamp$/i.test(expression.type_expr.type_name))
    operands = [expression.child]
  for (const operand of operands) {
    if (operand.class !== 'CONSTANT' || !timeWithOffset.test(operand.literal.text)) continue
    const message = `A TIMESTAMP would ignore this UTC offset. Write TIMESTAMPTZ '${operand.literal.text}', or add ::VARCHAR to compare text.`
    throw new SqlError('invalid', message, operand.query_location)
  }
}

/** Throws if a query calls a function that could access anything other than topics. */
export function checkSelect(query: Query): void {
  checkQueries(query)
  for (const table of tableRefsIn(query)) {
    if (table.type !== 'TABLE_FUNCTION' || tableFunctions.has(table.function.function_name.toLowerCase())) continue
    const message = `The table function ${table.function.function_name} is not available. These are: ${[...tableFunctions].join(', ')}.`
    throw new SqlError('forbidden', message, table.query_location)
  }
  for (const expression of expressionsIn(query)) {
    checkTimeLiterals(expression)
    if (expression.class === 'PARAMETER')
      throw new SqlError(
        'unsupported',
        'Parameters are not supported. Write the value itself.',
        expression.query_location
      )
    if (expression.class !== 'FUNCTION' || !refusedFunctions.has(expression.function_name.toLowerCase())) continue
    throw new SqlError(
      'forbidden',
      `The function ${expression.function_name} is not available.`,
      expression.query_location
    )
  }
}
