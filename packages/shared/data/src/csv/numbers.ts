import { err, ok, type Result } from '@gregor/base'
import { malformed, type TextProblem } from '../text/problem.ts'

export type DecimalMark = 'point' | 'comma'

/** Digits may be grouped in threes, or in the Indian way (12,34,567). */
const notation = (mark: string, group: string): RegExp =>
  new RegExp(
    String.raw`^([+−-]?)(\d*|[1-9]\d{0,2}([${group}'’\s])(?:\d{2,3}\3)*\d{3})(?:[${mark}](\d+))?(e[+-]?\d{1,3})?$`,
    'i'
  )
const notations = { point: notation('.', ','), comma: notation(',', '.') }

/** Returns the number in JSON's notation, with all its digits, or undefined if the cell is not a number. */
function read(cell: string, mark: DecimalMark): string | undefined {
  const [, sign, whole = '', , fraction, exponent = ''] = notations[mark].exec(cell) ?? []
  if (whole === '' && fraction === undefined) return undefined
  const digits = whole.replaceAll(/\D/g, '').replace(/^0+/, '') || '0'
  return `${sign === '' || sign === '+' ? '' : '-'}${digits}${fraction === undefined ? '' : `.${fraction}`}${exponent}`
}

/** Reads the numbers of one file. `1.234` and `1,234` are read only if the file's decimal mark is known. */
export class NumberReader {
  mark: DecimalMark | undefined
  readonly #separator: string

  constructor(separator: string, mark: DecimalMark | undefined) {
    this.#separator = separator
    this.mark = mark
  }

  /** The first number that is valid with only one of the two decimal marks determines the file's decimal mark. */
  learnFrom(cell: string): void {
    if (this.mark !== undefined || !/[.,]/.test(cell)) return
    const [point, comma] = [read(cell, 'point'), read(cell, 'comma')]
    if ((point === undefined) !== (comma === undefined)) this.mark = point === undefined ? 'comma' : 'point'
    // Spreadsheets use a comma to separate cells only in locales where the decimal mark is a point.
    else if (point !== undefined && this.#separator === ',' && cell.includes('.')) this.mark = 'point'
  }

  read(cell: string): Result<string, TextProblem> {
    if (/^-?[1-9]\d*$/.test(cell)) return ok(cell)
    const mark = this.mark ?? 'point'
    const number = read(cell, mark)
    if (number !== undefined && this.mark !== undefined) return ok(number)
    const other = read(cell, mark === 'point' ? 'comma' : 'point')
    if (number === undefined)
      return err(malformed(`is not a number${other === undefined ? '' : ` in a file that uses a decimal ${mark}`}`))
    if (other === undefined || other === number) return ok(number)
    return err({ reason: 'decimal-mark', message: `could be ${number} or ${other}` })
  }
}
