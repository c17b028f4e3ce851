import { err, type Result } from '@gregor/base'
import type { Line, TextPosition } from '../text/lines.ts'
import { type TextProblem, UnreadableText } from '../text/problem.ts'
import type { Schema } from '../types/schema.ts'
import { hasNumbers, type Notation } from './cells.ts'
import { type Column, fieldNamed } from './columns.ts'
import { type Layout, layoutOf, type LayoutOptions } from './layout.ts'
import { type DecimalMark, NumberReader } from './numbers.ts'
import { RowChecker } from './row-checker.ts'
import { type Row, RowSplitter } from './rows.ts'
import type { DateOrder } from './times.ts'

export interface CsvOptions extends LayoutOptions {
  readonly decimalMark?: DecimalMark | undefined
  readonly dateOrder?: DateOrder | undefined
  readonly lineBytesMax: number
}

interface CsvPosition extends TextPosition {
  /** The decimal mark that earlier rows have shown. */
  readonly decimalMark?: DecimalMark
}

interface CsvInput {
  /** All lines. An empty group means that the input is idle, so that the lines before it must show the layout. */
  readonly lines: AsyncIterable<readonly Line[]>
  /** Where an earlier reader stopped, and the lines from there on. */
  readonly resumed?: { readonly from: CsvPosition; readonly lines: AsyncIterable<readonly Line[]> } | undefined
}

/** Turns the rows of one input into what the caller needs, with the help of `rowReader`. */
export interface RowConverter<Item> {
  readonly columns: readonly Column[]
  readonly convert: (row: Row) => Result<Item, TextProblem>
}

interface CsvTarget<Item> {
  /** A row that has the names of the schema's fields is the header. */
  readonly schema: Schema | null
  /** Called once, before the first row. */
  readonly converterOf: (layout: Layout, notation: Notation) => RowConverter<Item>
}

type CsvRow<Item> = { readonly line: number; readonly next: CsvPosition } & (
  | { readonly item: Item }
  | { readonly problem: TextProblem; readonly bytes: Buffer }
)

/** The layout is found in this many lines or bytes. They depend only on the input, not on how it arrives. */
const SAMPLE_LINES = 100
const SAMPLE_BYTES = 1 << 20
/** A longer run of totals and notes is data. */
const CLOSING_ROWS_MAX = 20

/**
 * Yields each row below the header, converted or with the reason why they cannot be read. Throws an UnreadableText
 * if the layout is ambiguous, or if a quote is never closed. Only one group of lines is in memory at a time.
 */
export async function* readCsv<Item>(
  input: CsvInput,
  options: CsvOptions,
  target: CsvTarget<Item>
): AsyncGenerator<CsvRow<Item>[]> {
  const { resumed } = input
  const sample = new Sample(options.headerLine ?? 1)
  let table: Table<Item> | undefined
  for await (const lines of input.lines) {
    if (table !== undefined) yield* table.add(lines)
    else if (sample.add(lines)) {
      if (resumed !== undefined) break
      table = tableOf(sample.lines, options, target)
      yield* table.add(sample.received.splice(0))
    }
  }
  if (sample.lines.length === 0 && (options.headerLine === undefined || options.columns || !sample.hasText)) return
  table ??= tableOf(sample.lines, options, target, resumed?.from)
  if (resumed === undefined) yield* table.add(sample.received)
  for await (const lines of resumed?.lines ?? []) yield* table.add(lines)
  yield* table.add([], true)
}

/** Collects the first lines, starting with one that is not empty. */
class Sample {
  readonly lines: Line[] = []
  /** The sample, and the lines that arrived together with its last one. */
  readonly received: Line[] = []
  readonly #firstLine: number
  /** Whether any line, also above the first line, is not empty. */
  hasText = false
  #bytes = 0

  constructor(firstLine: number) {
    this.#firstLine = firstLine
  }

