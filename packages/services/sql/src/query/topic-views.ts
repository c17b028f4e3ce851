import type { ChildContext } from '@gregor/runtime/child'
import type { Column } from '../engine/database.ts'
import { quoteName } from '../engine/quote.ts'
import { SqlError } from '../sql-error.ts'
import { scanBoundsOf, unbounded } from '../syntax/scan-bounds.ts'
import type { TopicRef } from '../syntax/topic-refs.ts'
import { snapshotTopic, type TopicSnapshot } from '../tables/describe.ts'
import { latestOf } from '../tables/latest.ts'
import { metadataColumns } from '../tables/table.ts'
import { type QueryEngine, SCAN_FUNCTION, type ScanSource } from './engine.ts'
import { narrowRanges, type ScanOptions, scanTopic } from './topic-scan.ts'

/** A view over a table of records. The table is empty while the query is planned, and is then replaced by a scan. */
export interface TopicView extends Pick<ScanOptions, 'snapshot' | 'isByKey'> {
  readonly name: string
}

const recordsOf = ({ name }: TopicView): string => `${name}_records`
const columnsOf = ({ snapshot }: TopicView): Column[] => [...snapshot.table.columns, ...metadataColumns]

/** Looks up each topic once, so that all its scans have the same columns and end offsets. */
export async function describeTopics(context: ChildContext, refs: readonly TopicRef[]): Promise<TopicView[]> {
  const snapshots = new Map<string, TopicSnapshot>()
  const views: TopicView[] = []
  for (const { topic, mode, view: name, position } of refs) {
    const located = (error: unknown): never => {
      throw error instanceof SqlError ? new SqlError(error.kind, error.message, position) : error
    }
    const found = snapshots.get(topic) ?? (await snapshotTopic(context, topic).catch(located))
    snapshots.set(topic, found)
    const snapshot = mode === 'latest' ? { ...found, table: latestOf(found.table) } : found
    views.push({ name, snapshot, isByKey: mode !== 'history' && snapshot.table.isCompacted })
  }
  return views
}

/** `metadata` lists the metadata columns that the views have. */
export async function createViews(
  db: QueryEngine,
  views: readonly TopicView[],
  metadata: readonly string[]
): Promise<void> {
  for (const view of views) {
    const definitions = columnsOf(view).map(({ name, type }) => `${quoteName(name)} ${type}`)
    const names = [...view.snapshot.table.columns.map(({ name }) => name), ...metadata].map(quoteName)
    const source = view.isByKey ? lastOfEachKey(recordsOf(view)) : recordsOf(view)
    await db.run(`CREATE TABLE ${recordsOf(view)} (${definitions.join(', ')});
      CREATE VIEW ${view.name} AS SELECT ${names.join(', ')} FROM ${source}`)
  }
}

/**
 * A key can be in several partitions if partitions were added. Offsets cannot be compared across partitions, but
 * timestamps can.
 */
const lastOfEachKey = (records: string): string => `(
  FROM (
    FROM (
      SELECT *, _value IS NULL AS __is_tombstone FROM ${records} WHERE _key IS NOT NULL
      QUALIFY row_number() OVER (PARTITION BY _key, _partition ORDER BY _offset DESC) = 1
    ) QUALIFY row_number() OVER (PARTITION BY _key ORDER BY _timestamp DESC, _partition DESC) = 1
  ) WHERE NOT __is_tombstone
)`

/** Replaces the empty tables with scans of their topics. If `select` is given, its filters narrow the scans. */
export async function connectScans(
  db: QueryEngine,
  views: readonly TopicView[],
  shared: Pick<ScanOptions, 'context' | 'limits' | 'report'>,
  select: string | undefined
): Promise<void> {
  const allBounds = select === undefined || views.length === 0 ? undefined : await scanBoundsOf(db, select)
  const sources = await Promise.all(
    views.map(async (view): Promise<ScanSource> => {
      // Ignore the bounds when reading the last value of each key, because a record outside them may replace or delete
      // a record within them.
      const bounds = (view.isByKey ? undefined : allBounds?.get(recordsOf(view))) ?? unbounded
      const options = { ...shared, ...view, bounds }
      const ranges = await narrowRanges(options)
      for (const { start, end } of ranges) shared.report.recordsTotal += end - start
      return { columns: columnsOf(view), open: (columns) => scanTopic(options, ranges, columns) }
    })
  )
  await db.setSources(sources)
  for (const [index, view] of views.entries())
    await db.run(`DROP TABLE ${recordsOf(view)}; CREATE VIEW ${recordsOf(view)} AS FROM ${SCAN_FUNCTION}(${index})`)
}
