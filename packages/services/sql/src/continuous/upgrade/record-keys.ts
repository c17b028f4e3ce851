/** Release 0.3.0 wrote some record keys differently. A record under such a key would never be updated again. */
import { canonical } from '../../engine/canonical.ts'
import type { Column } from '../../engine/database.ts'
import { quoteName } from '../../engine/quote.ts'
import { jsonTextOf, plainForm } from '../../engine/row-json.ts'
import { parseType, scalarsOf } from '../../engine/types.ts'
import type { Plan, PlanOutput } from '../plan/plan.ts'
import { recordOf } from '../run/output-rows.ts'
import { keyColumnsOf } from '../run/tables.ts'

/** Release 0.3.0 gave some different values of these types the same record key. */
function wasAmbiguous({ type }: Column): boolean {
  if (parseType(type).kind !== 'scalar') return true
  const scalars = scalarsOf(parseType(type))
  return scalars.some((name) => /^(?:JSON|INTERVAL)$/.test(name) || Number(/^DECIMAL\((\d+)/.exec(name)?.[1]) > 15)
}

export const hadAmbiguousKeys = (output: PlanOutput): boolean => keyColumnsOf(output).some(wasAmbiguous)

/** The key that 0.3.0 gave to a row, if one of the columns `wasAmbiguous`. */
function earlierKeyOf(columns: readonly Column[]): string {
  const isFloat = ({ type }: Column): boolean => type === 'DOUBLE' || type === 'FLOAT'
  const items = columns.map((column) => {
    const [value, type] = [quoteName(column.name), parseType(column.type)]
    return jsonTextOf(isFloat(column) ? canonical(value, type) : value, type, plainForm)
  })
  const array = `concat('[', ${items.join(", ',', ")}, ']')`
  // In these two cases, the text was parsed again, which turned decimals into doubles.
  if (columns.length === 1) return `coalesce(${array} ->> 0, '[null]')`
  return columns.some(isFloat) ? `json(${array})::VARCHAR` : array
}

/** Like `recordsSelect` for a view, but it also deletes the earlier key of each row, unless a row has that key today. */
export function rekeyingSelect({ output }: Pick<Plan, 'output'>): string {
  const { key, value } = recordOf(output)
  return `WITH records AS MATERIALIZED (
      SELECT ${key} AS today, CASE WHEN NOT __deleted THEN ${value} END AS json, ${earlierKeyOf(keyColumnsOf(output))} AS earlier
      FROM (${output.select}))
    SELECT today, json, NULL, NULL FROM records
    UNION ALL SELECT *, NULL, NULL, NULL FROM (SELECT earlier FROM records EXCEPT SELECT today FROM records)`
}
