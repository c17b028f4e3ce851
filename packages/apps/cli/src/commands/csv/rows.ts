import { isUtf8 } from 'node:buffer'
import { CsvError, parse } from 'csv-parse/sync'
import { CommandError } from '../../errors.ts'
import { encodingAdvice } from '../produce/input-lines.ts'

/** The source text of a row. It has several lines if a quoted cell contains line breaks. */
export interface RowText {
  /** The 1-based number of the first line. */
  readonly line: number
  readonly text: string
}

export interface Row {
  readonly line: number
  readonly cells: readonly string[]
}

/** A row that continues beyond this length is assumed to have a stray quote. */
const OPEN_ROW_LENGTH_MAX = 16 << 20

/**
 * Joins the lines of each row. A row can be parsed as soon as it is complete, and its first line is known. The stream
 * parser of csv-parse offers neither: it waits for the next row, and it reports the last line of a row.
 */
export class RowJoiner {
  readonly #firstLine: number
  #line = 0
  #open: RowText | undefined

  /** The lines before `firstLine` are skipped, and need not be CSV. */
  constructor(firstLine: number) {
    this.#firstLine = firstLine
  }

  add(lines: readonly Buffer[]): RowText[] {
    const rows: RowText[] = []
    for (const bytes of lines) {
      const line = ++this.#line
      if (line < this.#firstLine) continue
      if (!isUtf8(bytes)) throw new CommandError(`line ${line} is not UTF-8; ${encodingAdvice(bytes)}`)
      const text = bytes.toString()
      const open = this.#open
      // Concatenated files have a byte-order mark at the start of each file.
      const row = open
        ? { line: open.line, text: `${open.text}\n${text}` }
        : { line, text: text.replace(/^\ufeff/, '') }
      // In RFC 4180, a row ends at the first line break after an even number of quotes.
      const isOpen = hasOddQuotes(text) !== (open !== undefined) && row.text.length < OPEN_ROW_LENGTH_MAX
      this.#open = isOpen ? row : undefined
      if (!isOpen) rows.push(row)
    }
    return rows
  }

  /** Returns the row whose quote was never closed, so that the parser reports it. */
  end(): RowText[] {
    return this.#open === undefined ? [] : [this.#open]
  }
}

function hasOddQuotes(text: string): boolean {
  let isOdd = false
  for (let at = text.indexOf('"'); at >= 0; at = text.indexOf('"', at + 1)) isOdd = !isOdd
  return isOdd
}

/** Returns undefined if the quotes are not valid. Spaces outside of quotes are removed. */
function parsed(text: string, delimiter: string): string[][] | undefined {
  try {
    return parse(`${text}\n`, { delimiter, record_delimiter: '\n', relax_column_count: true, trim: true })
  } catch (error) {
    if (error instanceof CsvError) return undefined
    throw error
  }
}

export const cellsOf = ({ text }: RowText, separator: string): string[] | undefined => parsed(text, separator)?.[0]

export function parseRows(rows: readonly RowText[], separator: string): Row[] {
  const all = rows.length === 0 ? [] : parsed(rows.map(({ text }) => text).join('\n'), separator)
  const together = all?.length === rows.length ? all : []
  return rows.map((row, at) => {
    const cells = together[at] ?? cellsOf(row, separator)
    if (cells !== undefined) return { line: row.line, cells }
    if (/^\s*[{[]/.test(row.text))
      throw new CommandError(`line ${row.line} looks like JSON, not like CSV; omit --lines csv`)
    throw new CommandError(
      `line ${row.line} has a quote that is misplaced or never closed; a cell that contains quotes must be quoted, with each of its own quotes doubled, as in "5"" disk"`
    )
  })
}

export const filledCount = (cells: readonly string[]): number => cells.filter((cell) => cell !== '').length

/** Whether a cell is a number, a date or a time, in any common notation. */
export const isNumeric = (cell: string): boolean =>
  /^[-+−(]?\d[\d.,:/'’\s-]*(?:e[+-]?\d+|T[\d:.+-]+Z?)?\)?$/i.test(cell)