  /** Returns whether the sample is complete. */
  add(lines: readonly Line[]): boolean {
    for (const line of lines) {
      this.hasText ||= !isBlank(line)
      if (line.line < this.#firstLine || (this.lines.length === 0 && isBlank(line))) continue
      this.received.push(line)
      if (this.#isFull) continue
      this.lines.push(line)
      this.#bytes += line.bytes.length
    }
    return this.#isFull || (lines.length === 0 && this.lines.filter((line) => !isBlank(line)).length > 1)
  }

  get #isFull(): boolean {
    return this.lines.length >= SAMPLE_LINES || (this.lines.length > 2 && this.#bytes > SAMPLE_BYTES)
  }
}

const isBlank = ({ text, problem }: Line): boolean => problem === undefined && /^[\s,;|]*$/.test(text)

function tableOf<Item>(
  lines: readonly Line[],
  options: CsvOptions,
  target: CsvTarget<Item>,
  from?: CsvPosition
): Table<Item> {
  try {
    const layout = layoutOf(lines, options, (name) => fieldNamed(name, target.schema) !== undefined)
    return new Table(layout, options, target, from)
  } catch (error) {
    // A line that is too long has no text, which can mislead the search for the header.
    const cause = lines.find(({ problem }) => problem?.reason === 'long-line')?.problem
    throw error instanceof UnreadableText && cause !== undefined ? new UnreadableText(cause) : error
  }
}

/** Converts the rows below the header. */
class Table<Item> {
  readonly #splitter: RowSplitter
  readonly #checker: RowChecker
  readonly #numbers: NumberReader
  readonly #convert: RowConverter<Item>['convert']
  readonly #numberColumns: readonly Column[]
  /** Rows that are data only if more rows follow. */
  readonly #closing: { readonly row: Row; readonly problem: TextProblem }[] = []

  constructor(layout: Layout, options: CsvOptions, target: CsvTarget<Item>, from: CsvPosition | undefined) {
    const { separator, lastLine, sample } = layout
    this.#splitter = new RowSplitter(separator, Math.max(lastLine, from?.line ?? 0), options.lineBytesMax)
    this.#checker = new RowChecker(layout, options)
    this.#numbers = new NumberReader(separator, options.decimalMark ?? from?.decimalMark)
    const { columns, convert } = target.converterOf(layout, {
      separator,
      dateOrder: options.dateOrder,
      numbers: this.#numbers
    })
    this.#convert = convert
    this.#numberColumns = columns.filter(hasNumbers)
    for (const row of sample) this.#learnFrom(row)
  }

  *add(lines: readonly Line[], isEnd = false): Generator<CsvRow<Item>[]> {
    const rows: CsvRow<Item>[] = []
    for (const row of this.#splitter.add(lines)) {
      const problem = this.#checker.closingProblem(row, this.#closing.length > 0)
      const isNote = problem !== undefined && row.cells.length === 1 && this.#closing.length < CLOSING_ROWS_MAX
      if (!isNote && this.#closing.length > 0)
        rows.push(...this.#closing.splice(0).map((held) => this.#rowOf(held.row)))
      if (problem === undefined) rows.push(this.#rowOf(row))
      else this.#closing.push({ row, problem })
    }
    if (isEnd) rows.push(...this.#closing.map(({ row, problem }) => this.#rowOf(row, problem)))
    if (rows.length > 0) yield rows
    const problem = this.#splitter.openProblem(isEnd)
    if (problem !== undefined) throw new UnreadableText(problem)
  }

  #learnFrom({ cells }: Row): void {
    for (const { index } of this.#numberColumns) this.#numbers.learnFrom(cells[index] ?? '')
  }

  #rowOf(row: Row, problem = row.problem ?? this.#checker.problemOf(row)): CsvRow<Item> {
    const { line, bytes } = row
    if (problem === undefined) this.#learnFrom(row)
    const decimalMark = this.#numbers.mark
    const next = decimalMark === undefined ? row.next : { ...row.next, decimalMark }
    const item = problem === undefined ? this.#convert(row) : err(problem)
    return item.ok ? { line, next, item: item.value } : { line, next, bytes, problem: item.error }
  }
}
