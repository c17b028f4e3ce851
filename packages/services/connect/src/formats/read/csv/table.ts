import { ok } from '@gregor/base'
import type { StructSchema, Value } from '@gregor/data'
import {
  cellJson,
  cellProblem,
  type Column,
  columnsOf,
  CsvProblem,
  type DecimalMark,
  fieldNamed,
  filledCount,
  isNumberType,
  type Layout,
  layoutOf,
  type LayoutOptions,
  NumberReader,
  quoteProblem,
  type Row,
  RowChecker,
  splitRows
} from '@gregor/schemas/csv'
import type { ValueOutline } from '@gregor/schemas/engine'
import type { Line, TextOptions } from '../lines.ts'
import { type FileRow, UnreadableFile } from '../reader.ts'
import { type ColumnType, hasDate, stringType } from './column-types.ts'
import { type DateOrder, decimalColumns, type Rewriter, yearFirst } from './local-forms.ts'

export interface CsvOptions extends LayoutOptions, TextOptions {
  readonly types: ReadonlyMap<string, ColumnType>
  readonly decimalMark: DecimalMark | undefined
  readonly dateOrder: DateOrder | undefined
}

const keyNames = {
  headerLine: 'csv.header.line',
  separator: 'csv.separator',
  columns: 'csv.columns',
  ignoreColumn: 'a transform',
  decimalMark: 'csv.decimal.mark',
  readAsJson: 'read it with format=jsonl'
}

function describe(error: unknown): string {
  if (!(error instanceof CsvProblem)) throw error
  return error
    .describe(keyNames)
    .replaceAll(/\badd (?=csv\.)/g, 'set ')
    .replaceAll(/(csv\.[a-z.]+) (\d+|point|comma)\b/g, '$1=$2')
    .replace('name the column, or', 'name the column, replace the header with csv.columns and csv.header.line, or')
}

/** Finds the header in the first rows of a file. Returns undefined if all rows are empty. */
export function tableOf(
  sample: readonly Line[],
  options: CsvOptions,
  mark: DecimalMark | undefined
): Table | undefined {
  const fields = Array.from(options.types, ([name, { kind }]) => ({
    name,
    aliases: [],
    kinds: [kind],
    isOptional: true
  }))
  const outline: ValueOutline = { kinds: ['structure'], fields, allowsOtherFields: true }
  const { columns, headerLine } = options
  try {
    // The given names replace the header if the file has one.
    const given = columns && headerLine !== undefined ? { ...options, headerLine: headerLine + 1 } : options
    const layout = layoutOf(sample, given, (name) => fieldNamed(name, outline) !== undefined)
    const problem = sample.find(
      (row) => row.problem !== undefined && (layout === undefined || row.line === layout.headerLine)
    )
    if (problem !== undefined) throw new UnreadableFile(problem.problem)
    if (layout === undefined) return undefined
    if (layout.doubt !== undefined) throw layout.doubt
    return new Table(layout, columnsOf(layout, { outlines: { value: outline } }).value, sample, options, mark)
  } catch (error) {
    // An overlong line has no text, which can break the layout detection. Report that line as the cause.
    const cause =
      error instanceof CsvProblem ? sample.find(({ text, problem }) => text === '' && problem)?.problem : undefined
    throw error instanceof UnreadableFile ? error : new UnreadableFile(cause ?? describe(error))
  }
}

/** Converts the rows below a header to structs. */
export class Table {
  readonly layout: Layout
  readonly #columns: readonly (Column & { readonly type: ColumnType })[]
  readonly #schema: StructSchema
  readonly #checker: RowChecker
  readonly #numbers: NumberReader
  readonly #dateOrder: DateOrder | undefined
  #rewriters: ReadonlyMap<number, Rewriter> = new Map()

