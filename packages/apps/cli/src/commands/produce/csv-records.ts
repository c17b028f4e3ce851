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

function recordConverter(layout: Layout, notation: Notation, options: Options) {
  const { key: keySchema = null, value: schema = null } = options.schemas
  const key = options.keyColumn === undefined ? undefined : columnNamed(options.keyColumn, layout)
  const omitted = (options.ignoreColumn ?? []).map((name) => columnNamed(name, layout).title)
  if (key && schema && fieldNamed(key.title, schema) === undefined) omitted.push(key.title)
  const titles = titlesOf(layout).filter(({ title }) => !omitted.includes(title))
  const valueOf = jsonReader(valueColumns(titles, schema, layout), notation)
  const keyOf = key && keySchema && jsonReader([keyColumn(key, keySchema)], notation)
  return (row: Row): Pick<LineRecord, 'key' | 'value'> => {
    const keyCell = key && row.cells[key.index]
    const isNull = options.nullValue && titles.every(({ index }) => index === key?.index || !row.cells[index])
    return {
      key: keyCell ? Buffer.from(keyOf?.(row) ?? keyCell) : null,
      value: isNull ? null : Buffer.from(valueOf(row))
    }
  }
}

function jsonReader(columns: readonly Column[], notation: Notation): (row: Row) => string {
  const read = rowReader(columns, asJson, notation)
  if (columns.length === 1 && columns[0]!.field === undefined) return (row) => read(row)[0]!
  const heads = columns.map(({ field }) => `,${JSON.stringify(field)}:`)
  return (row) =>
    `{${read(row)
      .reduce<string>((all, json, at) => (json === undefined ? all : all + heads[at] + json), '')
      .slice(1)}}`
}

const fixedAdvice: Partial<Record<TextProblem['reason'], string>> = {
  json: 'omit --lines csv',
  encoding: 'specify the actual encoding with --encoding',
  separator: 'choose one with --separator',
  header: 'specify the line number of the header with --header-line',
  'no-header': 'specify the column names with --columns, or the line number of the header with --header-line',
  'single-column': 'choose one with --header-line, or name the separator with --separator',
  'row-width': 'check --header-line and --separator',
  'column-name': 'correct the header, or replace it with --columns and --header-line',
  'unknown-column': 'rename the column, or omit it with --ignore-column',
  'decimal-mark': 'add --decimal-mark point or --decimal-mark comma',
  'date-order': 'add --date-order dmy if the day is first, or --date-order mdy if the month is first'
}

function adviceFor(problem: TextProblem): string | undefined {
  if (problem.reason === 'not-utf8') return encodingAdvice(problem.word)
  if (problem.reason === 'two-headers')
    return `add --header-line ${problem.otherLine} if it is the header, or --header-line ${problem.line} if it is data`
  if (problem.reason !== 'not-data') return fixedAdvice[problem.reason]
  return `remove that line, or add --header-line ${problem.headerLine} to treat all rows as data`
}

function errorOf(problem: TextProblem): Error {
  if (problem.reason === 'long-line') return new LongLineError(problem.line, problem.bytesMax)
  return new CommandError([problem.message, adviceFor(problem) ?? []].flat().join('; '))
}
