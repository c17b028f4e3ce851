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

/** Excel splits at semicolons in countries that write a decimal comma. */
const separatorOf = (format: SaveFormat): string => (format === 'csv-semicolon' ? ';' : ',')

/** Excel reads a CSV file as UTF-8 only if the file starts with a byte order mark. */
export const csvHead = (format: SaveFormat): string => `\ufeff${columns.join(separatorOf(format))}\r\n`

/** Formats a line as in RFC 4180. The timestamp is the only cell that a spreadsheet is allowed to convert. */
export function csvLine(row: CsvRow, format: SaveFormat): string {
  const cells = columns.map((column) => (column === 'timestamp' ? row[column] : asText(row[column])))
  return `${cells.map((cell) => `"${cell.replaceAll('"', '""')}"`).join(separatorOf(format))}\r\n`
}

/** A leading apostrophe is included, so that removing one apostrophe always restores the text. */
const formulaStart = /^(?:[\t\r\n']|[\s\p{Cc}\p{Cf}]*[=+\-@＝＋－＠])/u
/** Excel shows longer integers in scientific notation, and drops the digits after the 15th. */
const shortInteger = /^(?:0|[1-9]\d{0,10})$/
const constant = /^\s*(?:true|false|wahr|falsch|vrai|faux|verdadero|falso|#[\w/]+[!?]?)\s*$/i
/** The words that can be part of a number, an amount, a date or a time. */
const numberWords =
  /(?:jan|feb|mar|mär|apr|ma[iy]|jun|jul|aug|sep|o[ck]t|nov|de[cz]|mon|tue|wed|thu|fri|sat|sun)\p{L}{0,6}|[ap]m?|usd|eur|chf|kr|[ertz年月日]/giu
const NUMBER_LENGTH_MAX = 400

/** Adds an apostrophe to text that a spreadsheet would run as a formula, or convert to a number, date or constant. */
export function asText(text: string): string {
  return formulaStart.test(text) || constant.test(text) || isNumberLike(text) ? `'${text}` : text
}

function isNumberLike(text: string): boolean {
  if (shortInteger.test(text) || !/\p{Nd}/u.test(text)) return false
  return !/[\p{L}[{"]/u.test(text.slice(0, NUMBER_LENGTH_MAX).replaceAll(numberWords, ''))
}
