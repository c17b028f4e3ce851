import { CsvProblem } from './problem.ts'
import { cellsOf, filledCount, isNumeric, type Row, type RowText } from './rows.ts'

export interface SampleRow extends Row, RowText {
  /**
   * False for a comment, and for a row whose quotes are not valid. Such a row has a single cell that contains the whole
   * text.
   */
  readonly isSplit: boolean
  readonly followsGap: boolean
}

export const isValue = (cell: string): boolean => isNumeric(cell) || /^\S+@\S+\.\w+$/.test(cell)
export const isComment = ({ text }: RowText): boolean => text.startsWith('# ')

export const hasFieldNames = ({ cells }: Row, isField: (name: string) => boolean): boolean =>
  cells.filter(isField).length > Math.max(1, filledCount(cells) / 2)

/**
 * Whether the row lines up with the header: each named column has a cell, and each non-empty cell has a column name.
 */
const fits = ({ cells: names }: Row, { cells }: Row): boolean =>
  cells.every((cell, at) => cell === '' || (names[at] ?? '') !== '') && filledCount(names.slice(cells.length)) === 0

const mostFit = (header: Row, rows: readonly Row[]): boolean =>
  2 * rows.filter((row) => fits(header, row)).length > rows.length

/**
 * If the row contains only text, returns those of its cells that head a column of numbers, dates or email addresses.
 */
export function cellsAboveValues({ cells: names }: Row, below: readonly Row[]): string[] {
  if (names.some(isValue)) return []
  return names.filter((name, at) => {
    const column = below.map(({ cells }) => cells[at] ?? '').filter((cell) => cell !== '')
    return name !== '' && column.length > 0 && column.every(isValue)
  })
}

const isAboveValues = (row: Row, below: readonly Row[]): boolean => cellsAboveValues(row, below).length > 0

/** Splits the first rows of the input into cells. Empty rows are included. */
export function sampleRows(
  texts: readonly RowText[],
  separator: string,
  isField: (name: string) => boolean
): SampleRow[] {
  const rows: SampleRow[] = []
  for (const row of texts) {
    // A title may contain stray quotes, because it was not necessarily written by a CSV writer.
    const cells = isComment(row) ? undefined : cellsOf(row, separator)
    const followsGap = filledCount(rows.at(-1)?.cells ?? []) === 0
    rows.push({ ...row, cells: cells ?? [row.text], isSplit: cells !== undefined, followsGap })
  }
  const header = commentedHeader(rows, separator, isField)
  return rows.map((row) => (row.line === header?.line ? header : row))
}

/** Finds a header that begins like a comment, such as `# of items,price` or NumPy's `# x,y`. */
function commentedHeader(
  rows: readonly SampleRow[],
  separator: string,
  isField: (name: string) => boolean
): SampleRow | undefined {
  const table = rows.filter(({ cells }) => cells.length > 1 && filledCount(cells) > 0)
  const [first, ...others] = table
  if (first === undefined || table.some((row) => hasFieldNames(row, isField))) return undefined
  const isProse = ({ text }: RowText): boolean =>
    text.includes(': ') || (text.includes(`${separator} `) && !first.text.includes(`${separator} `))
  const [header, rival] = rows
    .filter((row) => row.line < first.line && isComment(row) && !isProse(row))
    .map((row) => ({ ...row, cells: cellsOf(row, separator) ?? [], isSplit: true }))
    .filter((row) => !row.cells.some(isValue) && mostFit(row, table))
  if (header === undefined || rival !== undefined) return undefined
  // A metadata row that is padded with empty cells also contains values, so compare the number of non-empty cells too.
  const isAboveData = first.cells.some(isValue) && filledCount(first.cells) === filledCount(header.cells)
  if (hasFieldNames(header, isField) || isAboveData) return header
  if (header.text === `# ${first.text}` || first.cells.some(isValue)) return undefined
  if (table.some((row, at) => isAboveValues(row, others.slice(at)))) return undefined
  throw new CsvProblem(
    `the header could be line ${header.line}, which begins like a comment, or line ${first.line}; choose one with <headerLine>`
  )
}

