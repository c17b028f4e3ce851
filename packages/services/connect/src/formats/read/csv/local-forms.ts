import { err, ok, type Result } from '@gregor/base'
import { type Column, type DecimalMark, withDecimalPoint } from '@gregor/schemas/csv'
import { UnreadableFile } from '../reader.ts'

export type DateOrder = 'dmy' | 'mdy'

/**
 * A typed column accepts 007, `,5`, 1.23.456 and 1E5 as numbers. In an untyped column, such values are more likely to
 * be codes than numbers.
 */
const codeLike = /^[-+−]?(?:0\d|,)|[.\s'’]\d\d[.\s'’]|^[^,]*e/i
const isCommaNumber = (cell: string): boolean => withDecimalPoint(cell, 'comma') !== undefined && !codeLike.test(cell)
/**
 * Unlike `1,2`, values that match this pattern are taken as proof of a decimal comma. A list such as `0,1` matches too,
 * because nothing in the file distinguishes it from the number.
 */
const certainDecimal = /^[-+−]?0,|,0\d?$|^[-−]\d+,\d\d?$|\d[.\s'’]\d{3},/
const digitsAndMarks = /^[-+−]?\d[\d.,]*$/
const cents = /,\d\d$/
const COMMA_DOUBT =
  'may have a decimal comma; set csv.decimal.mark=comma to write such numbers with a point, or csv.decimal.mark=point to leave them unchanged'

export interface TextSample {
  readonly separator: string
  /** The decimal mark that is configured, or that was detected in the typed columns. */
  readonly mark: DecimalMark | undefined
  readonly columns: readonly Column[]
  readonly rows: readonly (readonly string[])[]
}

/** Rewrites a number so that it uses a decimal point. An error message must complete the sentence "The cell …". */
export type Rewriter = (cell: string) => Result<string, string>

/**
 * Returns a rewriter for each untyped column whose numbers may have decimal commas. Throws if the sample does not show
 * whether the cells are numbers.
 */
export function decimalColumns({ separator, mark, columns, rows }: TextSample): Map<number, Rewriter> {
  if (mark === 'point' || (mark === undefined && separator === ',')) return new Map()
  const sampled = columns.map((column) => {
    const cells = rows.flatMap((row) => row[column.index] || [])
    const numbers = cells.filter(isCommaNumber)
    return { ...column, cells, numbers, example: numbers.find((cell) => cell.includes(',')) }
  })
  // A column of numbers can have placeholders such as n/a, or be empty in the sample.
  const mixed = sampled.filter(({ cells, numbers }) => 2 * numbers.length >= cells.length)
  // If even one cell looks like 2.75 or 0,1,2, the commas in that column may not be decimal commas.
  const numeric = mixed.filter(
    ({ cells, numbers }) =>
      2 * numbers.length > cells.filter((cell) => /\d/.test(cell)).length &&
      cells.every((cell) => !digitsAndMarks.test(cell) || isCommaNumber(cell))
  )
  if (mark === undefined) {
    const doubtful = numeric.find(({ example }) => example !== undefined)
    if (doubtful === undefined)
      return new Map(mixed.filter(({ example }) => example === undefined).map(({ index }) => [index, rejectComma]))
    const isCertain = numeric.some(
      ({ numbers }) =>
        numbers.some((cell) => certainDecimal.test(cell)) ||
        (numbers.length > 1 && numbers.every((cell) => cents.test(cell)))
    )
    if (!isCertain)
      throw new UnreadableFile(
        `column ${JSON.stringify(doubtful.title)} has "${doubtful.example}", which ${COMMA_DOUBT}`
      )
  }
  const grouped = numeric.find(({ example, numbers }) => example === undefined && hasThousandsPoints(numbers))
  if (grouped !== undefined)
    throw new UnreadableFile(
      `column ${JSON.stringify(grouped.title)} may use a period as a thousands separator; set csv.column.types to ${grouped.title}:integer or ${grouped.title}:string`
    )
  // A column that has only whole numbers in the sample may contain decimals in later rows. In such a column, only cells
  // that contain a comma are rewritten, because a cell such as 1.234 may be a code.
  const withCommas = [...mixed, ...sampled.filter(({ cells }) => cells.some((cell) => cents.test(cell)))]
  return new Map([
    ...withCommas.map(({ index }) => [index, rewriter(/,/)] as const),
    ...numeric.filter(({ example }) => example !== undefined).map(({ index }) => [index, rewriter(/\D/)] as const)
  ])
}

/**
 * In a column of codes such as 1.234, every cell contains a period. In a column of amounts, the period is a thousands
 * separator, so values below 1,000 have none.
 */
const hasThousandsPoints = (cells: readonly string[]): boolean =>
  cells.some((cell) => cell.includes('.')) && cells.some((cell) => /^-?\d{1,3}$/.test(cell))

const rewriter =
  (needsChange: RegExp): Rewriter =>
  (cell) =>
    ok(needsChange.test(cell) && !codeLike.test(cell) ? (withDecimalPoint(cell, 'comma') ?? cell) : cell)

/** The decimal mark could not be determined from the sample, and a single later cell is not enough to determine it. */
const rejectComma: Rewriter = (cell) => (cell.includes(',') && isCommaNumber(cell) ? err(COMMA_DOUBT) : ok(cell))

/**
 * Moves the year of a date such as 31.01.2026 to the front. An error message is a fragment that completes the sentence
 * "The cell …".
 */
export function yearFirst(cell: string, order: DateOrder | undefined, separator: string): Result<string, string> {
  const [, first, mark, second, year, rest] = /^(\d\d?)([./-])(\d\d?)\2(\d{4})\b,?(.*)$/.exec(cell) ?? []
  if (year === undefined) return ok(cell)
  // The regions that write dates with dots and separate cells with semicolons all put the day first.
  const known = order ?? (mark === '.' && separator === ';' ? 'dmy' : undefined)
  if (known === undefined)
    return err(
      'does not start with the year; set csv.date.order=dmy if the day is first, or csv.date.order=mdy if the month is first'
    )
  return ok(known === 'dmy' ? `${year}-${second}-${first}${rest}` : `${year}-${first}-${second}${rest}`)
}
