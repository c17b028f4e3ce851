import { count } from '@gregor/base/format'
import type { Layout, LayoutOptions } from './layout.ts'
import { CsvProblem } from './problem.ts'
import { isNumeric, type Row } from './rows.ts'

const totalLabel =
  /^(?:(?:grand |sub)?totals?|totale|totaal|sum|summe|somme|suma|gesamt(?:ergebnis|summe)?|итого|合計|合计):?$/i

/** Recognizes rows below the header that are not data, or whose cells do not line up with the columns. */
export class RowChecker {
  readonly #layout: Layout
  readonly #options: LayoutOptions
  readonly #unnamed: readonly number[]
  /** The first valid row of data. All rows must have as many cells as this row. */
  #first: Row | undefined

  constructor(layout: Layout, options: LayoutOptions) {
    this.#layout = layout
    this.#options = options
    this.#unnamed = layout.names.flatMap((name, index) => (name === '' ? index : []))
  }

  /** Whether to look for rows that are not data. If the user has specified the layout, every row is treated as data. */
  get #distrustsRows(): boolean {
    return (this.#options.headerLine ?? this.#options.columns) === undefined
  }

  get #removalAdvice(): string {
    return `remove that line, or add <headerLine> ${this.#layout.headerLine} to treat all rows as data`
  }

  isTotal({ cells }: Row): boolean {
    const at = cells.findIndex((cell) => cell !== '')
    if (!this.#distrustsRows || !totalLabel.test(cells[at]!)) return false
    const amounts = cells.slice(at + 1).filter((cell) => cell !== '')
    return amounts.length > 0 && amounts.every((cell) => isNumeric(cell.replaceAll(/[\p{Sc}%]/gu, '').trim()))
  }

  totalProblem({ line }: Row): CsvProblem {
    return new CsvProblem(`line ${line} looks like a row of totals; ${this.#removalAdvice}`)
  }

  check(row: Row): void {
    const { line, cells } = row
    const { names, headerLine, separator } = this.#layout
    const first = this.#first ?? row
    const hasExtra = cells.length > names.length && cells.slice(names.length).some((cell) => cell !== '')
    const lacksCells = cells.length < names.length && names.slice(cells.length).some((name) => name !== '')
    if (hasExtra || lacksCells || cells.length !== first.cells.length) {
      const other = headerLine === 0 ? '<columns>' : `the header in line ${headerLine}`
      const expected =
        hasExtra || lacksCells ? `${other} has ${names.length}` : `line ${first.line} has ${first.cells.length}`
      const advice = row === first ? '; check <headerLine> and <separator>' : ''
      const quoting = hasExtra ? `; a cell that contains ${JSON.stringify(separator)} must be quoted` : ''
      throw new CsvProblem(`line ${line} has ${count(cells.length, 'cell')}, but ${expected}${quoting}${advice}`)
    }
    const unnamed = this.#unnamed.find((index) => (cells[index] ?? '') !== '')
    if (unnamed !== undefined && this.#options.columns === undefined) {
      throw new CsvProblem(
        `line ${line} has a value in column ${unnamed + 1}, which has no name in line ${headerLine}; name the column, or choose another header with <headerLine>`
      )
    }
    if (this.#distrustsRows && names.length > 1 && names.every((name, index) => name === (cells[index] ?? '')))
      throw new CsvProblem(`line ${line} repeats the header; ${this.#removalAdvice}`)
    this.#first = first
  }
}
