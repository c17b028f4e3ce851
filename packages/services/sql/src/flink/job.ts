import { DEFAULT_IDLE_MS, DEFAULT_LATENESS_MS, type QueryOptions } from '../continuous/query-config.ts'
import type { Column, Database } from '../engine/database.ts'
import { quoteText } from '../engine/quote.ts'
import { SqlError } from '../sql-error.ts'
import type { Context, Progress, Relation } from '../syntax/flink/relation.ts'
import { resultRelation } from '../syntax/flink/select.ts'
import { withNumberCasts } from '../syntax/number-casts.ts'
import { parseSelect } from '../syntax/parse.ts'
import { flinkName } from './dialect.ts'
import { sinkStatement, sinkType, viewKey } from './sink.ts'
import type { Source } from './source.ts'

export interface FlinkQuery extends Pick<Context, 'tables' | 'keyColumns' | 'replacesView'> {
  /** Also the name of the output topic. */
  readonly name: string
  readonly select: string
  readonly options: QueryOptions
  /** The key columns of a view. A stream has none. */
  readonly key: readonly string[] | undefined
  /** By default, the columns are derived from the SELECT. */
  readonly columns?: readonly Column[]
  /** Undefined if nothing has been written yet. */
  readonly progress: Progress | undefined
}

/** Specifies which records of a topic a job needs to read. */
export type Need =
  | { readonly from: 'committed' | 'beginning' }
  /** All unread records, plus any record whose event time is at or after `timeMs`. */
  | { readonly from: 'time'; readonly timeMs: number }

export interface Placement {
  readonly bootstrapServers: string
  /** Returns the offsets at which a stream starts, or at which a table ends. */
  readonly offsetsOf: (source: Source, need: Need) => Promise<readonly number[]>
}

/** Returns the statements of a Flink job that takes over the query. The last statement starts the job. */
export async function flinkStatements(db: Database, query: FlinkQuery, placement: Placement): Promise<string[]> {
  const { name, key, options } = query
  const { context, relation, need } = await translated(db, query)
  const values = relation.fields.map(({ value }) => value())
  const columns =
    query.columns ?? relation.fields.map((field, index) => ({ name: field.name, type: values[index]!.type }))
  const keyParts = key?.map((wanted) => {
    const index = columns.findIndex((column) => column.name === wanted)
    if (index < 0) throw new SqlError('invalid', `The key column ${wanted} is not in the select list.`)
    return values[index]!
  })
  const { carried } = relation
  const items = [
    ...values.map(({ sql }, index) => `CAST(${sql} AS ${sinkType(columns[index]!.type)})`),
    ...(keyParts
      ? [viewKey(keyParts)]
      : [carried.key ?? 'CAST(NULL AS STRING)', `CAST(${carried.timestamp ?? 'NULL'} AS TIMESTAMP_LTZ(3))`])
  ]
  const filter = context.progress ? `\nWHERE ${carried.is_new}` : ''
  const connection = { 'properties.bootstrap.servers': placement.bootstrapServers }
  const statements = Object.entries(settingsOf(query)).map(
    ([setting, value]) => `SET ${quoteText(setting)} = ${quoteText(value)}`
  )
  for (const source of context.findings.sources) {
    const offsets = await placement.offsetsOf(source, source.role === 'stream' ? need : { from: 'beginning' })
    const { latenessMs = DEFAULT_LATENESS_MS, idleMs = DEFAULT_IDLE_MS } = options
    statements.push(...source.statements({ connection, latenessMs, idleMs, offsets }))
  }
  return [
    ...statements,
    sinkStatement(`${name}_output`, { topic: name, columns, key }, connection),
    `INSERT INTO ${flinkName(`${name}_output`)}\nSELECT\n  ${items.join(',\n  ')}\nFROM ${relation.sql}${filter}`
  ]
}

/**
 * Translates the query in up to two passes. The first determines what state the query has. If Flink has to reread
 * records, the second adds a filter for the rows that were already written.
 */
async function translated(
  db: Database,
  query: FlinkQuery
): Promise<{ context: Context; relation: Relation; need: Need }> {
  const { tables, keyColumns, progress } = query
  const tree = await withNumberCasts(db, await parseSelect(db, query.select), tables)
  const kind = query.key === undefined ? 'stream' : 'view'
  const pass = async (progress?: Progress): Promise<{ context: Context; relation: Relation }> => {
    const findings = { sources: [], reachesMs: [], aliases: 0, isDelayed: false }
    const context: Context = {
      db,
      tables,
      keyColumns,
      kind,
      replacesView: query.replacesView,
      retentionMs: query.options.retentionMs,
      progress,
      commonTables: [],
      findings
    }
    return { context, relation: await resultRelation(context, tree, query.columns) }
  }
  const first = await pass()
  const { reachesMs } = first.context.findings
  if (progress === undefined) return { ...first, need: { from: 'beginning' } }
  if (reachesMs.length === 0) return { ...first, need: { from: 'committed' } }
  // It is harmless for a view to write a row twice, so it needs no filter.
  if (kind === 'view') return { ...first, need: { from: 'beginning' } }
  const reachMs = reachesMs.reduce((sum, ms) => sum + ms)
  const isBounded = reachMs < Infinity && progress.watermarkMs !== null
  const second = await pass(progress)
  if (second.relation.carried.is_new === undefined)
    throw new SqlError(
      'unsupported',
      `Flink cannot tell which rows of ${query.name} are already written, so it would repeat them.`
    )
  return {
    ...second,
    need: isBounded ? { from: 'time', timeMs: progress.watermarkMs - reachMs } : { from: 'beginning' }
  }
}

function settingsOf({ name, key }: FlinkQuery): Record<string, string> {
  return {
    'pipeline.name': name,
    'execution.runtime-mode': 'streaming',
    // Results become visible when a checkpoint commits their transaction.
    'execution.checkpointing.interval': '1 s',
    'table.local-time-zone': 'UTC',
    // Flink cannot see that the record key is derived from the key of the result, and would keep each row in state.
    ...(key && { 'table.exec.sink.upsert-materialize': 'NONE', 'table.exec.sink.require-on-conflict': 'false' })
  }
}
