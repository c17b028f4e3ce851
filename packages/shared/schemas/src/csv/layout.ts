import { CsvProblem } from './problem.ts'
import { cellsOf, filledCount, isNumeric, parseRows, type Row, type RowText } from './rows.ts'

export interface LayoutOptions {
  readonly separator?: string
  readonly headerLine?: number
  readonly columns?: readonly string[]
}

export interface Layout {
  readonly separator: string
  readonly names: readonly string[]
  /** The last line before the data. It is 0 if the input starts with data. */
  readonly headerLine: number
  /** Whether text above the header is skipped although the user did not ask for that. */
  readonly hasTitle?: boolean
}

/** The layout is detected in this many rows. */
export const SAMPLE_ROWS = 100

const separators = [',', ';', '\t', '|']
/** Excel reads the separator from such a first line. */
const separatorLine = /^"?sep=(.)"?[,;\t]*\s*$/i

/**
 * Finds the separator and the header in the first rows of the input. Throws if the rows allow several readings. Returns
 * undefined if all rows are empty. `isField` recognizes the column names that a schema expects.
 */
export function layoutOf(
  sample: readonly RowText[],
  options: LayoutOptions,
  isField: (name: string) => boolean
): Layout | undefined {
  const first = sample.find(({ text }) => text.trim() !== '')
  const declared = separatorLine.exec(first?.text ?? '')?.[1]
  const firstLine = options.headerLine ?? (declared === undefined ? 1 : first!.line + 1)
  const texts = sample.filter(({ line }) => line >= firstLine)
  const separator = options.separator ?? declared ?? separatorOf(texts)
  if (options.columns !== undefined) return { separator, names: options.columns, headerLine: firstLine - 1 }
  if (options.headerLine !== undefined) {
    const [header] = parseRows(texts.slice(0, 1), separator)
    if (header?.line !== firstLine || filledCount(header.cells) === 0)
      throw new CsvProblem(`line ${firstLine} has no column names; check <headerLine>`)
    return { separator, names: header.cells, headerLine: firstLine }
  }
  // A title may contain stray quotes, because it was not necessarily written by a CSV writer.
  const rows = texts.map((row) => {
    const cells = row.text.startsWith('# ') ? undefined : cellsOf(row, separator)
    return { ...row, cells: cells ?? [row.text], isSplit: cells !== undefined }
  })
  const filled = rows.filter(({ cells }) => filledCount(cells) > 0)
  if (filled.length === 0) return undefined
  const byNames = filled.find(({ cells }) => cells.filter(isField).length > Math.max(1, filledCount(cells) / 2))
  const { line } = byNames ?? headerByShape(rows, filled)
  // A stray quote above the header could have swallowed other rows.
  parseRows(
    texts.filter((row) => row.line < line && row.text.includes('\n')),
    separator
  )
  const header = parseRows(
    texts.filter((row) => row.line === line),
    separator
  )[0]!
  checkHeader(
    header,
    filled.filter((row) => row.line > line && row.isSplit),
    byNames !== undefined
  )
  return { separator, names: header.cells, headerLine: line, hasTitle: filled[0]!.line < line }
}

/** Chooses the separator that splits the most rows into the same number of cells. */
function separatorOf(rows: readonly RowText[]): string {
  const filledRows = rows.filter(({ text }) => text.trim() !== '' && !text.startsWith('#')).length
  const scores = separators.map((separator) => {
    const rowsByWidth = new Map<number, number>()
    for (const row of rows) {
      const width = row.text.includes(separator) ? (cellsOf(row, separator)?.length ?? 0) : 0
      if (width > 1) rowsByWidth.set(width, (rowsByWidth.get(width) ?? 0) + 1)
    }
    const most = Math.max(0, ...rowsByWidth.values())
    // In a file with one column, a few cells may contain another separator.
    return most * 4 < filledRows ? 0 : most
  })
  const best = Math.max(...scores)
  const [chosen, rival] = separators.filter((_, at) => scores[at] === best)
  if (best === 0 || rival === undefined) return chosen!
  throw new CsvProblem(
    `the cells could be separated by ${JSON.stringify(chosen)} or by ${JSON.stringify(rival)}; choose one with <separator>`
  )
}

/** Skips titles, which have one cell, and export details, which have up to two cells and end with an empty row. */
function headerByShape(rows: readonly Row[], filled: readonly Row[]): Row {
  const widths = filled.map(({ cells }) => filledCount(cells))
  const widest = Math.max(...widths)
  const followsGap = (row: Row): boolean => filledCount(rows[rows.indexOf(row) - 1]?.cells ?? ['']) === 0
  const wideAt = widths.findIndex((width) => width > 2)
  const isBelowDetails =
    wideAt > 0 && followsGap(filled[wideAt]!) && filled.slice(0, wideAt).every(({ cells }) => cells[0] !== '')
  if (isBelowDetails) return filled[wideAt]!
  const at = widths.findIndex((width) => width > 1)
  if (at <= 0) return filled[0]!
  const [top, header] = [filled[0]!, filled[at]!]
  const isLikeData = widths.slice(at + 1).every((width) => width === 1)
  const isPadded = top.cells.length > 1 && top.cells[0] !== ''
  if (!isLikeData && (widest > 2 || followsGap(header) || isPadded)) return header
  throw new CsvProblem(
    `the header could be line ${top.line}, with one column, or line ${header.line}; choose one with <headerLine>, or name the separator with <separator>`
  )
}

function checkHeader({ line, cells: names }: Row, [first, ...others]: readonly Row[], matchesSchema: boolean): void {
  const value = matchesSchema ? undefined : names.find((name) => isNumeric(name) || /^\S+@\S+\.\w+$|:$/.test(name))
  if (value !== undefined) {
    throw new CsvProblem(
      `line ${line} does not look like a header, because it contains ${JSON.stringify(value)}; name the columns with <columns>, or the header's line with <headerLine>`
    )
  }
  if (first === undefined || others.length === 0 || first.cells.some(isNumeric)) return
  const column = first.cells.findIndex(
    (cell, at) => cell !== '' && others.every(({ cells }) => isNumeric(cells[at] ?? ''))
  )
  if (column < 0) return
  throw new CsvProblem(
    `line ${first.line} looks like units or a second header, because it has ${JSON.stringify(first.cells[column])} above a column of numbers; remove that line, or add <headerLine> ${first.line} if it is the header, or <headerLine> ${line} if it is data`
  )
}
