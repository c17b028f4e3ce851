import { recordKeyOf } from '../../engine/record-key.ts'
import { jsonArrayOf, jsonObjectOf } from '../../engine/row-json.ts'
import type { Plan, PlanOutput } from '../plan/plan.ts'
import type { QueryKind } from '../query-config.ts'
import { keyColumnsOf } from './tables.ts'

/** Returns the VARCHAR expressions for the record key and the JSON value of a row that has the result's columns. */
export const recordOf = (output: Pick<PlanOutput, 'columns' | 'key'>): { key: string; value: string } => ({
  key: recordKeyOf(keyColumnsOf(output)),
  value: jsonObjectOf(output.columns)
})

/** Returns the SELECT that turns the results of a step into records for `PackedRows`. */
export function recordsSelect({ output }: Pick<Plan, 'output'>, kind: QueryKind): string {
  const { key, value } = recordOf(output)
  // A view's records are timestamped when they are written. Event times would make the order of a key's versions
  // ambiguous.
  if (kind === 'view')
    return `SELECT ${key}, CASE WHEN NOT __deleted THEN ${value} END, NULL, NULL FROM (${output.select})`
  const time = 'CASE WHEN isfinite(__timestamp) AND epoch_ms(__timestamp) >= 0 THEN epoch_ms(__timestamp) END'
  if (output.key.length === 0) return `SELECT __key, ${value}, ${time}, __partition FROM (${output.select})`
  // A chosen key decides the partition. It is escaped like `__key`.
  return String.raw`SELECT replace(${key}, '\', '\x5C'), ${value}, ${time}, NULL FROM (${output.select})`
}

/** Like `recordsSelect`, but each value is a line of the response to a `follow=true` request. */
export function linesSelect(plan: Pick<Plan, 'output'>, kind: QueryKind): string {
  const line = `concat(if(__deleted, '{"deleted":', '{"row":'), ${jsonArrayOf(plan.output.columns)}, '}', chr(10))`
  const key = kind === 'view' ? recordOf(plan.output).key : 'NULL::VARCHAR'
  return `SELECT ${key}, ${line}, NULL, NULL FROM (${plan.output.select})`
}
