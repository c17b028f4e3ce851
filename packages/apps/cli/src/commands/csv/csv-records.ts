import type { ClientContext } from '@gregor/client'
import {
  CsvProblem,
  fieldNamed,
  type Layout,
  layoutOf,
  parseRows,
  type RowText,
  SAMPLE_ROWS
} from '@gregor/schemas/csv'
import { CommandError } from '../../errors.ts'
import { headersOf, type LineForm, type LineRecord } from '../produce/record-lines.ts'
import { RowConverter, type RowOptions } from './row-converter.ts'
import { RowJoiner } from './row-joiner.ts'

export type CsvOptions = Omit<RowOptions, 'outlines' | 'nullValue'>

type Context = Pick<ClientContext, 'clock' | 'pause' | 'remark'>

/** If the input is idle for this long, the CSV layout is inferred from the rows received so far. */
const IDLE_MS = 1000

const flags = {
  headerLine: '--header-line',
  separator: '--separator',
  columns: '--columns',
  ignoreColumn: '--ignore-column',
  decimalMark: '--decimal-mark',
  readAsJson: 'omit --lines csv'
}

/** Converts each row to a record whose value is a JSON object. Only one block of the input is in memory at a time. */
export async function* csvRecords(
  context: Context,
  blocks: AsyncIterable<readonly Buffer[]>,
  options: RowOptions & LineForm
): AsyncGenerator<readonly LineRecord[]> {
  try {
    yield* recordsOf(context, blocks, options)
  } catch (error) {
    throw error instanceof CsvProblem ? new CommandError(error.describe(flags)) : error
  }
}

async function* recordsOf(
  context: Context,
  blocks: AsyncIterable<readonly Buffer[]>,
  options: RowOptions & LineForm
): AsyncGenerator<readonly LineRecord[]> {
  let table: { readonly layout: Layout; readonly converter: RowConverter } | undefined
  for await (const rows of withSampleFirst(context, rowsOf(blocks, options.headerLine ?? 1))) {
    if (table === undefined) {
      const isField = (name: string): boolean => fieldNamed(name, options.outlines.value) !== undefined
      const layout = layoutOf(rows.slice(0, SAMPLE_ROWS), options, isField)
      if (layout === undefined) continue
      // A valid table can look the same, but records with the wrong field names cannot be taken back.
      if (layout.doubt !== undefined) throw layout.doubt
      table = { layout, converter: new RowConverter(layout, options) }
      explainHeader(context, layout)
    }
    const { separator, headerLine } = table.layout
    const timestamp = context.clock.wallMs()
    const headers = headersOf(options, timestamp)
    const records = table.converter.convert(
      parseRows(
        rows.filter(({ line }) => line > headerLine),
        separator
      )
    )
    yield records.map((record) => ({ ...record, headers, timestamp, partition: undefined }))
  }
  table?.converter.end()
}

async function* rowsOf(blocks: AsyncIterable<readonly Buffer[]>, firstLine: number): AsyncGenerator<RowText[]> {
  const joiner = new RowJoiner(firstLine)
  for await (const lines of blocks) yield joiner.add(lines)
  yield joiner.end()
}

/** Merges the first groups of rows, so that the detected layout does not depend on how a pipe splits its data. */
async function* withSampleFirst({ pause }: Context, groups: AsyncGenerator<RowText[]>): AsyncGenerator<RowText[]> {
  let sample: RowText[] = []
  let next = groups.next()
  while (sample.length < SAMPLE_ROWS) {
    const waiting = new AbortController()
    const idle = sample.length < 2 ? [] : [pause(IDLE_MS, waiting.signal)]
    const result = await Promise.race([next, ...idle]).finally(() => waiting.abort())
    if (!result || result.done === true) break
    const rows = result.value
    const start = sample.length > 0 ? 0 : rows.findIndex(({ text }) => !/^[\s,;|]*$/.test(text))
    if (start >= 0) sample = [...sample, ...rows.slice(start)]
    next = groups.next()
  }
  // Avoids an unhandled rejection if `next` fails before it is awaited.
  next.catch(() => {})
  yield sample
  for (let result = await next; result.done !== true; result = await groups.next()) yield result.value
}

function explainHeader(context: Context, { headerLine, hasTitle, repeatsColumns }: Layout): void {
  if (hasTitle === true) context.remark(`the header is on line ${headerLine}; the text above the header is skipped`)
  if (repeatsColumns === true)
    context.remark(
      `line ${headerLine} repeats the column names and is skipped; add --header-line ${headerLine} if it is data`
    )
}
