/**
 * A row of state is one record. Its key is a JSON array with the table's name and the key columns, and its value is a
 * JSON array with the other columns. Each scalar is saved as the text that DuckDB casts it to, because JSON numbers
 * would lose digits. Lists are arrays, structs are arrays of their members, and maps are arrays of pairs.
 */
import { canonical } from '../../engine/canonical.ts'
import type { Column } from '../../engine/database.ts'
import { quoteName, quoteText } from '../../engine/quote.ts'
import { parseType, scalarsOf, type SqlType } from '../../engine/types.ts'
import type { StateTable } from '../plan/plan.ts'
import { keyColumnsOf } from './tables.ts'

/** A key with an interval is repeated at the end of the value, because the key has 30 days in place of a month. */
const valueColumnsOf = (table: StateTable): Column[] => [
  ...table.columns.filter(({ name }) => !table.key.includes(name)),
  ...keyColumnsOf(table).filter(({ type }) => scalarsOf(parseType(type)).includes('INTERVAL'))
]

export function keyText(table: Omit<StateTable, 'changedKeys'>, relation: string): string {
  const parts = keyColumnsOf(table).map(({ name, type }) =>
    encoded(canonical(`${relation}.${quoteName(name)}`, parseType(type)), parseType(type), 0)
  )
  return `json_array(${[quoteText(table.name), ...parts].join(', ')})::VARCHAR`
}

export function valueText(table: StateTable, relation: string): string {
  const parts = valueColumnsOf(table).map(({ name, type }) =>
    encoded(`${relation}.${quoteName(name)}`, parseType(type), 0)
  )
  return `json_array(${parts.join(', ')})::VARCHAR`
}

/** Selects the table's rows from a relation with `_key` and `_value`. `_value` is NULL for a deleted row. */
export function decodedRows(table: StateTable, records: string): string {
  const [keys, values] = [keyColumnsOf(table), valueColumnsOf(table)]
  const columns = table.columns.map((column) => {
    const [inKey, inValue] = [`k[${keys.indexOf(column) + 2}]`, `v[${values.indexOf(column) + 1}]`]
    let item = keys.includes(column) ? inKey : inValue
    if (keys.includes(column) && values.includes(column)) item = `coalesce(${inValue}, ${inKey})`
    return `${decoded(item, parseType(column.type), 0)}::${column.type} AS ${quoteName(column.name)}`
  })
  return `SELECT ${columns.join(', ')} FROM (SELECT ${itemsOf('_key')} AS k, ${itemsOf('_value')} AS v
    FROM ${records} WHERE starts_with(_key, ${quoteText(`[${JSON.stringify(table.name)}`)}))`
}

/** Returns the items of a JSON array. A string loses its quotes, and a nested array stays JSON. */
const itemsOf = (json: string): string => `json_extract_string(${json}, '$[*]')`

function encoded(value: string, type: SqlType, depth: number): string {
  if (type.kind === 'scalar') return `${value}::VARCHAR`
  const item = `item${depth}`
  if (type.kind === 'list') return `list_transform(${value}, lambda ${item}: ${encoded(item, type.element, depth + 1)})`
  if (type.kind === 'map') return encoded(`map_entries(${value})`, entriesOf(type), depth)
  const members = type.members.map(({ name, type }, index) =>
    encoded(`struct_extract(${value}, ${name === '' ? index + 1 : quoteText(name)})`, type, depth)
  )
  return `CASE WHEN ${value} IS NOT NULL THEN json_array(${members.join(', ')}) END`
}

function decoded(text: string, type: SqlType, depth: number): string {
  if (type.kind === 'scalar') return `${text}::${type.name}`
  const item = `item${depth}`
  if (type.kind === 'list')
    return `list_transform(${itemsOf(text)}, lambda ${item}: ${decoded(item, type.element, depth + 1)})`
  if (type.kind === 'map') return `map_from_entries(${decoded(text, entriesOf(type), depth)})`
  const members = type.members.map(({ name, type }, index) => {
    const member = decoded(`${itemsOf(text)}[${index + 1}]`, type, depth)
    return name === '' ? member : `${quoteName(name)} := ${member}`
  })
  return `CASE WHEN ${text} IS NOT NULL THEN ${type.members[0]!.name === '' ? 'row' : 'struct_pack'}(${members.join(', ')}) END`
}

function entriesOf({ key, value }: SqlType & { readonly kind: 'map' }): SqlType {
  const members = Object.entries({ key, value }).map(([name, type]) => ({ name, type }))
  return { kind: 'list', element: { kind: 'struct', members } }
}
