import type { Config } from '../../../kit/index.ts'
import type { Catalog, Database } from '../catalog.ts'
import type { Monitor } from '../monitor.ts'
import type { PublishedTable } from '../plan.ts'
import { layoutOf } from './layout.ts'
import type { Merge } from './merge.ts'
import type { FormattedTable } from './output.ts'
import { anyRow, keyColumnsOf, lockUnchanged, rowsAfterKey, rowsFromHash, rowsWithKeys, writersOf } from './queries.ts'
import type { RowQuery, Selection } from './queries.ts'
import type { TableRead } from './table-read.ts'
import type { Watermark, Watermarks } from './watermarks.ts'

export interface OpeningPorts {
  readonly config: Config
  readonly database: Database
  readonly catalog: Catalog
  readonly monitor: Monitor
  readonly watermarks: Watermarks
}

export interface Opening {
  readonly table: FormattedTable
  readonly query: RowQuery
  readonly watermark: Watermark
  readonly isKeyed: boolean
  /** Undefined for a stage that reads a single row. */
  readonly merge: Merge | undefined
}

/**
 * Returns what the read must wait for, if anything. A snapshot must see the transactions that the stream will not
 * deliver: those that wrote before the table was published, and those that were streamed before this task watched.
 */
export async function awaitedWriter(database: Database, read: TableRead): Promise<string | undefined> {
  const { entry, writers: earlier } = read
  if (earlier?.size === 0) return undefined
  const writers = (await writersOf(database, entry.oid)).filter(
    // A transaction can get another ID when it is prepared.
    ({ id, pid, mayHaveCommitted }) => (mayHaveCommitted || entry.isNew) && (pid === null || (earlier?.has(id) ?? true))
  )
  read.writers = new Set(writers.map(({ id }) => id))
  const pid = writers[0]?.pid
  if (pid === undefined) return undefined
  return `It waits for the end of ${pid === null ? 'a prepared transaction' : `the transaction of process ${pid}`}, which has written to the table.`
}

/**
 * Takes a snapshot in the open transaction, locks the table and chooses the rows of the read's next window. The stream
 * must stand still meanwhile. Returns the reason if the attempt must be repeated.
 */
export async function openWindow(
  { config, database, catalog, monitor, watermarks }: OpeningPorts,
  read: TableRead,
  table: PublishedTable
): Promise<Opening | 'unseen' | 'changed'> {
  const { progress } = read
  const watermark = await watermarks.take()
  if (!read.isSeenBy(watermark.visibility)) return 'unseen'
  if (!(await lockUnchanged(database, table))) return 'changed'
  const whole = await catalog.describe(table, table.columns)
  const layout = layoutOf(config, whole)
  const format = monitor.formatOf({ ...whole, columns: layout.columns })
  const isKeyed = layout.keyIndexes.length > 0
  const key = isKeyed ? await keyColumnsOf(database, table.oid, layout) : []
  const selection: Selection = { table, rowFilter: await catalog.rowFilterOf(table), layout, key }
  const opening = { table: { oid: table.oid, format }, watermark, isKeyed }
  if (progress.stage !== 'rows') {
    const suspect = read.entry.stop?.suspect
    const keys = suspect?.length === key.length ? [suspect] : []
    read.visibility = watermark.visibility
    return {
      ...opening,
      merge: undefined,
      query: progress.stage === 'probe' ? rowsWithKeys(selection, keys) : anyRow(selection)
    }
  }
  const keyTypes = key.map(({ type, collation }) => `${type} ${collation}`).join()
  if (progress.cursor && (progress.keyTypes ?? keyTypes) !== keyTypes)
    read.restart('Its key changed while it was being read.')
  progress.keyTypes = keyTypes
  const merge = read.mergeFor(layout)
  if (!merge || !read.isCurrent) return 'changed'
  read.visibility = watermark.visibility
  const [keys, { after }] = [merge.open(), merge.cursor]
  if (keys) return { ...opening, merge, query: rowsWithKeys(selection, keys) }
  const query = isKeyed ? rowsAfterKey(selection, after, read.pace.windowRows) : rowsFromHash(selection, after?.[0])
  return { ...opening, merge, query }
}