export function headerByShape(filled: readonly SampleRow[]): SampleRow {
  let header = firstWideRow(filled)
  for (;;) {
    const { line } = header
    const [next, ...below] = filled.filter((row) => row.line > line && filledCount(row.cells) > 1)
    if (next === undefined || !isTitleAbove(header, next, below)) return header
    header = next
  }
}

/**
 * Whether `title` is a multi-cell title above the real header. Such a title does not line up with the table, but the
 * same is true of a header with a missing column name. To avoid losing the first data row, the next row must therefore
 * also look like a header and follow an empty row.
 */
function isTitleAbove(title: Row, header: SampleRow, below: readonly SampleRow[]): boolean {
  if (title.cells[0] === '' || fits(title, header) || mostFit(title, below) || !mostFit(header, below)) return false
  return isSetOff(header, below) && !header.cells.some(isValue)
}

/**
 * Whether an empty row separates this row from the rows above. Empty rows do not count if the file is double-spaced.
 */
const isSetOff = (row: SampleRow, below: readonly SampleRow[]): boolean => row.followsGap && !below[0]?.followsGap

/** Skips titles (one cell) and export metadata (rows of up to two cells, followed by an empty row). */
function firstWideRow(filled: readonly SampleRow[]): SampleRow {
  const widths = filled.map(({ cells }) => filledCount(cells))
  const widest = Math.max(...widths)
  const wideAt = widths.findIndex((width) => width > 2)
  const isBelowDetails =
    wideAt > 0 && filled[wideAt]!.followsGap && filled.slice(0, wideAt).every(({ cells }) => cells[0] !== '')
  if (isBelowDetails) return filled[wideAt]!
  const at = widths.findIndex((width) => width > 1)
  if (at <= 0) return filled[0]!
  const [top, header] = [filled[0]!, filled[at]!]
  const isLikeData = widths.slice(at + 1).every((width) => width === 1)
  const isPadded = top.cells.length > 1 && top.cells[0] !== ''
  const isBelowComment = isComment(top) && (isComment(header) || isAboveValues(header, filled.slice(at + 1)))
  if (!isLikeData && (widest > 2 || header.followsGap || isPadded || isBelowComment)) return header
  throw new CsvProblem(
    `the header could be line ${top.line} (a single column) or line ${header.line}; choose one with <headerLine>, or name the separator with <separator>`
  )
}

export function checkHeader(
  { line, cells: names }: Row,
  [first, ...others]: readonly SampleRow[],
  matchesSchema: boolean
): void {
  const value = matchesSchema ? undefined : names.find((name) => isValue(name) || /:$|^```/.test(name))
  if (value !== undefined) {
    throw new CsvProblem(
      `line ${line} does not look like a header, because it contains ${JSON.stringify(value)}; specify the column names with <columns>, or the line number of the header with <headerLine>`
    )
  }
  if (!matchesSchema && first !== undefined && isSetOff(first, others) && isAboveValues(first, others)) {
    throw new CsvProblem(
      `line ${line} looks like a title, and line ${first.line} looks like the header; choose the header line with <headerLine>`
    )
  }
  if (first === undefined || others.length === 0 || first.cells.some(isNumeric)) return
  const column = first.cells.findIndex(
    (cell, at) => cell !== '' && others.every(({ cells }) => isNumeric(cells[at] ?? ''))
  )
  if (column < 0) return
  throw new CsvProblem(
    `line ${first.line} looks like a row of units or a second header, because it has ${JSON.stringify(first.cells[column])} above a column of numbers; remove that line, or add <headerLine> ${first.line} if it is the header, or <headerLine> ${line} if it is data`
  )
}
