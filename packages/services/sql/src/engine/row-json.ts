import type { Column } from './database.ts'
import { quoteName, quoteText } from './quote.ts'
import { contains, parseType, type SqlType } from './types.ts'

interface Item {
  readonly name: string
  readonly value: string
  readonly type: SqlType
}

const itemsOf = (columns: readonly Column[]): Item[] =>
  columns.map(({ name, type }) => ({ name, value: quoteName(name), type: parseType(type) }))

/** Returns a VARCHAR expression that prints the columns as a JSON object. */
export const jsonObjectOf = (columns: readonly Column[]): string => objectText(itemsOf(columns), 0)

/** Returns a VARCHAR expression that prints the columns as a JSON array. */
export const jsonArrayOf = (columns: readonly Column[]): string => arrayText(itemsOf(columns), 0)

/**
 * Like `jsonArrayOf`, but a short decimal and a fraction in a JSON value are printed as doubles, so that 1.50 is 1.5.
 * This form must not change, because existing views have written their keys in it.
 */
export const keyArrayOf = (columns: readonly Column[]): string => nativeArray(itemsOf(columns), 0)

const nativeArray = (items: readonly Item[], depth: number): string =>
  `json_array(${items.map(({ value, type }) => converted(value, type, depth)).join(', ')})::VARCHAR`

/** DuckDB's JSON functions pass the digits of these types through a double, so their text is joined by hand. */
const losesDigits = ({ type }: Pick<Item, 'type'>): boolean => contains(type, /^(?:JSON$|DECIMAL)/)

function arrayText(items: readonly Item[], depth: number): string {
  if (!items.some(losesDigits)) return nativeArray(items, depth)
  return `concat('[', ${items.map(({ value, type }) => textOf(value, type, depth)).join(", ',', ")}, ']')`
}

function objectText(items: readonly Item[], depth: number): string {
  if (!items.some(losesDigits))
    return `json_object(${items.map(({ name, value, type }) => `${quoteText(name)}, ${converted(value, type, depth)}`).join(', ')})::VARCHAR`
  const members = items.map(
    ({ name, value, type }) => `${quoteText(`${JSON.stringify(name)}:`)}, ${textOf(value, type, depth)}`
  )
  return `concat('{', ${members.join(", ',', ")}, '}')`
}

function textOf(value: string, type: SqlType, depth: number): string {
  const text = losesDigits({ type })
    ? exactText(value, type, depth)
    : `to_json(${converted(value, type, depth)})::VARCHAR`
  return `CASE WHEN ${value} IS NULL THEN 'null' ELSE ${text} END`
}

function exactText(value: string, type: SqlType, depth: number): string {
  const item = `__item${depth}`
  const joined = (list: string, text: string): string =>
    `array_to_string(list_transform(${list}, lambda ${item}: ${text}), ',')`
  if (type.kind === 'list') return `concat('[', ${joined(value, textOf(item, type.element, depth + 1))}, ']')`
  if (type.kind === 'map') {
    const entry = `concat(to_json(${item}['key']::VARCHAR), ':', ${textOf(`${item}['value']`, type.value, depth + 1)})`
    return `concat('{', ${joined(`map_entries(${value})`, entry)}, '}')`
  }
  if (type.kind === 'struct')
    return (type.members[0]!.name === '' ? arrayText : objectText)(membersOf(value, type), depth)
  const text = `${value}::VARCHAR`
  if (type.name === 'JSON') {
    // Removes white space, and the trailing commas that DuckDB allows. This is slow, and most values do not need it.
    const compact = String.raw`regexp_replace(${text}, '("(?:[^"\\]|\\.)*")|,\s*([\]}])|\s+', '\1\2', 'g')`
    return `CASE WHEN json(${value})::VARCHAR = ${text} THEN ${text} ELSE ${compact} END`
  }
  // If all digits are after the point, DuckDB leaves out the zero before it.
  return /^DECIMAL\((\d+), ?\1\)$/.test(type.name) ? `replace(${text}, '.', '0.')` : text
}

const membersOf = (value: string, { members }: Extract<SqlType, { kind: 'struct' }>): Item[] =>
  members.map(({ name, type }, index) => ({
    name,
    type,
    value: `struct_extract(${value}, ${name === '' ? index + 1 : quoteText(name)})`
  }))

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
  const members = membersOf(value, type).map(({ name, type, value: member }) => {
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
