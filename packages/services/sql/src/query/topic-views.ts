import type { ChildContext } from '@gregor/runtime/child'
import type { Column, Database } from '../engine/database.ts'
import { quoteName } from '../engine/quote.ts'
import { SqlError } from '../sql-error.ts'
import { scanBoundsOf, unbounded } from '../syntax/scan-bounds.ts'
import type { TopicRef } from '../syntax/topic-refs.ts'
import { hiddenColumnsOf } from '../tables/change-events.ts'
import { snapshotTopic, type TopicSnapshot } from '../tables/describe.ts'
import { tableAs } from '../tables/latest.ts'
import type { PartitionRange } from '../tables/sample.ts'
import { metadataColumns, type TableDefinition, visibleMetadataOf } from '../tables/table.ts'
import { type QueryEngine, SCAN_FUNCTION, type ScanSource } from './engine.ts'
import { createCounter, lastRowsOf, unknownValuesWarning } from './last-rows.ts'
import { narrowRanges, type ScanOptions, scanTopic } from './topic-scan.ts'

/** A view over a table of records. The table is empty while the query is planned, and is then replaced by a scan. */
export interface TopicView extends Pick<ScanOptions, 'isByKey'> {
  readonly name: string
  readonly topic: string
  readonly table: TableDefinition
  /** Set if the view has its rows in the opposite order. */
  readonly isReversed?: boolean
}

const recordsOf = ({ name }: TopicView): string => `${name}_records`
const columnsOf = ({ table }: TopicView): Column[] => [...table.columns, ...metadataColumns, ...hiddenColumnsOf(table)]

/** Metadata columns that the query does not mention are left out, so that PIVOT and NATURAL JOIN do not use them. */
export const mentionedMetadata = (select: string): string[] =>
  metadataColumns.map(({ name }) => name).filter((name) => new RegExp(`\\b${name}\\b`, 'i').test(select))

/** Looks up each topic once, so that all its scans have the same columns and end offsets. */
export async function snapshotTopics(
  context: ChildContext,
  refs: readonly TopicRef[]
): Promise<Map<string, TopicSnapshot>> {
  const snapshots = new Map<string, TopicSnapshot>()
  for (const { topic, position } of refs) {
    const located = (error: unknown): never => {
      throw error instanceof SqlError ? new SqlError(error.kind, error.message, position) : error
    }
    if (!snapshots.has(topic)) snapshots.set(topic, await snapshotTopic(context, topic).catch(located))
  }
  return snapshots
}

export const viewsOf = (refs: readonly TopicRef[], tables: ReadonlyMap<string, TableDefinition>): TopicView[] =>
  refs.map(({ topic, mode, view: name }) => {
    const table = tableAs(tables.get(topic)!, mode)
    return { name, topic, table, isByKey: mode !== 'history' && table.isCompacted }
  })

/** `metadata` lists the metadata columns that the views have. */
export async function createViews(
  db: Database,
  views: readonly TopicView[],
  metadata: readonly string[]
): Promise<void> {
  for (const view of views) {
    const definitions = columnsOf(view).map(({ name, type }) => `${quoteName(name)} ${type}`)
    const visible = [
      ...view.table.columns.map(({ name }) => ({ name, source: name })),
      ...visibleMetadataOf(view.table).filter(({ name }) => metadata.includes(name))
    ]
    const names = [...new Set(visible.map(({ source }) => source))]
    const items = visible.map(({ name, source }) => `${quoteName(source)} AS ${quoteName(name)}`)
    const source = view.isByKey ? lastRowsOf(recordsOf(view), view.table, names) : recordsOf(view)
    if (view.table.envelope) await db.run(createCounter(recordsOf(view)))
    const order = view.isReversed ? ' ORDER BY row_number() OVER () DESC' : ''
    await db.run(`CREATE TABLE ${recordsOf(view)} (${definitions.join(', ')});
      CREATE VIEW ${view.name} AS SELECT ${items.join(', ')} FROM ${source}${order}`)
  }
}

/** Removes the views after `connectScans`, so that the database can run another query. */
export async function dropViews(db: Database, views: readonly TopicView[]): Promise<void> {
  for (const view of views) await db.run(`DROP VIEW ${view.name}; DROP VIEW ${recordsOf(view)}`)
}

/** Call this after the query has run. */
export async function warnOfUnknownValues(
  db: Database,
  views: readonly TopicView[],
  report: ScanParts['report']
): Promise<void> {
  for (const view of views.filter(({ table }) => table.envelope)) {
    const warning = await unknownValuesWarning(db, recordsOf(view), view.topic)
    if (warning !== undefined) report.warn(warning)
  }
}

export interface ScanParts extends Pick<ScanOptions, 'context' | 'limits' | 'report' | 'isInOrder'> {
  readonly snapshots: ReadonlyMap<string, TopicSnapshot>
  /** Without this, inferred columns are not checked. */
  readonly guesses?: {
    scanner(view: TopicView, options: ScanOptions, ranges: readonly PartitionRange[]): ScanSource['open']
  }
}

/** Replaces the empty tables with scans of their topics. If `select` is given, its filters narrow the scans. */
export async function connectScans(
  db: QueryEngine,
  views: readonly TopicView[],
  { context, limits, report, snapshots, guesses, isInOrder }: ScanParts,
  select: string | undefined
): Promise<void> {
  const allBounds = select === undefined || views.length === 0 ? undefined : await scanBoundsOf(db, select)
  const sources = await Promise.all(
    views.map(async (view): Promise<ScanSource> => {
      // Ignore the bounds when reading the last value of each key, because a record outside them may replace or delete
      // a record within them.
      const bounds = (view.isByKey ? undefined : allBounds?.get(recordsOf(view))) ?? unbounded
      const snapshot = { ...snapshots.get(view.topic)!, table: view.table }
      const options = { context, limits, report, snapshot, isByKey: view.isByKey, isInOrder, bounds }
      const ranges = await narrowRanges(options)
      for (const { start, end } of ranges) report.recordsTotal += end - start
      const open = guesses?.scanner(view, options, ranges)
      return { columns: columnsOf(view), open: open ?? ((columns) => scanTopic(options, ranges, columns)) }
    })
  )
  await db.setSources(sources)
  for (const [index, view] of views.entries())
    await db.run(`DROP TABLE ${recordsOf(view)}; CREATE VIEW ${recordsOf(view)} AS FROM ${SCAN_FUNCTION}(${index})`)
}
