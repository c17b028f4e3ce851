import { asError } from '@gregor/base'
import type { ChildContext } from '@gregor/runtime/child'
import type { Column } from '../engine/database.ts'
import { quoteText } from '../engine/quote.ts'
import { jsonArrayOf } from '../engine/row-json.ts'
import { SqlError } from '../sql-error.ts'
import { checkSelect } from '../syntax/check-select.ts'
import { parseSelect } from '../syntax/parse.ts'
import { inspectionOf, replaceTopics } from '../syntax/topic-refs.ts'
import { wantedFieldsOf } from '../syntax/wanted-fields.ts'
import { ask } from '../tables/calls.ts'
import { visibleMetadataOf } from '../tables/table.ts'
import { bindSelect, type BoundSelect, explained } from './bound-select.ts'
import type { QueryEngine } from './engine.ts'
import { fitTables, trimmedFor } from './fit-tables.ts'
import { ColumnsChanged, guardedRows } from './guarded-rows.ts'
import { Guesses } from './guesses.ts'
import type { QueryLimits } from './limits.ts'
import type { ResultWriter } from './result-writer.ts'
import type { ScanReport } from './scan-report.ts'
import { connectScans, mentionedMetadata, type ScanParts, snapshotTopics, warnOfUnknownValues } from './topic-views.ts'

export interface SelectOptions {
  readonly context: ChildContext
  readonly db: QueryEngine
  readonly limits: QueryLimits
  readonly report: ScanReport
  readonly writer: ResultWriter
  readonly usesPushdown: boolean
}

/** A second run is usually the last, but other types can make a query read other records. */
const RUNS_MAX = 20

const varchars = (...names: string[]): Column[] => names.map((name) => ({ name, type: 'VARCHAR' }))

/** Runs a one-off SELECT, SHOW TABLES or DESCRIBE, and writes its columns and rows. */
export async function runSelect(options: SelectOptions, text: string): Promise<void> {
  const { context, db, writer } = options
  const original = await parseSelect(db, text).catch((error: unknown) => Promise.reject(withSyntaxHint(error, text)))
  checkSelect(original)
  const inspection = inspectionOf(original)
  if (inspection?.kind === 'tables') {
    const topics = await ask(context, 'sql.topics', null)
    writer.setColumns([
      ...varchars('name'),
      { name: 'partitions', type: 'INTEGER' },
      { name: 'compacted', type: 'BOOLEAN' }
    ])
    return writer.writeValues(topics.map(({ name, partitions, isCompacted }) => [name, partitions, isCompacted]))
  }
  const { refs } = replaceTopics(original, mentionedMetadata(text))
  const snapshots = await snapshotTopics(context, refs)
  // The lookup runs beside the query, so that it adds no time.
  const stale = Promise.all(
    inspection === undefined ? Array.from(snapshots.keys(), (topic) => staleNotes(context, topic)) : []
  )
  const guesses = new Guesses(options, snapshots, { refs, wanted: wantedFieldsOf(original) })
  for (let runs = 0; runs < RUNS_MAX; runs++) {
    guesses.begin(await fitTables(db, text, guesses.tables))
    try {
      const run = { ...options, ...(await bindSelect(db, text, guesses.tables)), snapshots, guesses }
      await (inspection === undefined ? streamRows(run) : describe(run, inspection.isTopic))
      for (const note of (await stale).flat()) options.report.warn(note)
      return
    } catch (error) {
      // A query that has read records has already checked the columns against them.
      const isUnchecked = error instanceof SqlError && options.report.recordsRead === 0 && writer.rows === 0
      if (!(error instanceof ColumnsChanged || (isUnchecked && (await guesses.search(error.message))))) throw error
    }
    await db.reset()
    options.report.reset()
  }
  throw new SqlError('invalid', 'The records fit no single set of columns. Declare the columns with CREATE TABLE.')
}

const staleNotes = (context: ChildContext, topic: string): Promise<string[]> =>
  ask(context, 'sql.staleNotes', { topic }).catch((error: unknown) => [
    `Whether ${topic} is up to date cannot be checked. ${asError(error).message}`
  ])

interface Run extends SelectOptions, ScanParts, BoundSelect {
  readonly guesses: Guesses
}

async function describe(run: Run, isTopic: boolean): Promise<void> {
  const described = await explained(run, run.select, () => run.db.rows<[string, string]>(run.select))
  const hidden = isTopic ? visibleMetadataOf(run.views[0]!.table).map(({ name, type }) => [name, type]) : []
  run.writer.setColumns(varchars('name', 'type'))
  await run.writer.writeValues([...described.map((row) => row.slice(0, 2)), ...hidden])
}

async function streamRows(run: Run): Promise<void> {
  const { db, writer, guesses, select } = run
  const columns = await explained(run, `DESCRIBE ${select}`, () => db.columnsOf(select))
  // The result may have several columns with the same name.
  const numbered = trimmedFor(guesses.tables, columns).map((column, index) => ({ ...column, name: `c${index}` }))
  const lines = `SELECT '{"row":' || ${jsonArrayOf(numbered)} || ${quoteText('}\n')}
    FROM (${select}) AS __result(${numbered.map(({ name }) => name).join(', ')})`
  await explained(run, lines, async () => {
    // now() is the start of the transaction, so it is the same when the bounds are computed and when the query runs.
    await db.run('BEGIN')
    await connectScans(db, run.views, run, run.usesPushdown ? select : undefined)
    writer.setColumns(columns, { isGuess: guesses.isWatching })
    const stream = guesses.isWatching ? guardedRows(db.stream(lines), guesses, run.original) : db.stream(lines)
    for await (const rows of stream) await writer.writeRows(rows)
  })
  await warnOfUnknownValues(db, run.views, run.report)
  for (const warning of guesses.warnings) run.report.warn(warning)
}

/** Hints for queries that use ksqlDB or Flink syntax. */
const dialectHints = [
  [/\bEMIT\s+(?:CHANGES|FINAL)\b/i, 'To keep receiving results, leave out EMIT and use `gregor sql --follow`.'],
  [
    /\bWINDOW\s+(?:TUMBLING|HOPPING|SESSION)\b|\bDESCRIPTOR\s*\(/i,
    'Write a window as FROM tumble(topic, _timestamp, INTERVAL 1 MINUTE).'
  ]
] as const

function withSyntaxHint(error: unknown, text: string): unknown {
  if (!(error instanceof SqlError) || error.position === undefined) return error
  const hint = dialectHints.find(([pattern]) => pattern.test(text))?.[1]
  if (hint !== undefined) return new SqlError(error.kind, `${error.message} ${hint}`, error.position)
  // Many topic names have a dash, which SQL reads as a minus sign.
  const name = /\b(?:FROM|JOIN|DESCRIBE)\s+([\w.]+)$/i.exec(
    text.slice(Math.max(error.position - 300, 0), error.position)
  )?.[1]
  const rest = /^[-.][\w.-]+/.exec(text.slice(error.position))?.[0]
  if (name === undefined || rest === undefined) return error
  return new SqlError(
    error.kind,
    `${error.message} Put the topic's name in double quotes: "${name}${rest}"`,
    error.position
  )
}
