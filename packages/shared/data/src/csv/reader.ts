import type { Line, TextPosition } from '../text/lines.ts'
import { type TextProblem, UnreadableText } from '../text/problem.ts'
import type { Schema } from '../types/schema.ts'
import type { Notation } from './cells.ts'
import { fieldNamed } from './columns.ts'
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

interface CsvTarget<Item> {
  /** A row that has the names of the schema's fields is the header. */
  readonly schema: Schema | null
  /** Called once, before the first row. `convert` uses `rowReader` for the typed cells. */
  readonly converterOf: (layout: Layout, notation: Notation) => (row: Row) => Item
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
 * Yields each row below the header, converted or with the reason why it cannot be read. Throws an UnreadableText
 * if the layout is ambiguous, or if a quote is never closed. Only one group of lines is in memory at a time.
 */
export async function* readCsv<Item>(
  input: CsvInput,
  options: CsvOptions,
  target: CsvTarget<Item>
): AsyncGenerator<CsvRow<Item>[]> {
  const { lines: groups, resumed } = input
  const start: Line[] = []
  let table: Table<Item> | undefined
  for await (const lines of groups) {
    if (table !== undefined) yield* table.add(lines)
    else {
      start.push(...lines.filter(({ line }) => line >= (options.headerLine ?? 1)))
      start.splice(0, start.some(hasText) ? start.findIndex(hasText) : Infinity)
      const isIdle = lines.length === 0 && start.filter(hasText).length > 1
      if (!isIdle && start.length < SAMPLE_LINES && sampleOf(start).length === start.length) continue
      if (resumed !== undefined) break
      table = new Table(sampleOf(start), options, target)
      yield* table.add(start.splice(0))
    }
  }
  if (table === undefined && start.length === 0 && options.headerLine === undefined) return
  table ??= new Table(sampleOf(start), options, target, resumed?.from)
  for await (const lines of resumed?.lines ?? [start]) yield* table.add(lines)
  yield* table.add([], true)
}

const hasText = ({ text, problem }: Line): boolean => problem !== undefined || !/^[\s,;|]*$/.test(text)

const sampleOf = (lines: readonly Line[]): Line[] =>
  lines.slice(0, SAMPLE_LINES).filter(({ next }, at) => at < 3 || next.byte - lines[0]!.next.byte < SAMPLE_BYTES)

/** Converts the rows below the header. */
class Table<Item> {
  readonly #splitter: RowSplitter
  readonly #checker: RowChecker
  readonly #numbers: NumberReader
  readonly #convert: (row: Row) => Item
  /** Rows that are data only if more rows follow. */
  readonly #closing: { readonly row: Row; readonly problem: TextProblem }[] = []

  constructor(sample: readonly Line[], options: CsvOptions, target: CsvTarget<Item>, from?: CsvPosition) {
    const layout = layoutOf(sample, options, (name) => fieldNamed(name, target.schema) !== undefined)
    const { separator, lastLine } = layout
    this.#splitter = new RowSplitter(separator, Math.max(lastLine, from?.line ?? 0), options.lineBytesMax)
    this.#checker = new RowChecker(layout, options)
    this.#numbers = new NumberReader(separator, options.decimalMark ?? from?.decimalMark)
    const notation = { separator, dateOrder: options.dateOrder, numbers: this.#numbers, sample: layout.sample }
    this.#convert = target.converterOf(layout, notation)
  }

  *add(lines: readonly Line[], isEnd = false): Generator<CsvRow<Item>[]> {
    const rows: CsvRow<Item>[] = []
    for (const row of this.#splitter.add(lines)) {
      const problem = this.#checker.closingProblem(row, this.#closing.length > 0)
      const isNote = problem !== undefined && this.#checker.isNote(row, true) && this.#closing.length < CLOSING_ROWS_MAX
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

  #rowOf(row: Row, problem = row.problem ?? this.#checker.problemOf(row)): CsvRow<Item> {
    const { line, bytes } = row
    try {
      if (problem === undefined) return { line, item: this.#convert(row), next: this.#positionAfter(row) }
    } catch (error) {
      if (!(error instanceof UnreadableText)) throw error
      problem = error.problem
    }
    return { line, bytes, problem, next: this.#positionAfter(row) }
  }

  #positionAfter({ next }: Row): CsvPosition {
    return this.#numbers.mark === undefined ? next : { ...next, decimalMark: this.#numbers.mark }
  }
}
