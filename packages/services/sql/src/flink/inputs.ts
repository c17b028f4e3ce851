import { tryParseJson } from '@gregor/base'
import { type ClientContext, Consumer, fetchAt, offsetsAt, retry } from '@gregor/client'
import type { ChildContext } from '@gregor/runtime/child'
import type { InputStart } from '../continuous/query-config.ts'
import type { AppendableDatabase } from '../engine/database.ts'
import { asTyped, quoteName } from '../engine/quote.ts'
import { parseType, type SqlType } from '../engine/types.ts'
import { SqlError } from '../sql-error.ts'
import type { Progress } from '../syntax/flink/relation.ts'
import { readsFieldOf } from '../syntax/reads-field.ts'
import { isPayloadRow } from '../tables/column-schema.ts'
import { RecordLoader } from '../tables/loader.ts'
import { type PartitionRange, rangesOf } from '../tables/sample.ts'
import { metadataColumns, type TableDefinition } from '../tables/table.ts'
import { untranslatable } from './dialect.ts'
import type { Need } from './job.ts'
import type { EventTime, Source } from './source.ts'

const SAMPLE_OFFSETS = 100
const PROBE_BYTES_MAX = 64 << 10

export async function rangesIn(context: ClientContext, topic: string): Promise<PartitionRange[]> {
  const { partitions } = await retry(context, () => context.cluster.topic(topic))
  return rangesOf(context, topic, partitions.length)
}

/**
 * Checks that the most recent records are plain JSON, and returns the columns that equal the record key in all of those
 * records.
 */
export async function keyColumnsOf(context: ClientContext, table: TableDefinition, select: string): Promise<string[]> {
  const { topic, columns } = table
  const reads = readsFieldOf(select)
  const declared = table.isDeclared ? columns.filter(({ name }) => reads([name])) : []
  const members = declared.map(({ name, type }) => ({ name, type: parseType(type) }))
  const ranges = await rangesIn(context, topic)
  const consumer = new Consumer(context, { readCommitted: true, endOf: ({ partition }) => ranges[partition]!.end })
  const starts = ranges.map((range) => ({ ...range, offset: Math.max(range.start, range.end - SAMPLE_OFFSETS) }))
  let names: string[] | undefined
  for await (const { records } of consumer.readToEnd(starts)) {
    for (const { key, value, headers } of records) {
      if (value === null) continue
      // Flink would skip each of these records as unreadable.
      if (value[0] === 0 || headers.some((header) => header.key === '__value_schema_id'))
        throw untranslatable(`the values of ${topic}, which use the schema registry,`)
      const row = objectIn(value)
      if (isPayloadRow(table) && row && 'schema' in row && 'payload' in row)
        throw untranslatable(`the values of ${topic}, which carry a Kafka Connect schema,`)
      const variant = caseVariantIn({ kind: 'struct', members }, row)
      if (variant !== undefined)
        throw new SqlError(
          'unsupported',
          `Flink would read NULL for the field ${variant} of ${topic}, because its column is declared in another case. Declare it as ${asTyped(variant)}.`
        )
      if (row !== undefined)
        names = (names ?? columns.map(({ name }) => name)).filter((name) => String(row[name]) === key?.toString())
    }
  }
  return names ?? []
}

/** Returns the name of a field that Gregor reads although its column has another case. */
function caseVariantIn(type: SqlType, json: unknown): string | undefined {
  if (type.kind === 'scalar' || typeof json !== 'object' || json === null) return undefined
  for (const [key, value] of Object.entries(json)) {
    let inner: SqlType
    if (type.kind === 'struct') {
      const member = type.members.find(({ name }) => name.toLowerCase() === key.toLowerCase())
      if (member === undefined) continue
      if (!Object.hasOwn(json, member.name)) return key
      inner = member.type
    } else inner = type.kind === 'list' ? type.element : type.value
    const found = caseVariantIn(inner, value)
    if (found !== undefined) return found
  }
  return undefined
}

function objectIn(value: Buffer): Record<string, unknown> | undefined {
  const json = tryParseJson(value.toString())
  return json === undefined ? undefined : { ...(json as object) }
}

