import { cellsAboveValues, isComment, isValue, type SampleRow } from './header.ts'
import { CsvProblem } from './problem.ts'
import { cellsOf, filledCount, type Row, repeatsNames } from './rows.ts'

/** Common placeholders for a missing value. They are treated as empty cells. */
const placeholder = /^(?:#?n\/?a|nan|null|none|unknown|tbd|[-–—?.]+)$/i

const withoutPlaceholders = ({ line, cells }: Row): Row => ({
  line,
  cells: cells.map((cell) => (placeholder.test(cell) ? '' : cell))
})

/**
 * Checks whether the detected header may really be a comment, or export metadata with as many columns as the table. If
 * so, returns a problem, even though a valid table can look the same.
 */
export function headerDoubt(header: SampleRow, below: readonly SampleRow[], separator: string): CsvProblem | undefined {
  // The real header may begin like a comment, so comments are split too.
  const rows = below.map((row) => (row.isSplit ? row : { ...row, cells: cellsOf(row, separator) ?? row.cells }))
  return commentDoubt(header, rows) ?? detailsDoubt(header, rows)
}

/** In a single-column file, a comment looks the same as a header such as `# of items`. */
function commentDoubt(header: SampleRow, [first]: readonly SampleRow[]): CsvProblem | undefined {
  if (!isComment(header) || header.cells.length > 1) return undefined
  // If the next row holds a value, that row cannot be the header. In that case, only a line such as `# Source: shop` is
  // reported as a possible comment.
  if (first !== undefined && isValue(first.cells[0]!) && !header.text.includes(': ')) return undefined
  return new CsvProblem(
    `line ${header.line} looks like a comment; specify the line number of the header with <headerLine>`
  )
}

/** An exported file can start with several blocks of metadata, so the real header can follow any empty row. */
function detailsDoubt({ line, cells: names }: Row, rows: readonly SampleRow[]): CsvProblem | undefined {
  for (const [at, row] of rows.entries()) {
    if (!row.followsGap || filledCount(row.cells) !== filledCount(names) || repeatsNames(names, row.cells)) continue
    const below = rows.slice(at + 1)
    // In a double-spaced file, an empty row does not mark the start of a new section.
    if (below.every(({ followsGap }) => followsGap)) return undefined
    const name = cellsAboveValues(withoutPlaceholders(row), below.map(withoutPlaceholders))[0]
    if (name === undefined) continue
    return new CsvProblem(
      `line ${row.line} looks like a header, because it follows an empty row and has ${JSON.stringify(name)} above a column of numbers, dates or email addresses; add <headerLine> ${row.line} if it is the header, or <headerLine> ${line} if it is data`
    )
  }
  return undefined
}
