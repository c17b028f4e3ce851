import { ok, type Result } from '@gregor/base'
import { type ClientContext, LongLineError } from '@gregor/client'
import type { Schema } from '@gregor/data'
import {
  asJson,
  type Column,
  columnNamed,
  type CsvOptions,
  fieldNamed,
  keyColumn,
  type Layout,
  type Notation,
  readCsv,
  type Row,
  type RowConverter,
  rowReader,
  titlesOf,
  valueColumns
} from '@gregor/data/csv'
import { type Line, linesOf, type TextProblem, UnreadableText } from '@gregor/data/text'
import { CommandError } from '../../errors.ts'
import { encodingAdvice } from './input-lines.ts'
import { headersOf, type LineForm, type LineRecord } from './record-lines.ts'

export interface CsvFlags extends Omit<CsvOptions, 'lineBytesMax'> {
  readonly keyColumn?: string
  readonly ignoreColumn?: readonly string[]
}

interface Options extends CsvFlags, LineForm {
  readonly lineBytesMax: number
  readonly schemas: { readonly key?: Schema; readonly value?: Schema }
}

type Context = Pick<ClientContext, 'clock' | 'pause' | 'remark'>

/** If the input is idle for this long, the layout is inferred from the rows received so far. */
const IDLE_MS = 1000

/** Converts each row to a record whose value is a JSON object. */
export async function* csvRecords(
  context: Context,
  input: AsyncIterable<Buffer>,
  options: Options
): AsyncGenerator<readonly LineRecord[]> {
  const converterOf = (layout: Layout, notation: Notation) => {
    const { header, headerLine, hasTitle } = layout
    if (hasTitle) context.remark(`the header is on line ${headerLine}; the text above the header is skipped`)
    if (header === undefined && headerLine > 0 && options.headerLine === undefined)
      context.remark(`line ${headerLine} repeats the column names and is skipped`)
    return recordConverter(layout, notation, options)
  }
  const lines = withPauses(context, linesOf(input, options))
  try {
    for await (const rows of readCsv({ lines }, options, { schema: options.schemas.value ?? null, converterOf })) {
      const timestamp = context.clock.wallMs()
      const headers = headersOf(options, timestamp)
      yield rows.map((row) => {
        if ('problem' in row) throw errorOf(row.problem)
        return { line: row.line, key: row.item.key, value: row.item.value, headers, timestamp, partition: undefined }
      })
    }
  } catch (error) {
    throw error instanceof UnreadableText ? errorOf(error.problem) : error
  }
}

/** Inserts an empty group whenever the input is idle. */
async function* withPauses({ pause }: Context, groups: AsyncGenerator<Line[]>): AsyncGenerator<Line[]> {
  for (;;) {
    const [next, waiting] = [groups.next(), new AbortController()]
    if (!(await Promise.race([next, pause(IDLE_MS, waiting.signal)]).finally(() => waiting.abort()))) yield []
    const result = await next
    if (result.done === true) return
    yield result.value
  }
}

function recordConverter(
  layout: Layout,
  notation: Notation,
  options: Options
): RowConverter<Pick<LineRecord, 'key' | 'value'>> {
  const { schemas, ignoreColumn = [] } = options
  const key =
    options.keyColumn === undefined ? undefined : keyColumn(columnNamed(options.keyColumn, layout), schemas.key ?? null)
  const omitted = ignoreColumn.map((name) => columnNamed(name, layout).title)
  if (key !== undefined && schemas.value !== undefined && fieldNamed(key.title, schemas.value) === undefined)
    omitted.push(key.title)
  const value = valueColumns(
    titlesOf(layout).filter(({ title }) => !omitted.includes(title)),
    schemas.value ?? null,
    layout
  )
  const [readKey, readValue] = [key && schemas.key && jsonReader([key], notation), jsonReader(value, notation)]
  return {
    columns: key === undefined ? value : [...value, key],
    convert(row) {
      const keyCell = key && row.cells[key.index]
      const keyBytes = keyCell ? (readKey?.(row) ?? ok(Buffer.from(keyCell))) : ok(null)
      if (!keyBytes.ok) return keyBytes
      const isNull = options.nullValue === true && value.every(({ index }) => index === key?.index || !row.cells[index])
      const valueBytes = isNull ? ok(null) : readValue(row)
      return valueBytes.ok ? ok({ key: keyBytes.value, value: valueBytes.value }) : valueBytes
    }
  }
}

function jsonReader(columns: readonly Column[], notation: Notation) {
  const read = rowReader(columns, asJson, notation)
  const heads = columns.map(({ field }) => `${JSON.stringify(field)}:`)
  return (row: Row): Result<Buffer, TextProblem> => {
    const cells = read(row)
    if (!cells.ok) return cells
    if (columns.length === 1 && columns[0]!.field === undefined) return ok(Buffer.from(cells.value[0]!))
    let members = ''
    for (const [at, json] of cells.value.entries())
      if (json !== undefined) members += `${members && ','}${heads[at]}${json}`
    return ok(Buffer.from(`{${members}}`))
  }
}

function errorOf(problem: TextProblem): Error {
  if (problem.reason === 'long-line') return new LongLineError(problem.line, problem.bytesMax)
  const advice = adviceFor(problem)
  return new CommandError(advice === undefined ? problem.message : `${problem.message}; ${advice}`)
}

function adviceFor(problem: TextProblem): string | undefined {
  switch (problem.reason) {
    case 'json':
      return 'omit --lines csv'
    case 'not-utf8':
      return encodingAdvice(problem.word)
    case 'encoding':
      return 'specify the actual encoding with --encoding'
    case 'separator':
      return 'choose one with --separator'
    case 'header':
      return 'specify the line number of the header with --header-line'
    case 'no-header':
      return 'specify the column names with --columns, or the line number of the header with --header-line'
    case 'two-headers':
      return `add --header-line ${problem.otherLine} if it is the header, or --header-line ${problem.line} if it is data`
    case 'single-column':
      return 'choose one with --header-line, or name the separator with --separator'
    case 'row-width':
      return 'check --header-line and --separator'
    case 'column-name':
      return 'correct the header, or replace it with --columns and --header-line'
    case 'unknown-column':
      return 'rename the column, or omit it with --ignore-column'
    case 'not-data':
      return `remove that line, or add --header-line ${problem.headerLine} to treat all rows as data`
    case 'decimal-mark':
      return 'add --decimal-mark point or --decimal-mark comma'
    case 'date-order':
      return 'add --date-order dmy if the day is first, or --date-order mdy if the month is first'
    default:
      return undefined
  }
}
