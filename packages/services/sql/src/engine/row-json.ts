import type { Column } from './database.ts'
import { quoteName, quoteText } from './quote.ts'
import { parseType, type SqlType } from './types.ts'

/** Returns a VARCHAR expression that prints the columns as a JSON object. */
export function jsonObjectOf(columns: readonly Column[]): string {
  return `json_object(${columns.map((column) => `${quoteText(column.name)}, ${printable(column)}`).join(', ')})::VARCHAR`
}

/** Returns a VARCHAR expression that prints the columns as a JSON array. */
export function jsonArrayOf(columns: readonly Column[]): string {
  return `json_array(${columns.map(printable).join(', ')})::VARCHAR`
}

const printable = ({ name, type }: Column): string => converted(quoteName(name), parseType(type), 0)

/** Converts the values that DuckDB would print as invalid JSON, or in a form that few programs can parse. */
function converted(value: string, type: SqlType, depth: number): string {
  if (type.kind === 'scalar') return convertedScalar(value, type.name)
  const item = `__item${depth}`
  if (type.kind === 'list') {
    const element = converted(item, type.element, depth + 1)
    return element === item ? value : `list_transform(${value}, lambda ${item}: ${element})`
  }
  if (type.kind === 'map') {
    const element = converted(item, type.value, depth + 1)
    if (element === item) return value
    return `map(map_keys(${value}), list_transform(map_values(${value}), lambda ${item}: ${element}))`
  }
  const members = type.members.map(({ name, type }, index) => {
    const member = `struct_extract(${value}, ${name === '' ? index + 1 : quoteText(name)})`
    const text = converted(member, type, depth)
    return { isChanged: text !== member, text: name === '' ? text : `${quoteName(name)} := ${text}` }
  })
  if (!members.some(({ isChanged }) => isChanged)) return value
  const pack = type.members[0]!.name === '' ? 'row' : 'struct_pack'
  return `CASE WHEN ${value} IS NOT NULL THEN ${pack}(${members.map(({ text }) => text).join(', ')}) END`
}

function convertedScalar(value: string, type: string): string {
  if (type === 'BLOB') return `to_base64(${value})`
  if (type === 'DOUBLE' || type === 'FLOAT') {
    // Widening a FLOAT directly would turn 1.1 into 1.100000023841858.
    const finite = type === 'FLOAT' ? `${value}::VARCHAR::DOUBLE` : value
    const name = `CASE WHEN isnan(${value}) THEN 'NaN' WHEN ${value} > 0 THEN 'Infinity' WHEN ${value} < 0 THEN '-Infinity' END`
    return `CASE WHEN isfinite(${value}) THEN to_json(${finite}) ELSE to_json(${name}) END`
  }
  if (!type.startsWith('TIMESTAMP')) return value
  const text = `${value}${type.includes(' ') ? '::TIMESTAMP' : ''}::VARCHAR`
  return `CASE WHEN isfinite(${value}) THEN replace(${text}, ' ', 'T') || 'Z' ELSE ${text} END`
}
