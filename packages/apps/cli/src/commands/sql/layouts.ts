import { printable } from '@gregor/base/format'
import { cellText, type Column, csvHeader, csvRows, distinctNames, isNumeric, type Row } from '@gregor/sql/client'

/** Converts the rows of one result to text. Both functions return whole lines. */
export interface Layout {
  /** May hold rows back until `flush` is called. */
  add(rows: readonly Row[]): string
  flush(): string
}

const linesOf = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('')

export function jsonLayout(columns: readonly Column[]): Layout {
  const names = distinctNames(columns).map((name) => `${JSON.stringify(name)}:`)
  const line = (row: Row): string => `{${row.map((json, at) => names[at]! + json).join(',')}}`
  return { add: (rows) => withoutControls(linesOf(rows.map(line))), flush: () => '' }
}

/** JSON allows these control characters in strings, but a terminal would interpret them. */
const withoutControls = (json: string): string =>
  json.replaceAll(/[\u007f-\u009f]/g, (character) => `\\u00${character.charCodeAt(0).toString(16)}`)

export function csvLayout(columns: readonly Column[], { terminal }: { readonly terminal: boolean }): Layout {
  const line = csvRows(columns)
  const header = [csvHeader(columns)]
  const add = (rows: readonly Row[]): string => {
    const lines = [...header.splice(0), ...rows.map(line)]
    return linesOf(terminal ? lines.map(printable) : lines)
  }
  return { add, flush: () => add([]) }
}

/**
 * The number of rows that are sampled to determine the column widths. A wider value in a later row widens its column.
 */
const MEASURED_ROWS = 1000
/** A longer value is printed in full, but does not push the other rows' values to the right. */
const PADDED_WIDTH_MAX = 80

export function tableLayout(columns: readonly Column[]): Layout {
  const heads = columns.map(({ name }) => printable(name))
  const isRightAligned = columns.map(isNumeric)
  const widths = heads.map(widthOf)
  let held: string[][] = []
  let hasHeader = false

  const padded = (text: string, at: number): string => {
    const padding = ' '.repeat(Math.max(0, widths[at]! - widthOf(text)))
    return isRightAligned[at] === true ? padding + text : text + padding
  }
  function flush(): string {
    for (const row of held)
      for (const [at, text] of row.entries())
        widths[at] = Math.max(widths[at]!, Math.min(widthOf(text), PADDED_WIDTH_MAX))
    const rows = hasHeader ? held : [heads, widths.map((width) => '-'.repeat(width)), ...held]
    hasHeader = true
    held = []
    return linesOf(rows.map((row) => row.map(padded).join('  ').trimEnd()))
  }
  function add(rows: readonly Row[]): string {
    for (const row of rows) held.push(row.map((json) => printable(cellText(json) ?? 'NULL')))
    return hasHeader || held.length >= MEASURED_ROWS ? flush() : ''
  }
  return { add, flush }
}

const doubleWidth = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\p{Emoji_Presentation}\uFF01-\uFF60]/gu

/** Approximates the number of terminal columns that a string occupies. */
function widthOf(text: string): number {
  if (/^[ -~]*$/.test(text)) return text.length
  return Array.from(text.replaceAll(/[\p{Mn}\p{Cf}]/gu, '').replaceAll(doubleWidth, '  ')).length
}

/** Returns a line of SQL, and a second line with a caret below the start of `after`. */
export function withCaret(before: string, after: string): string {
  const shown = (text: string): string => printable(text.replaceAll('\t', '  '))
  const left = shown(before.length > PADDED_WIDTH_MAX ? `…${before.slice(-40)}` : before)
  const right = shown(after.length > PADDED_WIDTH_MAX ? `${after.slice(0, 40)}…` : after)
  return `  ${left}${right}\n  ${' '.repeat(widthOf(left))}^`
}
