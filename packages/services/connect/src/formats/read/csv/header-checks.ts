import { filledCount, type Layout, splitRows } from '@gregor/schemas/csv'
import type { Line } from '../lines.ts'
import { UnreadableFile } from '../reader.ts'

const isNumber = (cell: string): boolean => /^[-+−]?\d[\d.,:/\s-]*$/.test(cell)

function rowsBelow({ headerLine, separator }: Layout, sample: readonly Line[]) {
  const below = sample.filter(({ line }) => line > headerLine)
  return splitRows(below, separator).map((cells, at) => ({ line: below[at]!.line, cells: cells ?? [below[at]!.text] }))
}

const repeats = (names: readonly string[], cells: readonly string[]): boolean =>
  filledCount(cells) === filledCount(names) &&
  names.every((name, at) => name.toLowerCase() === cells[at]?.toLowerCase())

/** A file can have a header although the config names its columns. That header must not become a record. */
export function withOwnHeader(layout: Layout, sample: readonly Line[]): Layout {
  const first = rowsBelow(layout, sample).find(({ cells }) => filledCount(cells) > 0)
  return first !== undefined && repeats(layout.names, first.cells) ? { ...layout, headerLine: first.line } : layout
}

/**
 * Throws if a detected header may be text above the real one. Such text is not recognized by its shape if it has as
 * many cells as the table.
 */
export function checkDetectedHeader(layout: Layout, sample: readonly Line[]): void {
  const { names, headerLine } = layout
  if (names.length === 1 && names[0]!.startsWith('# '))
    throw new UnreadableFile(`line ${headerLine} looks like a comment; name the header's line with csv.header.line`)
  const rows = rowsBelow(layout, sample)
  const isFilled = rows.map(({ cells }) => filledCount(cells) > 0)
  const at = isFilled.findIndex((filled, index) => filled && isFilled[index - 1] === false)
  // In a file that has an empty row after every row, an empty row separates nothing.
  if (at < 0 || isFilled[at + 1] !== true) return
  const { line, cells } = rows[at]!
  if (filledCount(cells) !== filledCount(names) || cells.some(isNumber) || repeats(names, cells)) return
  const name = cells.find((cell, index) => {
    const column = rows.slice(at + 1).flatMap((row) => row.cells[index] || [])
    return cell !== '' && column.length > 0 && column.every(isNumber)
  })
  if (name === undefined) return
  throw new UnreadableFile(
    `line ${line} looks like a header, because it follows an empty row and has ${JSON.stringify(name)} above a column of numbers; set csv.header.line=${line} if it is the header, or csv.header.line=${headerLine} if it is data`
  )
}
