import { spreadsheetText } from '@gregor/base/format'
import type { Column } from '../engine/database.ts'
import type { Row } from './replies.ts'

export const isNumeric = ({ type }: Column): boolean =>
  /^(?:U?(?:TINY|SMALL|BIG|HUGE)INT|U?INTEGER|FLOAT|DOUBLE|BIGNUM|DECIMAL(?:\(.*\))?)$/.test(type)

export const isTime = ({ type }: Column): boolean => /^(?:DATE|TIMESTAMP[A-Z_ ]*)$/.test(type)

/** Returns a string without its quotes, null for NULL, and any other value as JSON. */
export function cellText(json: string): string | null {
  if (!json.startsWith('"')) return json === 'null' ? null : json
  return json.includes('\\') ? (JSON.parse(json) as string) : json.slice(1, -1)
}

export const csvHeader = (columns: readonly Column[]): string => columns.map(({ name }) => csvText(name)).join(',')

/**
 * Returns a function that formats a row as in RFC 4180, without the line break. NULL is an empty cell, and an empty
 * string is `""`. Except for numbers, times and booleans, values are escaped so that a spreadsheet does not convert
 * them.
 */
export function csvRows(columns: readonly Column[]): (row: Row) => string {
  const isTyped = columns.map((column) => isNumeric(column) || isTime(column) || column.type === 'BOOLEAN')
  const cell = (json: string, index: number): string => {
    const text = cellText(json)
    if (text === null) return ''
    return isTyped[index] === true && /^(?:-?\d[\w:.+ -]*|true|false)$/.test(text) ? text : csvText(text)
  }
  return (row) => row.map(cell).join(',')
}

/**
 * Also quotes text that contains a semicolon or a tab, because a spreadsheet may split the cell there and treat the
 * rest as a formula.
 */
function csvText(text: string): string {
  const safe = spreadsheetText(text)
  return /^$|[",;\t\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe
}

/** A join can return two columns with the same name. The later one gets a number, as in `id_1`. */
export function distinctNames(columns: readonly Column[]): string[] {
  const taken = new Set(columns.map(({ name }) => name))
  return columns.map(({ name }, at) => {
    if (columns.findIndex((column) => column.name === name) === at) return name
    let number = 1
    while (taken.has(`${name}_${number}`)) number++
    taken.add(`${name}_${number}`)
    return `${name}_${number}`
  })
}
