import { err, ok, type Result } from '@gregor/base'
import { type Column, type DecimalMark, NumberReader } from '@gregor/schemas/csv'
import { UnreadableFile } from '../reader.ts'

export type DateOrder = 'dmy' | 'mdy'

const commaNumber = /^-?(?:0|[1-9]\d*|[1-9]\d{0,2}([.\s'’])\d{3}(?:\1\d{3})*)(?:,\d+)?$/
/**
 * Unlike `1,2`, values that match this pattern can be neither a list of two numbers nor a number with a thousands
 * separator.
 */
const certainDecimal = /^-?0,|,0\d?$|^-\d+,\d\d?$|\d[.\s'’]\d{3},/
const cents = /,\d\d$/
const withComma = new NumberReader(';', 'comma')

export interface TextSample {
  readonly separator: string
  /** The decimal mark of the config or of the typed columns. */
  readonly mark: DecimalMark | undefined
  readonly columns: readonly Column[]
  readonly rows: readonly (readonly string[])[]
}

/**
 * Finds the untyped columns whose numbers have decimal commas. For each column, it returns a function that rewrites a
 * cell with a decimal point. Throws if the sample does not show whether the cells are numbers.
 */
export function decimalColumns({ separator, mark, columns, rows }: TextSample): Map<number, (cell: string) => string> {
  const sampled = columns.map((column) => ({ ...column, cells: rows.flatMap((row) => row[column.index] || []) }))
  const numeric = sampled
    .filter(({ cells }) => cells.length > 0 && cells.every((cell) => commaNumber.test(cell)))
    .map((column) => ({ ...column, example: column.cells.find((cell) => cell.includes(',')) }))
  if (mark === undefined) {
    const doubtful = numeric.find(({ example }) => example !== undefined)
    if (doubtful === undefined || separator === ',') return new Map()
    const isCertain = numeric.some(
      ({ cells }) =>
        cells.some((cell) => certainDecimal.test(cell)) || (cells.length > 1 && cells.every((cell) => cents.test(cell)))
    )
    if (!isCertain)
      throw new UnreadableFile(
        `column ${JSON.stringify(doubtful.title)} has "${doubtful.example}", which may have a decimal comma; set csv.decimal.mark=comma to write such numbers with a point, or csv.decimal.mark=point to leave them unchanged`
      )
  }
  if (mark === 'point') return new Map()
  const grouped = numeric.find(({ example, cells }) => example === undefined && hasThousandsPoints(cells))
  if (grouped !== undefined)
    throw new UnreadableFile(
      `column ${JSON.stringify(grouped.title)} may have points between thousands; set csv.column.types to ${grouped.title}:integer or ${grouped.title}:string`
    )
  // A column with only whole numbers in the sample can have fractions later. Only its cells with a comma are rewritten,
  // because a cell such as 1.234 may be a code.
  const rewriters = numeric.map(({ index, example }) => [index, rewriter(example === undefined ? /,/ : /\D/)] as const)
  // Numbers can also appear in a column that is empty in the sample, or that has placeholders such as n/a.
  const mixed = sampled.filter(
    ({ cells }) =>
      2 * cells.filter((cell) => commaNumber.test(cell)).length >= cells.length ||
      cells.some((cell) => cents.test(cell))
  )
  return new Map([...mixed.map(({ index }) => [index, rewriter(/,/)] as const), ...rewriters])
}

/** Codes such as 1.234 would all have a point, but amounts below a thousand have none. */
const hasThousandsPoints = (cells: readonly string[]): boolean =>
  cells.some((cell) => cell.includes('.')) && cells.some((cell) => /^-?\d{1,3}$/.test(cell))

const rewriter = (needsChange: RegExp) => (cell: string) => {
  const number = needsChange.test(cell) && commaNumber.test(cell) ? withComma.read(cell) : undefined
  return number?.ok === true ? number.value : cell
}

/** Moves the year of a date such as 31.01.2026 to the front. An error continues the sentence "The cell …". */
export function yearFirst(cell: string, order: DateOrder | undefined, separator: string): Result<string, string> {
  const [, first, mark, second, year, rest] = /^(\d\d?)([./-])(\d\d?)\2(\d{4})\b,?(.*)$/.exec(cell) ?? []
  if (year === undefined) return ok(cell)
  // The regions that write dates with dots and separate cells with semicolons all put the day first.
  const known = order ?? (mark === '.' && separator === ';' ? 'dmy' : undefined)
  if (known === undefined)
    return err('does not start with the year; set csv.date.order=dmy if the day is first, or csv.date.order=mdy')
  return ok(known === 'dmy' ? `${year}-${second}-${first}${rest}` : `${year}-${first}-${second}${rest}`)
}
