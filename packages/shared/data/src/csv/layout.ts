import { groupBy } from '@gregor/base'
import type { Line } from '../text/lines.ts'
import { UnreadableText } from '../text/problem.ts'
import { belowNoTable, headerOf } from './header.ts'
import { filledCount, isComment, isValue, repeatsNames, type Row, RowSplitter } from './rows.ts'

export interface LayoutOptions {
  readonly separator?: string | undefined
  readonly headerLine?: number | undefined
  /** The names of the columns. They replace the header if `headerLine` is set too. */
  readonly columns?: readonly string[] | undefined
}

export interface Layout {
  readonly separator: string
  /** An unused column has the name ''. */
  readonly names: readonly string[]
  /** The cells of the header, if the names come from it. */
  readonly header: readonly string[] | undefined
  /** 0 if the input has no header. */
  readonly headerLine: number
  /** The last line before the data. A header can have line breaks. */
  readonly lastLine: number
  /** Whether text above the header is skipped, although the user has not asked for that. */
  readonly hasTitle: boolean
  /** The first rows of data. */
  readonly sample: readonly Row[]
}

const separators = [',', ';', '\t', '|']
/** Matches the line with which Excel lets a file declare its separator. */
const separatorLine = /^"?sep=(.)"?[,;\t]*\s*$/i
const jsonStart = /^\s*(?:\{\s*(?:"|$)|\[\s*(?:[{["]|$))/

/** Finds the separator and the header in the first lines. */
export function layoutOf(lines: readonly Line[], options: LayoutOptions, isField: (name: string) => boolean): Layout {
  const { headerLine, columns } = options
  const declared = separatorLine.exec(lines[0]?.text ?? '')?.[1]
  const skipped = headerLine === undefined ? (declared === undefined ? 0 : lines[0]!.line) : headerLine - 1
  const rowsOf = (separator: string): Row[] => new RowSplitter(separator, skipped).add(lines)
  if ((headerLine ?? columns) === undefined && jsonStart.test(lines[0]?.text ?? ''))
    throw new UnreadableText({ reason: 'json', message: `line ${lines[0]!.line} looks like JSON, not like CSV` })
  const separator = options.separator ?? declared ?? separatorOf(rowsOf)
  const splitter = new RowSplitter(separator, skipped)
  const rows = splitter.add(lines)
  const header =
    headerLine === undefined
      ? columns
        ? ownHeader(rows, columns)
        : rows[0] && headerOf(rows, isField)
      : rows.find(({ line }) => line === headerLine)
  if (header === undefined && columns === undefined) {
    const open = rows.length === 0 ? splitter.openProblem(true) : undefined
    throw new UnreadableText(open ?? { reason: 'header', message: `line ${skipped + 1} has no column names` })
  }
  const line = header?.line ?? headerLine ?? 0
  if (header?.problem !== undefined && columns === undefined) throw new UnreadableText(header.problem)
  const sample = rows.filter((row) => row.line > line && row.problem === undefined)
  return {
    separator,
    names: columns ?? namesOf(header!, sample),
    header: columns ? undefined : header!.cells,
    headerLine: line,
    lastLine: header?.next.line ?? headerLine ?? skipped,
    hasTitle: rows.some((row) => row.line < line),
    sample
  }
}

/** The input may have a header although the user has named the columns. Neither it nor a title may become a record. */
function ownHeader(rows: readonly Row[], names: readonly string[]): Row | undefined {
  const at = rows.findIndex((row) => repeatsNames(names, row))
  const isTitle = (row: Row): boolean => isComment(row) || (filledCount(row) < names.length && !isValue(row.cells[0]!))
  if (at >= 0 && rows.slice(0, at).every(isTitle)) return belowNoTable(rows, rows[at]!)
  const [top] = rows
  const isAlone = top?.cells.length === 1 && names.length > 1 && top.problem === undefined && isTitle(top)
  if (!isAlone && !rows[at]?.followsGap) return undefined
  throw new UnreadableText({ reason: 'header', message: `line ${top!.line} looks like a title` })
}

/** Names a column that has values but no name, such as the index that pandas writes, after its position. */
const namesOf = (header: Row, sample: readonly Row[]): string[] =>
  header.cells.map((name, at) => {
    const isUsed = name === '' && 2 * sample.filter(({ cells }) => (cells[at] ?? '') !== '').length > sample.length
    return isUsed ? `column${at + 1}` : name
  })

/**
 * Chooses the separator that splits the longest run of rows. A decimal comma can be in every row of data, but it is not
 * in the header.
 */
function separatorOf(rowsOf: (separator: string) => Row[]): string {
  const tables = separators.map(rowsOf)
  const splitLines = new Set(tables.flat().flatMap((row) => (row.cells.length > 1 && !isComment(row) ? row.line : [])))
  const scores = tables.map((rows) => {
    let [run, longest] = [0, 0]
    for (const { line, cells } of rows)
      if (splitLines.has(line)) longest = Math.max(longest, (run = cells.length > 1 ? run + 1 : 0))
    // A separator that splits only a few rows is part of the text in a single column.
    const filled = rows.filter((row) => !isComment(row))
    if (longest === 0 || (4 * longest < filled.length && filled[0]!.cells.length === 1)) return 0
    // The number of rows that have the same width breaks a tie.
    const byWidth = groupBy(
      rows.filter(({ cells }) => cells.length > 1),
      ({ cells }) => cells.length
    )
    return longest + Math.max(...Array.from(byWidth.values(), ({ length }) => length)) / 1000
  })
  const best = Math.max(...scores)
  const [chosen, rival] = separators.filter((_, at) => scores[at] === best)
  if (best === 0 || rival === undefined) return chosen!
  const message = `the cells could be separated by ${JSON.stringify(chosen)} or by ${JSON.stringify(rival)}`
  throw new UnreadableText({ reason: 'separator', message })
}
