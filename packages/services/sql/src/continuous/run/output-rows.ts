import type { Column } from '../../engine/database.ts'
import { quoteName } from '../../engine/quote.ts'
import { jsonArrayOf, jsonObjectOf, keyArrayOf } from '../../engine/row-json.ts'
import type { Plan } from '../plan/plan.ts'
import type { QueryKind } from '../query-config.ts'
import { keyText } from './state-format.ts'
import { canonical, keyColumnsOf } from './tables.ts'

/** Returns the SELECT that turns the results of a step into records for `PackedRows`. */
export function recordsSelect(plan: Plan, kind: QueryKind): string {
  const value = jsonObjectOf(plan.output.columns)
  const time = 'CASE WHEN isfinite(__timestamp) AND epoch_ms(__timestamp) >= 0 THEN epoch_ms(__timestamp) END'
  if (kind === 'stream') return `SELECT __key, ${value}, ${time}, __partition FROM (${plan.output.select})`
  // A view's records are timestamped when they are written. Event times would make the order of a key's versions
  // ambiguous.
  return `SELECT ${viewKey(plan)}, CASE WHEN NOT __deleted THEN ${value} END, NULL, NULL FROM (${plan.output.select})`
}

/** Like `recordsSelect`, but each value is a line of the response to a `follow=true` request. */
export function linesSelect(plan: Plan, kind: QueryKind): string {
  const line = `concat(if(__deleted, '{"deleted":', '{"row":'), ${jsonArrayOf(plan.output.columns)}, '}', chr(10))`
  // The client never sees this key, so use the state's key format, which has no collisions.
  const key = kind === 'view' ? keyText({ ...plan.output, name: '' }, '__output') : 'NULL::VARCHAR'
  return `SELECT ${key}, ${line}, NULL, NULL FROM (${plan.output.select}) __output`
}

function viewKey({ output }: Plan): string {
  const columns = keyColumnsOf(output)
  if (columns.length !== 1) return keyArray(columns)
  const [{ name, type }] = columns as [Column]
  const isPlain = /^(?:VARCHAR|U?(?:TINY|SMALL|BIG|HUGE)INT|U?INTEGER)$/.test(type)
  const text = isPlain ? `${quoteName(name)}::VARCHAR` : `(${keyArray(columns)} ->> 0)`
  // A compacted topic needs a key, so NULL is written as [null]. Text that looks the same is escaped with a backslash.
  const escaped = `CASE WHEN suffix(${text}, '[null]') AND ltrim(${text}, '\\') = '[null]' THEN '\\' || ${text} ELSE ${text} END`
  return `coalesce(${type === 'VARCHAR' ? escaped : text}, '[null]')`
}

function keyArray(columns: readonly Column[]): string {
  const zeros = columns.filter(({ name, type }) => canonical(name, type) !== name)
  if (zeros.length === 0) return keyArrayOf(columns)
  const items = columns.map((column) => {
    const item = `${keyArrayOf([column])}::JSON -> 0`
    return zeros.includes(column) ? `if(${quoteName(column.name)} = 0, '0.0'::JSON, ${item})` : item
  })
  return `json_array(${items.join(', ')})::VARCHAR`
}
