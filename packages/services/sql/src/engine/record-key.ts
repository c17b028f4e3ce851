/**
 * The record key of a result row. Two rows get the same key exactly if GROUP BY would put them in one group. The text
 * must not change, because existing views have written it.
 */
import { canonical } from './canonical.ts'
import type { Column } from './database.ts'
import { quoteName } from './quote.ts'
import { type Form, jsonTextOf, plainForm, trimmed, valueForm } from './row-json.ts'
import { parseType } from './types.ts'

/** Returns a VARCHAR expression: the text of a single column, or else a JSON array. It is never NULL. */
export function recordKeyOf(columns: readonly Column[]): string {
  if (columns.length === 0) return "'[]'"
  if (columns.length === 1) return singleKey(columns[0]!)
  const form = columns.some(({ type }) => type === 'DOUBLE' || type === 'FLOAT') ? shortForm : keyForm
  return `concat('[', ${columns.map((column) => itemOf(column, form)).join(", ',', ")}, ']')`
}

function itemOf({ name, type, isTrimmed }: Column, form: Form): string {
  const parsed = parseType(type)
  return jsonTextOf(canonical(quoteName(name), parsed), parsed, isTrimmed ? trimmed(form) : form)
}

function singleKey(column: Column): string {
  const { type } = column
  const value = quoteName(column.name)
  const item = itemOf(column, shortForm)
  let text: string
  if (/^(?:U?(?:TINY|SMALL|BIG|HUGE)INT|U?INTEGER)$/.test(type)) text = `${value}::VARCHAR`
  else if (parseType(type).kind !== 'scalar' || type.startsWith('DECIMAL')) text = unlessNull(value, escaped(item))
  else if (type === 'JSON') text = unlessNull(value, escaped(unquoted(item)))
  else if (/^(?:VARCHAR$|ENUM)/.test(type)) text = escaped(`${value}::VARCHAR`)
  else text = `(${item} ->> '$')`
  // A compacted topic needs a key, so NULL is written as [null].
  return `coalesce(${text}, '[null]')`
}

const unlessNull = (value: string, text: string): string => `CASE WHEN ${value} IS NOT NULL THEN ${text} END`

/** Text that looks like the key of NULL gets a backslash. */
const escaped = (text: string): string =>
  String.raw`CASE WHEN suffix(${text}, '[null]') AND ltrim(${text}, '\') = '[null]' THEN '\' || ${text} ELSE ${text} END`

/** A JSON string keeps its quotes only if its content could be another JSON value, or another spelling of the string. */
function unquoted(json: string): string {
  const content = `TRY(${json} ->> '$')`
  const isPlain = `to_json(${content})::VARCHAR = ${json} AND (${content} = 'null' OR NOT json_valid(${content}))`
  return `(CASE WHEN ${isPlain} THEN ${content} ELSE ${json} END)`
}

/**
 * DuckDB compares JSON as text, so a key has that text. `null` stands for SQL's NULL, so JSON's null becomes the string
 * `\null`, and strings that look like that get one more backslash.
 */
const keyForm: Form = (value, type) =>
  type === 'JSON'
    ? String.raw`CASE WHEN ${value}::VARCHAR = 'null' THEN '"\\null"' ELSE regexp_replace(${value}::VARCHAR, '^"((\\\\)+null")$', '"\\\\\1') END`
    : plainForm(value, type)

/** Writes the decimal 1.50 as the double 1.5, unless that would lose digits. */
const shortForm: Form = (value, type) => {
  if (!type.startsWith('DECIMAL')) return keyForm(value, type)
  // A double holds 15 digits.
  if (Number(/\d+/.exec(type)![0]) <= 15) return undefined
  const exact = valueForm(value, type)!
  const short = `(${exact} ->> '$')`
  return `CASE WHEN TRY_CAST(${short} AS ${type}) = ${value} THEN ${short} ELSE ${exact} END`
}
