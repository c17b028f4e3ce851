import { SqlError } from '../sql-error.ts'
import type { Query } from './tree.ts'
import { expressionsIn, tableRefsIn } from './walk.ts'

/**
 * DuckDB leaves its spill directory open to the functions that read files, and `query` runs any text. So only table
 * functions that compute rows from their arguments are allowed, besides Gregor's own.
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

/** Throws if a query calls a function that could reach anything but topics. */
export function checkSelect(query: Query): void {
  for (const table of tableRefsIn(query)) {
    if (table.type !== 'TABLE_FUNCTION' || tableFunctions.has(table.function.function_name.toLowerCase())) continue
    const message = `The table function ${table.function.function_name} is not available. These are: ${[...tableFunctions].join(', ')}.`
    throw new SqlError('forbidden', message, table.query_location)
  }
  for (const expression of expressionsIn(query)) {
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
