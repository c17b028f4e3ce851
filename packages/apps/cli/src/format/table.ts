import { printable } from '@gregor/base/format'

/** Numbers are right-aligned, and empty cells are shown as a dash. */
export type Cell = string | number | null | undefined

export function table(heads: readonly string[], rows: readonly (readonly Cell[])[]): string {
  const numeric = heads.map((_, column) => rows.some((row) => typeof row[column] === 'number'))
  const cells = [heads.map((head) => head.toUpperCase()), ...rows.map((row) => heads.map((_, at) => cellText(row[at])))]
  const widths = heads.map((_, column) => Math.max(...cells.map((row) => row[column]!.length)))
  const line = (row: readonly string[]): string =>
    row.map((text, at) => (numeric[at] ? text.padStart(widths[at]!) : text.padEnd(widths[at]!))).join('  ')
  return cells.map((row) => line(row).trimEnd()).join('\n')
}

function cellText(cell: Cell): string {
  if (cell === null || cell === undefined || cell === '') return '-'
  return printable(String(cell))
}

/** Formats a list as `1,2,3`, or as a dash if it is empty. */
export const list = (ids: readonly (number | string)[]): string => (ids.length === 0 ? '-' : ids.join(','))

const BULLETS_MAX = 20

/** Formats the first few lines as a bulleted list, followed by the number of omitted lines. */
export function bullets(lines: readonly string[]): string[] {
  const more = lines.length - BULLETS_MAX
  return [...lines.slice(0, BULLETS_MAX), ...(more > 0 ? [`and ${more} more`] : [])].map((line) => `- ${line}`)
}
