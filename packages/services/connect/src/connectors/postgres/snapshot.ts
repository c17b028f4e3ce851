import type { ConnectRecord, SourceBatch, TaskContext } from '../../kit/index.ts'
import { Catalog, type Database, quoted, quotedTable } from './catalog.ts'
import { instantOf, type SnapshotMark } from './envelope.ts'
import type { Monitor } from './monitor.ts'
import type { Tuple } from './pgoutput.ts'
import { offsetsOf, type Position, type SnapshotProgress } from './position.ts'
import type { PublishedTable } from './publication.ts'
import { filterOf, fullName } from './settings.ts'
import type { TableFormat, TableShape } from './table-format.ts'

const FETCH_ROWS_MAX = 1000
const FETCH_CHARACTERS = 512 * 1024

interface Chunk {
  readonly format: TableFormat
  readonly rows: readonly Tuple[]
  readonly isFirst: boolean
  readonly progress: SnapshotProgress
}

export interface SnapshotInput {
  /** A connection in a REPEATABLE READ transaction. */
  readonly database: Database
  readonly monitor: Monitor
  readonly tables: readonly PublishedTable[]
  readonly position: Position
}

/** Yields the rows of the tables that the position lists. The last batch marks the snapshot as complete. */
export async function* readSnapshot(context: TaskContext, input: SnapshotInput): AsyncGenerator<SourceBatch> {
  const { position, monitor } = input
  const provenance = { time: instantOf(1000 * context.clock.wallMs()), txId: null, previousLsn: null }
  let isFirstOfAll = position.snapshot?.key === undefined
  const batchOf = async ({ format, rows, isFirst, progress }: Chunk, next: Chunk | undefined): Promise<SourceBatch> => {
    const now = instantOf(1000 * context.clock.wallMs())
    const firstMark = isFirstOfAll ? 'first' : isFirst ? 'first_in_data_collection' : 'true'
    const lastMark = next ? next.isFirst && 'last_in_data_collection' : 'last'
    isFirstOfAll = false
    const records: ConnectRecord[] = []
    for (const [index, row] of rows.entries()) {
      const mark: SnapshotMark = (index === rows.length - 1 && lastMark) || (index === 0 ? firstMark : 'true')
      try {
        records.push(format.read(row, { provenance, lsn: position.lsn, mark, now }))
      } catch (error) {
        await monitor.reject(`the snapshot of ${fullName(format.shape)}`, row, error)
      }
    }
    const snapshot = next?.isFirst ? { tables: next.progress.tables } : next && progress
    return { records, offsets: offsetsOf(context.config, { ...position, snapshot }) }
  }
  // A chunk is held back until the next one shows whether it was the last of its table.
  let held: Chunk | undefined
  for await (const chunk of readChunks(context, input)) {
    if (held) yield await batchOf(held, chunk)
    held = chunk
  }
  yield held
    ? await batchOf(held, undefined)
    : { records: [], offsets: offsetsOf(context.config, { ...position, snapshot: undefined }) }
}

async function* readChunks(
  context: TaskContext,
  { database, monitor, tables, position }: SnapshotInput
): AsyncGenerator<Chunk> {
  const byOid = new Map(tables.map((table) => [table.oid, table]))
  const oids = position.snapshot?.tables ?? [...byOid.keys()]
  const remaining = oids.flatMap((oid) => byOid.get(oid) ?? [])
  // Lock all tables now. A table that is truncated or rewritten after the snapshot began would appear empty.
  for (const table of remaining) await database.rows(`SELECT FROM ${sourceOf(table)} LIMIT 0`)
  const catalog = new Catalog(database)
  const hasColumn = filterOf(context.config, 'column')
  for (const [index, table] of remaining.entries()) {
    context.report({ phase: 'snapshot', snapshotTablesLeft: remaining.length - index })
    const whole = await catalog.describe(table, table.columns)
    const columns = whole.columns.filter(
      ({ name }) => whole.key.includes(name) || hasColumn(`${fullName(table)}.${name}`)
    )
    const format = monitor.formatOf({ ...whole, columns })
    const order = orderOf(format.shape)
    const lastKey = table.oid === oids[0] ? position.snapshot?.key : undefined
    const after =
      lastKey && Object.keys(lastKey).length === order.length && order.every((name) => name in lastKey)
        ? order.map((name) => lastKey[name])
        : []
    await database.rows(
      `DECLARE snapshot NO SCROLL CURSOR FOR ${queryOf(table, format.shape, after.length > 0)}`,
      after
    )
    const left = remaining.slice(index).map(({ oid }) => oid)
    const keyIndexes = order.map((name) => [name, columns.findIndex((column) => column.name === name)] as const)
    for (let count = 16, isFirst = after.length === 0; ; isFirst = false) {
      const rows = await database.rows(`FETCH ${count} FROM snapshot`)
      if (rows.length === 0) break
      const key =
        order.length > 0 ? Object.fromEntries(keyIndexes.map(([name, at]) => [name, rows.at(-1)![at]!])) : undefined
      yield { format, rows, isFirst, progress: { tables: left, key } }
      count = Math.min(FETCH_ROWS_MAX, 4 * count, Math.ceil((rows.length * FETCH_CHARACTERS) / charactersOf(rows)))
    }
    await database.rows('CLOSE snapshot')
  }
}

/** Without ONLY, the rows of tables that inherit from this one would be read twice. */
const sourceOf = (table: PublishedTable): string => `${table.isPartitioned ? '' : 'ONLY '}${quotedTable(table)}`

/** Returns the sort columns that allow an interrupted snapshot to resume, or none if the key is missing or nullable. */
const orderOf = ({ key, columns }: TableShape): readonly string[] =>
  columns.some(({ name, isOptional }) => isOptional && key.includes(name)) ? [] : key

function queryOf(table: PublishedTable, shape: TableShape, isContinued: boolean): string {
  const order = orderOf(shape).map(quoted)
  const start = isContinued
    ? `(${order.join(', ')}) > (${order.map((_, index) => `$${index + 1}`).join(', ')})`
    : 'true'
  return `SELECT ${shape.columns.map(({ name }) => quoted(name)).join(', ')} FROM ${sourceOf(table)}
    WHERE ${start} AND (${table.rowFilter ?? 'true'}) ${order.length > 0 ? `ORDER BY ${order.join(', ')}` : ''}`
}

function charactersOf(rows: readonly Tuple[]): number {
  let total = 1
  for (const row of rows) for (const text of row) total += text?.length ?? 0
  return total
}
