/**
 * Finds the rows of a state table in memory without reading the others. DuckDB uses an index only for `=` on a single
 * column, whereas a key can have several columns, and NULLs. So the table has a hidden column with a hash for each of
 * its `lookups`. These columns are never saved, and the task decides when they get an index (`run/state-indexes.ts`).
 */
import type { Column } from '../../engine/database.ts'
import { quoteName } from '../../engine/quote.ts'
import { isId } from '../../syntax/analysis/ids.ts'
import type { StateTable } from './plan.ts'

type Table = Pick<StateTable, 'name' | 'columns' | 'key' | 'lookups'>

/** Plans are compared with their ids renumbered, and a quoted name counts as the user's. */
const sqlName = (name: string): string => (isId(name) ? name : quoteName(name))

const hashColumn = (index: number): string => `__hash${index}`

export const hashColumnsOf = ({ lookups = [] }: Table): Column[] =>
  lookups.map((_, index) => ({ name: hashColumn(index), type: 'UBIGINT' }))

/** Equal values have the same hash only if they have the same type. */
function hashOf({ columns }: Table, lookup: readonly string[], relation: string): string {
  const typeOf = (wanted: string): string => columns.find(({ name }) => name === wanted)!.type
  return `hash(${lookup.map((name) => `CAST(${relation}.${sqlName(name)} AS ${typeOf(name)})`).join(', ')})`
}

const namesOf = ({ columns }: Table): string[] => columns.map(({ name }) => sqlName(name))

/** The rows in memory, without the hidden columns. */
export const rowsInMemory = (table: Table): string => `(SELECT ${namesOf(table).join(', ')} FROM ${table.name})`

/** The values with which a row of `relation` is inserted. */
export const valuesOf = (table: Table, relation: string): string =>
  [
    ...namesOf(table).map((name) => `${relation}.${name}`),
    ...(table.lookups ?? []).map((lookup) => hashOf(table, lookup, relation))
  ].join(', ')

/** `rows` is a table or a subquery that has at least the table's columns. */
export const inserting = (table: Table, rows: string): string =>
  `INSERT INTO ${table.name} SELECT ${valuesOf(table, 'r')} FROM ${rows} r`

/** Returns the condition that a row of the table, as `stored`, has the same values in `columns` as one of `other`. */
export function isFound(table: Table, stored: string, other: string, columns = table.key): string {
  const same = columns.map(sqlName).map((name) => `${stored}.${name} IS NOT DISTINCT FROM ${other}.${name}`)
  const index = table.lookups?.findIndex((lookup) => lookup.every((name) => columns.includes(name))) ?? -1
  if (index < 0) return same.join(' AND ') || 'true'
  const lookup = table.lookups![index]!
  const sameHash = `${stored}.${hashColumn(index)} = ${hashOf(table, lookup, other)}`
  // With IS TRUE, DuckDB compares the values only where the hashes match. That is faster unless many rows share a hash.
  return `${sameHash} AND ${lookup.length === table.key.length ? `(${same.join(' AND ')}) IS TRUE` : same.join(' AND ')}`
}
