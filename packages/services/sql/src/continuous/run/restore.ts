import { endOffsets, retry } from '@gregor/client'
import type { ChildContext } from '@gregor/runtime/child'
import { replay } from '@gregor/runtime/replay'
import type { AppendableDatabase } from '../../engine/database.ts'
import { RecordLoader } from '../../tables/loader.ts'
import { metadataColumns } from '../../tables/table.ts'
import { diskTableOf, isAging } from '../plan/aging.ts'
import { inserting } from '../plan/lookups.ts'
import type { StateTable } from '../plan/plan.ts'
import { type Checkpoint, checkpointKey, hasLayout, parseCheckpoint, savedRows } from './checkpoint.ts'
import { RebuildNeeded } from './input-errors.ts'
import { bringingBack } from './disk-tables.ts'
import { type CacheNote, clearState, loadCache } from './state-cache.ts'
import { decodedRows } from './state-format.ts'
import { emptyTable, sameKey, timestampOf } from './tables.ts'

const RECORDS = 'restored_records'
/** Records are applied in pieces of this size, which limits the memory that a restore needs. */
const PIECE_BYTES = 32 << 20
const columns = metadataColumns.filter(({ name }) => ['_offset', '_key', '_value'].includes(name))

export interface RestoreOptions {
  readonly topic: string
  readonly task: number
  readonly state: readonly StateTable[]
  /** The `stateFrom` of the last checkpoint. */
  readonly from?: number | undefined
  readonly onProgress: (percent: number) => void
}

export interface Restored {
  /** Undefined if the task has never committed. */
  readonly checkpoint: Checkpoint | undefined
  readonly topicId: string
  readonly end: number
  /** The state topic offset up to which the local cache file was up to date. */
  readonly cachedOffset: number
}

/** Fills the state tables from the local file and the state topic. Earlier tasks must have been fenced. */
export async function restore(
  context: ChildContext,
  database: AppendableDatabase,
  options: RestoreOptions
): Promise<Restored> {
  const { topic, state } = options
  const { topicId } = await retry(context, () => context.cluster.topic(topic), { retryIf: () => true })
  const end = (await retry(context, () => endOffsets(context.cluster, [{ topic, partition: 0 }])))[0]!.offset
  const cache = state.length === 0 ? undefined : await loadCache(database, state, { topicId, end })
  for (const start of cache === undefined || cache.offset <= (options.from ?? 0) ? [undefined] : [cache, undefined]) {
    if (start === undefined) await clearState(database, state)
    const checkpoint = await applyRecords(context, database, { ...options, start, end })
    // Compaction removes old tombstones, so a restore from an old cache file can miss deletions. The state then has
    // more rows than the checkpoint says.
    if (!(await hasRowsOf(database, state, checkpoint))) continue
    const watermark = timestampOf(checkpoint?.watermarkMs ?? -Infinity)
    for (const table of state.filter(isAging)) await database.run(bringingBack(table, watermark).join(';\n'))
    return { checkpoint, topicId, end, cachedOffset: start?.offset ?? 0 }
  }
  throw unusable(`is incomplete, because records of ${topic} are missing`)
}

async function applyRecords(
  context: ChildContext,
  database: AppendableDatabase,
  {
    topic,
    task,
    state,
    from: first = 0,
    onProgress,
    start,
    end
  }: RestoreOptions & { start: CacheNote | undefined; end: number }
): Promise<Checkpoint | undefined> {
  const table = { topic, columns: [], isCompacted: true, wholeValue: 'text' } as const
  const loader = new RecordLoader(context, database, { table, into: RECORDS, columns })
  const from = start?.offset ?? first
  let checkpoint = start?.checkpoint
  let bytes = 0
  await database.run(emptyTable(RECORDS, columns))
  for await (const fetched of replay(context, { topic, partition: 0 }, { from, end })) {
    await loader.load([fetched])
    onProgress(Math.min(100, Math.floor((100 * (fetched.nextOffset - from)) / (end - from))))
    if ((bytes += fetched.records.bytes.length) < PIECE_BYTES && fetched.nextOffset < end) continue
    const [[text] = [null]] = await database.rows<[string | null]>(
      `SELECT arg_max(_value, _offset) FROM ${RECORDS} WHERE _key = $1`,
      [checkpointKey(task)]
    )
    if (text !== null) checkpoint = parseCheckpoint(text)
    if (checkpoint !== undefined && !hasLayout(checkpoint, state))
      throw unusable('was saved by a version of Gregor that planned it differently')
    await database.run([...applying(state), emptyTable(RECORDS, columns)].join(';\n'))
    bytes = 0
  }
  return checkpoint
}

/** Returns the tables that hold the rows of a state table. */
const placesOf = (table: StateTable): string[] => [table.name, ...(table.aging ? [diskTableOf(table.name)] : [])]

/**
 * Rows that can age go to disk, because the watermark is known only at the end. The file is then ahead of its note,
 * which is harmless: these records are committed, and the next restore applies them again.
 */
const applying = (state: readonly StateTable[]): string[] => [
  `CREATE OR REPLACE TEMP TABLE ${RECORDS} AS FROM ${RECORDS} WHERE _offset IN (SELECT max(_offset) FROM ${RECORDS} GROUP BY _key)`,
  ...state.flatMap((table) => [
    ...placesOf(table).map(
      (place) => `DELETE FROM ${place} s USING (${decodedRows(table, RECORDS)}) r WHERE ${sameKey(table, 's', 'r')}`
    ),
    adding(table, decodedRows(table, `(FROM ${RECORDS} WHERE _value IS NOT NULL)`))
  ])
]

const adding = (table: StateTable, select: string): string =>
  table.aging
    ? `INSERT INTO ${diskTableOf(table.name)} ${select} ORDER BY ${table.aging.times[0]}`
    : inserting(table, `(${select})`)

async function hasRowsOf(
  database: AppendableDatabase,
  state: readonly StateTable[],
  checkpoint: Checkpoint | undefined
): Promise<boolean> {
  for (const [index, table] of state.entries()) {
    const counts = placesOf(table).map((place) => `(SELECT count(*) FROM ${place})`)
    const [rows] = (await database.rows<[bigint]>(`SELECT ${counts.join(' + ')}`))[0]!
    const saved = checkpoint === undefined ? 0 : savedRows(checkpoint)[index]
    if (saved !== undefined && Number(rows) !== saved) return false
  }
  return true
}

const unusable = (reason: string): RebuildNeeded => new RebuildNeeded(`The query's state ${reason}.`, { fromLog: true })
