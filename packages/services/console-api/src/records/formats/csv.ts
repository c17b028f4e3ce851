import { spreadsheetText } from '@gregor/base/format'
import type { SaveFormat } from '../responses.ts'

const columns = [
  'topic',
  'partition',
  'offset',
  'timestamp',
  'key',
  'value',
  'headers',
  'key_format',
  'value_format'
] as const

export type CsvRow = Readonly<Record<(typeof columns)[number], string>>

/** In locales that use a decimal comma, Excel expects semicolons as separators. */
const separatorOf = (format: SaveFormat): string => (format === 'csv-semicolon' ? ';' : ',')

/** Excel reads a CSV file as UTF-8 only if the file starts with a byte order mark. */
export const csvHead = (format: SaveFormat): string => `\ufeff${columns.join(separatorOf(format))}\r\n`

/** Formats a line as in RFC 4180. The timestamp is the only cell that a spreadsheet is allowed to convert. */
export function csvLine(row: CsvRow, format: SaveFormat): string {
  const cells = columns.map((column) => (column === 'timestamp' ? row[column] : spreadsheetText(row[column])))
  return `${cells.map((cell) => `"${cell.replaceAll('"', '""')}"`).join(separatorOf(format))}\r\n`
}
