import { SqlError } from '../sql-error.ts'
import { baseTable, subqueryRef } from './build.ts'
import type { Expression, TableFunction, TableRef } from './tree.ts'

export interface TopicUse {
  readonly topic: string
  /** Set by `latest(topic)` and `history(topic)`. */
  readonly mode?: 'latest' | 'history'
}

/** Returns the topic that a table reference reads. `commonTables` has the lowercase names that WITH has defined. */
export function topicUseOf(table: TableRef, commonTables: { has(name: string): boolean }): TopicUse | undefined {
  if (table.type === 'BASE_TABLE') {
    const { path } = table.qualified_name
    return path.length === 1 && commonTables.has(table.table_name.toLowerCase()) ? undefined : { topic: path.join('.') }
  }
  if (table.type !== 'TABLE_FUNCTION') return undefined
  const mode = table.function.function_name.toLowerCase()
  if (mode !== 'latest' && mode !== 'history') return undefined
  const [first, ...others] = table.function.arguments
  const topic = first && others.length === 0 ? nameIn(first.expression) : undefined
  if (topic !== undefined) return { topic, mode }
  throw new SqlError('invalid', `${mode} takes the name of one topic, as in ${mode}(orders).`, table.query_location)
}

function nameIn(expression: Expression): string | undefined {
  if (expression.class === 'COLUMN_REF') return expression.column_names.join('.')
  return expression.class === 'CONSTANT' && expression.literal.kind === 'STRING' ? expression.literal.text : undefined
}

/**
 * The parser reads the table in `tumble(table, …)` as an expression. This function converts that expression to a table
 * reference.
 */
export function tableArgument(expression: Expression): TableRef | undefined {
  const position = expression.query_location === undefined ? {} : { query_location: expression.query_location }
  const name = nameIn(expression)
  if (name !== undefined) return { ...baseTable(name, expression.alias), ...position }
  if (expression.class === 'SUBQUERY') return subqueryRef(expression.subquery.node, '')
  if (expression.class !== 'FUNCTION' || expression.is_operator) return undefined
  const call: TableFunction = {
    type: 'TABLE_FUNCTION',
    alias: '',
    sample: null,
    function: expression,
    column_name_alias: [],
    with_ordinality: 'WITHOUT_ORDINALITY'
  }
  return { ...call, ...position }
}