  constructor(
    layout: Layout,
    columns: readonly Column[],
    sample: readonly Line[],
    options: CsvOptions,
    mark: DecimalMark | undefined
  ) {
    const absent = [...options.types.keys()].find((name) => !columns.some(({ field }) => field === name))
    if (absent !== undefined)
      throw new UnreadableFile(
        `it has no column ${JSON.stringify(absent)}, which is listed in csv.column.types; its columns are ${JSON.stringify(layout.names)}`
      )
    this.layout = layout
    this.#columns = columns.map((column) => ({ ...column, type: options.types.get(column.field!) ?? stringType }))
    this.#schema = {
      type: 'struct',
      optional: false,
      fields: this.#columns.map(({ field, type }) => ({ name: field!, schema: type.schema }))
    }
    this.#checker = new RowChecker(layout, options)
    this.#numbers = new NumberReader(layout.separator, options.decimalMark ?? mark)
    this.#dateOrder = options.dateOrder
    // A task that resumes in the middle of a file must check rows against the same first row that the previous task
    // used.
    this.convert(sample, false)
    this.#rewriters = this.#decimalColumns(sample, options)
  }

  /**
   * `held` contains the last row if it looks like a totals row. The caller passes it in again, because it is ordinary
   * data if more rows follow.
   */
  convert(lines: readonly Line[], isEnd: boolean): { readonly rows: FileRow[]; readonly held: Line[] } {
    const filled = this.#filledRows(lines)
    this.#numbers.learnFrom(filled, this.#columns.filter(isNumberType))
    const last = filled.at(-1)
    const total =
      last?.cells && last.source.problem === undefined && this.#checker.isTotal(last as Row) ? filled.pop() : undefined
    const rows = filled.map(({ source, cells }) => this.#rowOf(source, cells))
    if (total === undefined || !isEnd) return { rows, held: total ? [total.source] : [] }
    return {
      rows: [...rows, { ...total.source, problem: describe(this.#checker.totalProblem(total as Row)) }],
      held: []
    }
  }

  /** Splits the rows below the header, and omits the empty ones. `cells` is undefined if the quotes are not valid. */
  #filledRows(lines: readonly Line[]): { source: Line; line: number; cells: string[] | undefined }[] {
    const below = lines.filter(({ line }) => line > this.layout.headerLine)
    const split = splitRows(below, this.layout.separator)
    return below
      .map((source, at) => ({ source, line: source.line, cells: split[at] }))
      .filter(({ source, cells }) => source.problem !== undefined || cells === undefined || filledCount(cells) > 0)
  }

  /**
   * The result depends only on the sample. It ignores any decimal mark that a previous task detected in a later row.
   */
  #decimalColumns(sample: readonly Line[], { types, decimalMark }: CsvOptions): Map<number, Rewriter> {
    const { separator, names } = this.layout
    const filled = this.#filledRows(sample)
    const numbers = new NumberReader(separator, decimalMark)
    numbers.learnFrom(filled, this.#columns.filter(isNumberType))
    const rows = filled.flatMap(({ cells }) => (cells?.some((cell, at) => cell !== names[at]) === true ? [cells] : []))
    const columns = this.#columns.filter(({ field }) => !types.has(field!))
    return decimalColumns({ separator, mark: numbers.mark, columns, rows })
  }

  #rowOf(source: Line, cells: readonly string[] | undefined): FileRow {
    const { line, bytes, problem } = source
    const decimalMark = this.#numbers.mark
    const next = decimalMark === undefined ? source.next : { ...source.next, decimalMark }
    if (problem !== undefined) return { line, next, bytes, problem }
    try {
      if (cells === undefined) throw quoteProblem(source)
      this.#checker.check({ line, cells })
      return { line, next, schema: this.#schema, value: this.#valueOf({ line, cells }) }
    } catch (error) {
      return { line, next, bytes, problem: describe(error) }
    }
  }

  #valueOf({ line, cells }: Row): Value[] {
    return this.#columns.map((column) => {
      const cell = cells[column.index]!
      if (column.type === stringType) {
        const rewritten = this.#rewriters.get(column.index)?.(cell)
        if (rewritten?.ok === false) throw cellProblem(line, column.title, cell, rewritten.error)
        return rewritten?.value ?? cell
      }
      if (cell === '') return null
      const text = hasDate(column.type) ? yearFirst(cell, this.#dateOrder, this.layout.separator) : ok(cell)
      const json = text.ok ? cellJson(text.value, column, this.#numbers) : text
      const value = json.ok ? column.type.valueOf(json.value!) : json
      if (!value.ok) throw cellProblem(line, column.title, cell, value.error)
      return value.value
    })
  }
}
