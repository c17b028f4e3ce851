import type { Column, Database } from '../../engine/database.ts'
import { parseType } from '../../engine/types.ts'
import { callsWith } from '../../query/fit-tables.ts'
import { changedCallOf } from '../../tables/inferred/type-effects.ts'
import type { Plan } from '../plan/plan.ts'
import { keyColumnsOf } from '../run/tables.ts'

/**
 * Compares the plans of one SELECT over narrower and wider columns. If the second would have written something else
 * for the same records, returns why. A new field that is null in those records makes no difference.
 */
export async function changeOfResults(
  database: Database,
  select: string,
  [before, after]: readonly [Plan, Plan]
): Promise<string | undefined> {
  const gone = before.output.columns.find(({ name }) => after.output.columns.every((column) => column.name !== name))
  if (gone !== undefined) return `the result would no longer have the column ${gone.name}`
  const [oldKey, newKey] = [keyColumnsOf(before.output), keyColumnsOf(after.output)]
  if (oldKey.length !== newKey.length || !oldKey.every((column, index) => keepsKeyText(column, newKey[index]!)))
    return 'the rows would get other record keys'
  const [earlier, later] = [
    await callsWith(database, select, before.tables),
    await callsWith(database, select, after.tables)
  ]
  const call = earlier.ok && later.ok ? changedCallOf(earlier.value, later.value) : undefined
  return call && `${call} would give other results`
}

/** Integers and trimmed decimals have the same text for the same value, and so do all timestamps. */
const printedAs = ({ type, isTrimmed }: Column): string =>
  type.replaceAll(/"[^"]*"|\b(?:HUGEINT|BIGINT|TIMESTAMP_NS|DECIMAL\(.*?\))/g, (name) => {
    if (name === 'TIMESTAMP_NS') return 'TIMESTAMP'
    return name.endsWith('INT') || (name.startsWith('DECIMAL') && isTrimmed) ? 'BIGINT' : name
  })

function keepsKeyText(before: Column, after: Column): boolean {
  const areNumbers = [before, after].every(({ type }) => /^(?:\w*INT|DOUBLE|DECIMAL)/.test(type))
  // Only a field that was always null gets a type of another kind, and NULL has the same text in all of them.
  const wasNull = parseType(before.type).kind === 'scalar' && !areNumbers
  return before.name === after.name && (wasNull || printedAs(before) === printedAs(after))
}