export interface History {
  /** Empty if the query has never run on Gregor. */
  readonly starts: readonly InputStart[]
  readonly progress: Progress | undefined
  readonly latenessMs: number
}

/** Returns the offsets at which a stream starts, or at which a table ends. Throws if needed records are gone. */
export async function offsetsFor(
  context: ChildContext,
  db: AppendableDatabase,
  history: History,
  [source, need]: [Source, Need]
): Promise<number[]> {
  const { topic, isCompacted } = source.table
  const ranges = await rangesIn(context, topic)
  if (source.role === 'table') return ranges.map(({ start, end }) => (start === end ? 0 : end))
  const first = history.starts.find((start) => start.topic === topic && start.role === 'stream')?.offsets
  const committed = history.progress?.offsets.get(topic)
  const beginnings = ranges.map(({ partition, start }) => (first === undefined ? start : (first[partition] ?? 0)))
  const unread = beginnings.map((offset, partition) => Math.max(offset, committed?.[partition] ?? 0))
  const refuseLoss = (offsets: readonly number[]): void => {
    const lost = ranges.find(({ partition, start }) => start > offsets[partition]!)
    if (lost === undefined || isCompacted) return
    const place = `offset ${offsets[lost.partition]} of ${topic}, partition ${lost.partition}`
    const advice = 'To start a new job from the records that remain, use --select with another output topic.'
    throw new SqlError(
      'invalid',
      `Flink would have to read from ${place}, but retention has removed the records before ${lost.start}. ${advice}`
    )
  }
  if (committed !== undefined) refuseLoss(unread)
  if (need.from === 'committed') return unread
  const retained = beginnings.map((offset, partition) => Math.max(offset, ranges[partition]!.start))
  const time = need.from === 'time' ? source.eventTime : undefined
  const shortened = ranges.filter(({ partition, start }) => start > beginnings[partition]!)
  if (need.from !== 'time' || time === undefined) {
    refuseLoss(beginnings)
    return retained
  }
  if (
    shortened.length > 0 &&
    !(await startsBefore(
      context,
      db,
      { table: source.table, eventTime: time, ranges: shortened },
      need.timeMs - history.latenessMs
    ))
  )
    refuseLoss(beginnings)
  // Only the record timestamp has an index. For any other event time, Flink reads all records and drops the old
  // results.
  if (time.expression !== '"_timestamp"') return retained
  const found = await retry(context, () => offsetsAt(context.cluster, ranges, Math.max(0, need.timeMs)))
  return found.map(({ offset, partition }) => Math.max(retained[partition]!, Math.min(offset, unread[partition]!)))
}

interface Probe {
  readonly table: TableDefinition
  readonly eventTime: EventTime
  readonly ranges: readonly PartitionRange[]
}

/**
 * Whether the first record of each non-empty partition is older than `timeMs`, which means that no newer record has
 * been deleted.
 */
async function startsBefore(
  context: ChildContext,
  db: AppendableDatabase,
  { table, eventTime, ranges }: Probe,
  timeMs: number
): Promise<boolean> {
  const columns = [...table.columns, ...metadataColumns]
  await db.run(
    `CREATE OR REPLACE TEMP TABLE first_records (${columns.map(({ name, type }) => `${quoteName(name)} ${type}`).join(', ')})`
  )
  const loader = new RecordLoader(context, db, { table, into: 'first_records', columns })
  for (const { topic, partition, start: offset, end } of ranges.filter(({ start, end }) => start < end)) {
    const options = { bytesMax: PROBE_BYTES_MAX, readCommitted: true }
    const { records } = await retry(context, () => fetchAt(context.cluster, { topic, partition, offset }, options))
    await loader.load([{ place: { topic, partition }, records, endOffset: end }])
  }
  const firstTimes = `SELECT arg_min(epoch_ms(${eventTime.expression}), _offset) AS ms FROM first_records GROUP BY _partition`
  const [row] = await db.rows<[boolean | null]>(`SELECT max(ms) < $1 FROM (${firstTimes})`, [timeMs])
  return row?.[0] === true
}
