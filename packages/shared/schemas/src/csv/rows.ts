import { CsvError, parse } from 'csv-parse/sync'
import { CsvProblem } from './problem.ts'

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

/** Returns the cells of each row, or undefined for a row whose quotes are not valid. */
export function splitRows(rows: readonly RowText[], separator: string): (string[] | undefined)[] {
  // Split rows without quotes directly, and parse all other rows in one call. Each is several times faster than parsing
  // row by row.
  const quoted = rows.filter(({ text }) => text.includes('"'))
  const all = quoted.length === 0 ? [] : parsed(quoted.map(({ text }) => text).join('\n'), separator)
  const together = all?.length === quoted.length ? all : []
  let at = 0
  return rows.map((row) =>
    row === quoted[at]
      ? (together[at++] ?? cellsOf(row, separator))
      : row.text.split(separator).map((cell) => cell.trim())
  )
}

export function quoteProblem({ line, text }: RowText): CsvProblem {
  if (/^\s*[{[]/.test(text)) return new CsvProblem(`line ${line} looks like JSON, not like CSV; <readAsJson>`)
  return new CsvProblem(
    `line ${line} has a quote that is misplaced or never closed; a cell that contains quotes must be quoted, with each of its own quotes doubled, as in "5"" disk"`
  )
}

export const parseRows = (rows: readonly RowText[], separator: string): Row[] =>
  splitRows(rows, separator).map((cells, at) => {
    if (cells === undefined) throw quoteProblem(rows[at]!)
    return { line: rows[at]!.line, cells }
  })

export const filledCount = (cells: readonly string[]): number => cells.filter((cell) => cell !== '').length

/** Whether the cells are the given column names, ignoring case. */
export const repeatsNames = (names: readonly string[], cells: readonly string[]): boolean =>
  filledCount(cells) === filledCount(names) &&
  names.every((name, at) => name.toLowerCase() === cells[at]?.toLowerCase())

/** Whether a cell is a number, a date or a time, in any common notation. */
export const isNumeric = (cell: string): boolean =>
  /^[-+−(]?\d[\d.,:/'’\s-]*(?:e[+-]?\d+|T[\d:.+-]+Z?)?\)?$/i.test(cell)
