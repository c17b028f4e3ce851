import type { Column } from './database.ts'
import { quoteName, quoteText } from './quote.ts'
import { contains, parseType, type SqlType } from './types.ts'

interface Item {
  readonly name: string
  readonly value: string
  readonly type: SqlType
  readonly isTrimmed?: boolean | undefined
}

/** Returns a VARCHAR expression that prints a scalar, or undefined if DuckDB's own JSON is right for the type. */
export type Form = (value: string, type: string) => string | undefined

/** Returns a VARCHAR expression that prints the columns as a JSON object. */
export const jsonObjectOf = (columns: readonly Column[]): string => itemsText(itemsOf(columns), true, valueForm, 0)

/** Returns a VARCHAR expression that prints the columns as a JSON array. */
export const jsonArrayOf = (columns: readonly Column[]): string => itemsText(itemsOf(columns), false, valueForm, 0)

const itemsOf = (columns: readonly Column[]): Item[] =>
  columns.map(({ name, type, isTrimmed }) => ({ name, value: quoteName(name), type: parseType(type), isTrimmed }))

/** The text is joined by hand, because DuckDB's JSON functions would pass the numbers in it through a double. */
function itemsText(items: readonly Item[], isObject: boolean, form: Form, depth: number): string {
  const parts = items.flatMap(({ name, value, type, isTrimmed }, index) => [
    quoteText(`${index > 0 ? ',' : ''}${isObject ? `${JSON.stringify(name)}:` : ''}`),
    jsonTextOf(value, type, isTrimmed ? trimmed(form) : form, depth)
  ])
  return `concat(${(isObject ? ["'{'", ...parts, "'}'"] : ["'['", ...parts, "']'"]).join(', ')})`
}

/** Returns a VARCHAR expression that prints one value. */
export function jsonTextOf(value: string, type: SqlType, form: Form, depth = 0): string {
  if (!contains(type, (name) => form(value, name) !== undefined)) return `coalesce(to_json(${value})::VARCHAR, 'null')`
  if (type.kind === 'scalar') return `coalesce(${form(value, type.name)}, 'null')`
  const item = `__item${depth}`
  const joined = (list: string, element: string): string =>
    `array_to_string(list_transform(${list}, lambda ${item}: ${element}), ',')`
  let text: string
  if (type.kind === 'list') text = `concat('[', ${joined(value, jsonTextOf(item, type.element, form, depth + 1))}, ']')`
  else if (type.kind === 'map') {
    const entry = `concat(to_json(${item}['key']::VARCHAR), ':', ${jsonTextOf(`${item}['value']`, type.value, form, depth + 1)})`
    text = `concat('{', ${joined(`map_entries(${value})`, entry)}, '}')`
  } else {
    const members = type.members.map((member, index) => ({
      ...member,
      value: `struct_extract(${value}, ${member.name === '' ? index + 1 : quoteText(member.name)})`
    }))
    text = itemsText(members, members[0]!.name !== '', form, depth)
  }
  return `CASE WHEN ${value} IS NULL THEN 'null' ELSE ${text} END`
}

/** Converts the values that DuckDB would print as invalid JSON, or in a form that few programs can parse. */
export const plainForm: Form = (value, type) => {
  if (type === 'BLOB') return `'"' || to_base64(${value}) || '"'`
  if (type === 'DOUBLE' || type === 'FLOAT') {
    // Widening a FLOAT directly would turn 1.1 into 1.100000023841858.
    const finite = type === 'FLOAT' ? `${value}::VARCHAR::DOUBLE` : value
    const names = `WHEN isnan(${value}) THEN '"NaN"' WHEN ${value} > 0 THEN '"Infinity"' WHEN ${value} < 0 THEN '"-Infinity"'`
    return `CASE WHEN isfinite(${value}) THEN to_json(${finite})::VARCHAR ${names} END`
  }
  if (!type.startsWith('TIMESTAMP')) return undefined
  const time = `${value}${type.includes(' ') ? '::TIMESTAMP' : type === 'TIMESTAMPTZ_NS' ? '::TIMESTAMP_NS' : ''}`
  const text = `${time}::VARCHAR`
  return `'"' || CASE WHEN isfinite(${time}) THEN replace(${text}, ' ', 'T') || 'Z' ELSE ${text} END || '"'`
}

/** DuckDB prints the years 0 and 10000 as `0001 (BC)` and `10000`. In ISO 8601, they are `0000` and `+10000`. */
function timeText(value: string, type: string): string {
  const time = type === 'DATE' ? value : `${value}::TIMESTAMP${type.endsWith('_NS') ? '_NS' : ''}`
  const usual = type === 'DATE' ? `'"' || ${time}::VARCHAR || '"'` : plainForm(time, 'TIMESTAMP')!
  const year = `CASE WHEN year(${time}) = 0 THEN '0000' ELSE printf('%+05d', year(${time})) END`
  const rest = String.raw`regexp_replace(${usual}, '^"\d+|.\(BC\)', '', 'g')`
  return `CASE WHEN year(${time}) NOT BETWEEN 1 AND 9999 THEN '"' || ${year} || ${rest} ELSE ${usual} END`
}

/** Prints the decimal 10.00 as 10, so that its text stays the same when its column widens. */
export const trimmed =
  (form: Form): Form =>
  (value, type) => {
    if (!type.startsWith('DECIMAL')) return form(value, type)
    const text = valueForm(value, type)!
    return /, ?0\)/.test(type) ? text : `rtrim(rtrim(${text}, '0'), '.')`
  }

/** Also keeps the digits of decimals and JSON values, where a key has 1.5 for 1.50. */
export const valueForm: Form = (value, type) => {
  const text = `${value}::VARCHAR`
  // If all digits are after the point, DuckDB leaves out the zero before it.
  if (type.startsWith('DECIMAL')) return /\((\d+), ?\1\)/.test(type) ? `replace(${text}, '.', '0.')` : text
  if (/^(?:DATE$|TIMESTAMP)/.test(type)) return timeText(value, type)
  if (type !== 'JSON') return plainForm(value, type)
  // Removes white space, and the trailing commas that DuckDB allows. This is slow, and most values do not need it.
  const compact = String.raw`regexp_replace(${text}, '("(?:[^"\\]|\\.)*")|,\s*([\]}])|\s+', '\1\2', 'g')`
  return `CASE WHEN json(${value})::VARCHAR = ${text} THEN ${text} ELSE ${compact} END`
}
