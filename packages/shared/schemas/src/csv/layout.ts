import { checkHeader, hasFieldNames, headerByShape, sampleRows } from './header.ts'
import { headerDoubt } from './header-doubt.ts'
import { CsvProblem } from './problem.ts'
import { cellsOf, filledCount, parseRows, repeatsNames, type RowText } from './rows.ts'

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
  /** Whether text above the header is skipped automatically, rather than at the user's request. */
  readonly hasTitle?: boolean
  /** Whether the first row is skipped because it repeats the column names that the user has given. */
  readonly repeatsColumns?: boolean
  /** Set if another line may be the real header. The caller must reject the input. */
  readonly doubt?: CsvProblem | undefined
}

/** The number of rows that are sampled to detect the layout. */
export const SAMPLE_ROWS = 100

const separators = [',', ';', '\t', '|']
/** Matches Excel's `sep=` first line, which declares the separator. */
const separatorLine = /^"?sep=(.)"?[,;\t]*\s*$/i

/**
 * Finds the separator and the header in the first rows of the input. Throws if the layout is ambiguous. Returns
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
  if (options.columns !== undefined) {
    const ownHeader = options.headerLine === undefined ? ownHeaderLine(texts, separator, options.columns) : undefined
    return {
      separator,
      names: options.columns,
      headerLine: ownHeader ?? firstLine - 1,
      repeatsColumns: ownHeader !== undefined
    }
  }
  if (options.headerLine !== undefined) {
    const [header] = parseRows(texts.slice(0, 1), separator)
    if (header?.line !== firstLine || filledCount(header.cells) === 0)
      throw new CsvProblem(`line ${firstLine} has no column names; check <headerLine>`)
    return { separator, names: header.cells, headerLine: firstLine }
  }
  const rows = sampleRows(texts, separator, isField)
  const filled = rows.filter(({ cells }) => filledCount(cells) > 0)
  if (filled.length === 0) return undefined
  const byNames = filled.find((row) => hasFieldNames(row, isField))
  const found = byNames ?? headerByShape(filled)
  const { line } = found
  // A stray quote above the header could have swallowed other rows.
  parseRows(
    texts.filter((row) => row.line < line && row.text.includes('\n')),
    separator
  )
  const header = parseRows(
    texts.filter((row) => row.line === line),
    separator
  )[0]!
  const below = filled.filter((row) => row.line > line)
  checkHeader(
    header,
    below.filter((row) => row.isSplit),
    byNames !== undefined
  )
  // If the row contains a column name that the schema expects, it is definitely the header.
  const doubt = header.cells.some(isField) ? undefined : headerDoubt({ ...found, ...header }, below, separator)
  return { separator, names: header.cells, headerLine: line, hasTitle: filled[0]!.line < line, doubt }
}

/**
 * The input may contain a header row even if the user has supplied the column names. That row must not become a record.
 */
function ownHeaderLine(rows: readonly RowText[], separator: string, names: readonly string[]): number | undefined {
  const first = rows.find((row) => filledCount(cellsOf(row, separator) ?? [row.text]) > 0)
  return first !== undefined && repeatsNames(names, cellsOf(first, separator) ?? []) ? first.line : undefined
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
    // Ignore a separator that splits only a few rows, because it may just be part of the text in a single-column file.
    return most * 4 < filledRows ? 0 : most
  })
  const best = Math.max(...scores)
  const [chosen, rival] = separators.filter((_, at) => scores[at] === best)
  if (best === 0 || rival === undefined) return chosen!
  throw new CsvProblem(
    `the cells could be separated by ${JSON.stringify(chosen)} or by ${JSON.stringify(rival)}; choose one with <separator>`
  )
}
