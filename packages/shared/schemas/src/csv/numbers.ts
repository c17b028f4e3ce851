import { err, ok, type Result } from '@gregor/base'

export type DecimalMark = 'point' | 'comma'

/** Digits may be grouped in threes, or in the Indian way (12,34,567). */
const notation = (mark: string, group: string): RegExp =>
  new RegExp(
    String.raw`^([+−-]?)(\d*|[1-9]\d{0,2}([${group}'’\s])(?:\d{2,3}\3)*\d{3})(?:[${mark}](\d+))?(e[+-]?\d{1,3})?$`,
    'i'
  )
const notations = { point: notation('.', ','), comma: notation(',', '.') }

/**
 * Removes the thousands separators and normalizes the decimal mark to a point. Returns undefined if the cell is not a
 * number.
 */
export function withDecimalPoint(cell: string, mark: DecimalMark): string | undefined {
  const [, sign, whole = '', , fraction, exponent = ''] = notations[mark].exec(cell) ?? []
  if (whole === '' && fraction === undefined) return undefined
  return `${sign}${whole.replaceAll(/\D/g, '') || '0'}${fraction === undefined ? '' : `.${fraction}`}${exponent}`
}

/** Returns the number in JSON's notation, with all its digits. */
const read = (cell: string, mark: DecimalMark): string | undefined =>
  withDecimalPoint(cell.replace('−', '-'), mark)?.replace(/^(?:\+|(-))?0*(?=\d)/, '$1')

/** Reads the numbers of one file. `1.234` and `1,234` are read only if the file's decimal mark is known. */
export class NumberReader {
  #mark: DecimalMark | undefined
  readonly #separator: string

  constructor(separator: string, mark: DecimalMark | undefined) {
    this.#separator = separator
    this.#mark = mark
  }

  get mark(): DecimalMark | undefined {
    return this.#mark
  }

  /** The first number that is valid with only one of the two decimal marks determines the file's decimal mark. */
  learnFrom(
    rows: readonly { readonly cells: readonly string[] | undefined }[],
    columns: readonly { readonly index: number }[]
  ): void {
    for (const { index } of columns)
      for (const { cells } of rows) {
        if (this.#mark !== undefined) return
        this.#learnFromCell(cells?.[index] ?? '')
      }
  }

  #learnFromCell(cell: string): void {
    if (!/[.,]/.test(cell)) return
    const [point, comma] = [read(cell, 'point'), read(cell, 'comma')]
    if ((point === undefined) !== (comma === undefined)) this.#mark = point === undefined ? 'comma' : 'point'
    // Spreadsheets use a comma to separate cells only in locales where the decimal mark is a point.
    else if (point !== undefined && this.#separator === ',' && cell.includes('.')) this.#mark = 'point'
  }

  read(cell: string): Result<string, string> {
    if (/^-?[1-9]\d*$/.test(cell)) return ok(cell)
    const mark = this.#mark ?? 'point'
    const [number, other] = [read(cell, mark), read(cell, mark === 'point' ? 'comma' : 'point')]
    if (number === undefined)
      return err(other === undefined ? 'is not a number' : `is not a number in a file that uses a decimal ${mark}`)
    if (this.#mark !== undefined || other === undefined || other === number) return ok(number)
    return err(`could be ${number} or ${other}; add <decimalMark> point or <decimalMark> comma`)
  }
}
