import { count } from '@gregor/base/format'
import { CommandError } from '../../errors.ts'
import { cellJson, isNumberType } from './cells.ts'
import { type Column, type ColumnOptions, type Columns, columnsOf } from './columns.ts'
import type { Layout, LayoutOptions } from './layout.ts'
import { type DecimalMark, NumberReader } from './numbers.ts'
import { filledCount, isNumeric, type Row } from './rows.ts'

export interface RowOptions extends LayoutOptions, ColumnOptions {
  readonly decimalMark?: DecimalMark
  readonly nullValue?: boolean
}

export interface RowRecord {
  readonly line: number
  readonly key: Buffer | null
  readonly value: Buffer | null
}

const totalLabel =
  /^(?:(?:grand |sub)?totals?|totale|totaal|sum|summe|somme|suma|gesamt(?:ergebnis|summe)?|итого|合計|合计):?$/i

/** Converts the rows below the header to keys and values. */
export class RowConverter {
  readonly #layout: Layout
  readonly #options: RowOptions
  readonly #columns: Columns
  readonly #numbers: NumberReader
  readonly #unnamed: readonly number[]
  /** The first row of data. All rows must have as many cells as this row. */
  #first: Row | undefined
  /** A row that looks like totals. It is data only if more rows follow. */
  #total: Row | undefined

  constructor(layout: Layout, options: RowOptions) {
    this.#layout = layout
    this.#options = options
    this.#columns = columnsOf(layout, options)
    this.#numbers = new NumberReader(layout.separator, options.decimalMark)
    this.#unnamed = layout.names.flatMap((name, index) => (name === '' ? index : []))
  }

  convert(rows: readonly Row[]): RowRecord[] {
    const data = rows.filter(({ cells }) => filledCount(cells) > 0)
    const { key, value } = this.#columns
    for (const { index } of [...value, ...(key ? [key] : [])].filter(isNumberType))
      for (const { cells } of this.#numbers.knowsMark ? [] : data) this.#numbers.learnFrom(cells[index] ?? '')
    const records: RowRecord[] = []
    for (const row of data) {
      if (this.#total !== undefined) records.push(this.#recordOf(this.#total))
      this.#total = this.#isTotal(row) ? row : undefined
      if (this.#total === undefined) records.push(this.#recordOf(row))
    }
    return records
  }

  end(): void {
    if (this.#total === undefined) return
    throw new CommandError(`line ${this.#total.line} looks like a row of totals; ${this.#removalAdvice}`)
  }

  /** If the user has stated the layout, every row is data. */
  get #distrustsRows(): boolean {
    return (this.#options.headerLine ?? this.#options.columns) === undefined
  }

  get #removalAdvice(): string {
    return `remove that line, or add --header-line ${this.#layout.headerLine} to treat all rows as data`
  }

  #isTotal({ cells }: Row): boolean {
    const at = cells.findIndex((cell) => cell !== '')
    if (!this.#distrustsRows || !totalLabel.test(cells[at]!)) return false
    const amounts = cells.slice(at + 1).filter((cell) => cell !== '')
    return amounts.length > 0 && amounts.every((cell) => isNumeric(cell.replaceAll(/[\p{Sc}%]/gu, '').trim()))
  }

  #recordOf(row: Row): RowRecord {
    this.#check(row)
    const { line, cells } = row
    const { key, value } = this.#columns
    const keyCell = key === undefined ? '' : cells[key.index]!
    const keyText = keyCell === '' || this.#options.outlines.key === undefined ? keyCell : this.#jsonOf(row, [key!])
    const isNull =
      this.#options.nullValue === true && value.every(({ index }) => index === key?.index || cells[index] === '')
    return {
      line,
      key: keyCell === '' ? null : Buffer.from(keyText),
      value: isNull ? null : Buffer.from(this.#jsonOf(row, value))
    }
  }

  #check(row: Row): void {
    const { line, cells } = row
    const { names, headerLine, separator } = this.#layout
    const first = (this.#first ??= row)
    const hasExtra = cells.length > names.length && cells.slice(names.length).some((cell) => cell !== '')
    const lacksCells = cells.length < names.length && names.slice(cells.length).some((name) => name !== '')
    if (hasExtra || lacksCells || cells.length !== first.cells.length) {
      const other = headerLine === 0 ? '--columns' : `the header in line ${headerLine}`
      const expected =
        hasExtra || lacksCells ? `${other} has ${names.length}` : `line ${first.line} has ${first.cells.length}`
      const advice = row === first ? '; check --header-line and --separator' : ''
      const quoting = hasExtra ? `; a cell that contains ${JSON.stringify(separator)} must be quoted` : ''
      throw new CommandError(`line ${line} has ${count(cells.length, 'cell')}, but ${expected}${quoting}${advice}`)
    }
    const unnamed = this.#unnamed.find((index) => (cells[index] ?? '') !== '')
    if (unnamed !== undefined && this.#options.columns === undefined) {
      throw new CommandError(
        `line ${line} has a value in column ${unnamed + 1}, which has no name in line ${headerLine}; name the column, or choose another header with --header-line`
      )
    }
    if (this.#distrustsRows && names.length > 1 && names.every((name, index) => name === (cells[index] ?? '')))
      throw new CommandError(`line ${line} repeats the header; ${this.#removalAdvice}`)
  }

  #jsonOf({ line, cells }: Row, columns: readonly Column[]): string {
    const members: string[] = []
    for (const column of columns) {
      const cell = cells[column.index]!
      const json = cellJson(cell, column, this.#numbers)
      if (!json.ok) {
        const shown = cell === '' ? 'the cell' : JSON.stringify(cell.slice(0, 60))
        throw new CommandError(`line ${line}, column ${JSON.stringify(column.title)}: ${shown} ${json.error}`)
      }
      if (column.field === undefined) return json.value!
      if (json.value !== undefined) members.push(`${JSON.stringify(column.field)}:${json.value}`)
    }
    return `{${members.join(',')}}`
  }
}
