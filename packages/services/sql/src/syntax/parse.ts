import type { Database } from '../engine/database.ts'
import { SqlError } from '../sql-error.ts'
import type { Expression, Query, Select } from './tree.ts'

type Parsed =
  | { readonly error: false; readonly statements: readonly { readonly node: Query }[] }
  | { readonly error: true; readonly error_type: string; readonly error_message: string; readonly position?: string }

/** Parses exactly one SELECT. Positions in the tree and in errors are indexes into `text`. */
export async function parseSelect(db: Database, text: string): Promise<Query> {
  const [row] = await db.rows<[string]>('SELECT json_serialize_sql($1::VARCHAR)::VARCHAR', [text])
  const bytes = Buffer.from(text)
  // DuckDB reports positions in bytes, and marks a missing position with a very large number.
  const indexOf = (offset: number): number | undefined => {
    if (offset > bytes.length) return undefined
    return bytes.length === text.length ? offset : bytes.toString('utf8', 0, offset).length
  }
  const parsed = JSON.parse(row?.[0] ?? '', (key, value: unknown) => {
    if (key === 'query_location') return indexOf(value as number)
    return key === 'query_location_length' ? undefined : value
  }) as Parsed
  if (parsed.error) {
    if (parsed.error_message.startsWith('Only SELECT'))
      throw new SqlError('unsupported', `Only SELECT is supported here.${adviceFor(text)}`)
    const position = parsed.position === undefined ? undefined : indexOf(Number(parsed.position))
    const message = parsed.error_message.replace(/^./, (first) => first.toUpperCase()).replace(/\.?$/, '.')
    throw new SqlError('syntax', message, position)
  }
  const [statement, ...others] = parsed.statements
  if (!statement) throw new SqlError('syntax', 'The statement is empty. Write a SELECT.', 0)
  if (others.length > 0) throw new SqlError('invalid', 'The text has several statements. Send one at a time.')
  return statement.node
}

function adviceFor(text: string): string {
  if (/^\s*INSERT\b/i.test(text)) return ' To write records, use `gregor produce` or CREATE STREAM.'
  return /\bPIVOT\b/i.test(text) ? ' For PIVOT, list the values with IN (…).' : ''
}

/** JavaScript writes 10.0 as 10, which DuckDB does not accept for a double. */
const wholeDoubles = /(?:"sample_rate"|"id":"DOUBLE","type_info":null\},"is_null":false,"value"):-?\d+(?=[,}])/g

export async function sqlOf(db: Database, query: Query): Promise<string> {
  const tree = JSON.stringify({ error: false, statements: [{ node: query, named_param_map: [] }] })
  const [row] = await db.rows<[string]>('SELECT json_deserialize_sql($1::JSON)', [
    tree.replaceAll(wholeDoubles, '$&.0')
  ])
  return row?.[0] ?? ''
}

const emptySelect: Select = {
  type: 'SELECT_NODE',
  modifiers: [],
  cte_map: { map: [] },
  select_list: [],
  from_table: { type: 'EMPTY', alias: '', sample: null },
  where_clause: null,
  group_expressions: [],
  group_sets: [],
  aggregate_handling: 'STANDARD_HANDLING',
  having: null,
  qualify: null,
  sample: null
}

/** Returns the text of an expression, without its alias. */
export async function sqlOfExpression(db: Database, expression: Expression): Promise<string> {
  const select = await sqlOf(db, { ...emptySelect, select_list: [{ ...expression, alias: '' }] })
  return select.slice('SELECT '.length)
}
