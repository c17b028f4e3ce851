import {
  cellJson,
  cellProblem,
  type Column,
  type ColumnOptions,
  type Columns,
  columnsOf,
  type DecimalMark,
  filledCount,
  isNumberType,
  type Layout,
  type LayoutOptions,
  NumberReader,
  type Row,
  RowChecker
} from '@gregor/schemas/csv'

export interface RowOptions extends LayoutOptions, ColumnOptions {
  readonly decimalMark?: DecimalMark
  readonly nullValue?: boolean
}

export interface RowRecord {
  readonly line: number
  readonly key: Buffer | null
  readonly value: Buffer | null
}

/** Converts the rows below the header to keys and values. */
export class RowConverter {
  readonly #checker: RowChecker
  readonly #options: RowOptions
  readonly #columns: Columns
  readonly #numbers: NumberReader
  /** A row that looks like a totals row. It is treated as data only if more rows follow. */
  #total: Row | undefined

  constructor(layout: Layout, options: RowOptions) {
    this.#checker = new RowChecker(layout, options)
    this.#options = options
    this.#columns = columnsOf(layout, options)
    this.#numbers = new NumberReader(layout.separator, options.decimalMark)
  }

  convert(rows: readonly Row[]): RowRecord[] {
    const data = rows.filter(({ cells }) => filledCount(cells) > 0)
    const { key, value } = this.#columns
    this.#numbers.learnFrom(data, [...value, ...(key ? [key] : [])].filter(isNumberType))
    const records: RowRecord[] = []
    for (const row of data) {
      if (this.#total !== undefined) records.push(this.#recordOf(this.#total))
      this.#total = this.#checker.isTotal(row) ? row : undefined
      if (this.#total === undefined) records.push(this.#recordOf(row))
    }
    return records
  }

  end(): void {
    if (this.#total !== undefined) throw this.#checker.totalProblem(this.#total)
  }

  #recordOf(row: Row): RowRecord {
    this.#checker.check(row)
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

  #jsonOf({ line, cells }: Row, columns: readonly Column[]): string {
    const members: string[] = []
    for (const column of columns) {
      const cell = cells[column.index]!
      const json = cellJson(cell, column, this.#numbers)
      if (!json.ok) throw cellProblem(line, column.title, cell, json.error)
      if (column.field === undefined) return json.value!
      if (json.value !== undefined) members.push(`${JSON.stringify(column.field)}:${json.value}`)
    }
    return `{${members.join(',')}}`
  }
}
