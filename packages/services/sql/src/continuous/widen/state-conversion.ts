/** Copies the state of a query into the state tables of the same query over wider columns. */
import type { Database } from '../../engine/database.ts'
import { quoteName, quoteText } from '../../engine/quote.ts'
import { parseType, type SqlType, typeText } from '../../engine/types.ts'
import { gainsDefault } from '../../tables/gained-fields.ts'
import { isAging } from '../plan/aging.ts'
import { rowsInMemory } from '../plan/lookups.ts'
import type { Plan, StateTable } from '../plan/plan.ts'
import { rowsOnDisk } from '../run/disk-tables.ts'
import { decodedRows, keyText, valueText } from '../run/state-format.ts'

type StateColumn = StateTable['columns'][number]

export interface TableConversion {
  readonly from: StateTable
  readonly to: StateTable
  /** The earlier column for each column of `to`. A new field has none. */
  readonly sources: readonly (StateColumn | undefined)[]
}

/** Returns undefined if the plans keep different things. */
export function conversionsOf(before: Plan, after: Plan): TableConversion[] | undefined {
  const namesOf = ({ inputs }: Plan) => inputs.flatMap(({ columns }) => columns.map(({ name }) => name))
  const known = new Set(namesOf(before))
  const added = new Set(namesOf(after).filter((name) => !known.has(name)))
  if (before.state.map(({ name }) => name).join() !== after.state.map(({ name }) => name).join()) return undefined
  // The saved rows would have NULL where their records now have the default.
  const lacksValues = [...after.tables].some(([topic, table]) => gainsDefault(before.tables.get(topic) ?? table, table))
  if (lacksValues && after.state.length > 0) return undefined
  const conversions = after.state.map((to, index) => {
    const from = before.state[index]!
    const left = [...from.columns]
    const sources = to.columns.map(({ label = '' }) => (added.has(label) ? undefined : left.shift()))
    const isSame = ({ name, label = '' }: StateColumn, source: StateColumn | undefined): boolean =>
      source === undefined
        ? added.has(label)
        : (source.label ?? '') === label && from.key.includes(source.name) === to.key.includes(name)
    return left.length === 0 && to.columns.every((column, at) => isSame(column, sources[at])) && { from, to, sources }
  })
  return conversions.every((conversion) => conversion !== false) ? conversions : undefined
}

/**
 * Returns a SELECT of the old table's rows with the columns of the new table, or undefined if a value would change. The
 * values pass through the text in which they are saved, so the result is what a restore would give.
 */
export async function convertedRows(
  database: Database,
  { from, to, sources }: TableConversion
): Promise<string | undefined> {
  const rows = isAging(from) ? `(FROM ${rowsInMemory(from)} UNION ALL ${rowsOnDisk(from, 'true')})` : from.name
  const checks = to.columns.flatMap(({ type }, index) => {
    const source = sources[index]
    return source ? survives(quoteName(source.name), parseType(source.type), parseType(type), 0) : []
  })
  const changed = await database.rows(`SELECT 1 FROM ${rows} WHERE NOT (${checks.join(' AND ') || 'true'}) LIMIT 1`)
  if (changed.length > 0) return undefined
  const items = to.columns.map(({ name, type }, index) => {
    const source = sources[index]
    return `${source ? quoteName(source.name) : `NULL::${type}`} AS ${quoteName(name)}`
  })
  const saved = { ...to, columns: to.columns.map((column, at) => ({ ...column, type: (sources[at] ?? column).type })) }
  const records = `SELECT ${keyText(saved, 's')} AS _key, ${valueText(saved, 's')} AS _value
    FROM (SELECT ${items.join(', ')} FROM ${rows}) s`
  return decodedRows(to, `(${records})`)
}

const families = [/^(?:U?(?:TINY|SMALL|BIG|HUGE)INT|U?INTEGER|DOUBLE|DECIMAL.*)$/, /^TIMESTAMP(?:_NS)?$/]

/** Returns the condition that a value is the same in the other type. It is never NULL. */
function survives(value: string, from: SqlType, to: SqlType, depth: number): string {
  if (typeText(from) === typeText(to)) return 'true'
  const item = `item${depth}`
  const each = (list: string, before: SqlType, after: SqlType): string =>
    `coalesce(list_bool_and(list_transform(${list}, lambda ${item}: ${survives(item, before, after, depth + 1)})), true)`
  if (from.kind === 'list' && to.kind === 'list') return each(value, from.element, to.element)
  if (from.kind === 'map' && to.kind === 'map') return each(`map_values(${value})`, from.value, to.value)
  if (
    from.kind === 'struct' &&
    to.kind === 'struct' &&
    from.members.every(({ name }, at) => name === to.members[at]?.name)
  ) {
    const members = from.members.map(({ name, type }, at) =>
      survives(`struct_extract(${value}, ${name === '' ? at + 1 : quoteText(name)})`, type, to.members[at]!.type, depth)
    )
    return `(${members.join(' AND ')})`
  }
  const [before, after] = [typeText(from), typeText(to)]
  if (families.some((family) => family.test(before) && family.test(after)))
    return `(TRY_CAST(TRY_CAST(${value}::VARCHAR AS ${after})::VARCHAR AS ${before}) IS NOT DISTINCT FROM ${value})`
  if (before === 'JSON' && to.kind === 'struct') return `coalesce(json(${value})::VARCHAR = '{}', true)`
  // Any type can replace that of a field that was always null.
  return `(${value} IS NULL)`
}
