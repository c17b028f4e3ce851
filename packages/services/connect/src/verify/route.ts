import { RecordError } from '@gregor/data'
import type { Config, ConnectRecord } from '../kit/index.ts'
import type { Settings } from '../connectors/database/config/settings.ts'
import type { TableName } from '../connectors/database/database.ts'
import { ChangeReader } from '../connectors/database/rows/changes.ts'
import { instantOf } from '../connectors/postgres/envelope.ts'
import { TableFormat, type TableShape } from '../connectors/postgres/table-format.ts'
import { selectionOf } from '../runtime/sink/input-topics.ts'
import { openSteps, openTransforms } from '../transforms/open.ts'

/** Where the connectors put a table's rows. */
export interface Route {
  readonly topic: string
  readonly target: TableName
  /** The source's columns that arrive unchanged, each with the name of its field in the sink. */
  readonly fields: readonly { readonly column: string; readonly field: string; readonly isKey: boolean }[]
  /** False if the sink's key has a field that is not an unchanged column. */
  readonly hasOwnKey: boolean
}

export interface Pipeline {
  readonly source: Config
  readonly sink: Config
  readonly settings: Settings
}

/** Longer than any limit that a config would reasonably truncate a column to. */
const MARK_LENGTH = 100_000

/**
 * Sends a row through the code of both connectors, so that all their filters, masks and transforms apply. Each value of
 * the row marks its column. Returns undefined if the sink does not read the table's topic, and throws a RecordError if the row does not arrive.
 */
export function routeOf({ source, sink, settings }: Pipeline, shape: TableShape): Route | undefined {
  const text = { name: 'text', modifier: -1 }
  const columns = shape.columns.map((column) => ({ ...column, type: text, defaultExpression: null }))
  const marks = columns.map((_, index) => `${index}`.padEnd(MARK_LENGTH, '.'))
  const now = instantOf(0)
  const event = { provenance: { time: now, txId: null, previousLsn: null }, lsn: 0, mark: 'true', now } as const
  const record = new TableFormat(source, { ...shape, columns }).read(marks, event)
  const selects = selectionOf(sink.list('topics'), sink.optional('topics.regex') ?? '', undefined)
  if (typeof selects === 'string') return undefined
  const written = openTransforms(source)(record)
  if (!selects(written?.topic ?? topicOfDropped(source, record))) return undefined
  if (written === null) throw new RecordError('A transform of the source drops the row that was tried.')
  const { topic } = written
  const read = openTransforms(sink)({
    ...written,
    timestamp: 0,
    origin: { topic, partition: 0, offset: 0 }
  })
  const change = read && new ChangeReader(settings).read(read)
  if (change === null || typeof change === 'string' || Array.isArray(change))
    throw new RecordError('A transform of the sink drops the row that was tried.')
  const all = change.shape.fields.map(({ name }, index) => ({
    column: columns[marks.indexOf(change.values[index] as string)]?.name,
    field: name,
    isKey: index < change.shape.keyCount
  }))
  return {
    topic,
    target: change.table,
    fields: all.flatMap(({ column, ...rest }) => (column === undefined ? [] : [{ column, ...rest }])),
    hasOwnKey: all.every(({ column, isKey }) => !isKey || column !== undefined)
  }
}

/** Returns where the record would go if no transform dropped it. */
const topicOfDropped = (source: Config, record: ConnectRecord): string =>
  openSteps(source).reduce((last, step) => (step.isSelected(last) && step.transform(last)) || last, record).topic
