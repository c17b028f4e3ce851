import { addressText } from '@gregor/base'
import { retry } from '@gregor/client'
import type { ChildContext } from '@gregor/runtime/child'
import { findQuery } from '../continuous/upgrade/upgraded.ts'
import { DEFAULT_LATENESS_MS, type QueryConfig } from '../continuous/query-config.ts'
import { committedProgress } from '../continuous/run/committed-progress.ts'
import { Scanner } from '../continuous/statements/scanner.ts'
import { tablesOf } from '../continuous/tables-of.ts'
import type { AppendableDatabase } from '../engine/database.ts'
import { SqlError } from '../sql-error.ts'
import { untranslatable } from './dialect.ts'
import { keyColumnsOf, offsetsFor, rangesIn } from './inputs.ts'
import { type FlinkQuery, flinkStatements } from './job.ts'

type Subject = Omit<FlinkQuery, 'keyColumns'> & Pick<QueryConfig, 'starts'>

export const isFlinkStatement = (text: string): boolean => new Scanner(text).accept('SHOW', 'FLINK')

/** Runs `SHOW FLINK JOB name [[KEY (column, …)] AS select]`, and returns the statements of the job. */
export async function showFlinkJob(context: ChildContext, db: AppendableDatabase, text: string): Promise<string[]> {
  const { name, key, select } = parse(text)
  const found = await findQuery(context, db, name)
  if (found === null && select === undefined)
    throw new SqlError('not-found', `There is no continuous query ${name}. SHOW QUERIES lists them.`)
  if (found !== null && select !== undefined)
    throw new SqlError(
      'invalid',
      `The continuous query ${name} already writes to the topic ${name}. Choose another output topic.`
    )
  const subject = found
    ? await existing(context, name, { groupId: found.groupId, config: found.job.config })
    : await fresh(context, db, { name, key, select: select! })
  const keyColumns = new Map<string, string[]>()
  for (const table of subject.tables.values())
    keyColumns.set(table.topic, await keyColumnsOf(context, table, subject.select))
  const { brokers } = await retry(context, () => context.cluster.metadata([]))
  const history = { ...subject, latenessMs: subject.options.latenessMs ?? DEFAULT_LATENESS_MS }
  try {
    return await flinkStatements(
      db,
      { ...subject, keyColumns },
      {
        bootstrapServers: brokers.map(addressText).join(','),
        offsetsOf: (source, need) => offsetsFor(context, db, history, [source, need])
      }
    )
  } catch (error) {
    if (!(error instanceof SqlError) || error.position === undefined) throw error
    // The error position is relative to the SELECT, so it can be mapped to the statement only if the statement includes
    // a SELECT.
    throw new SqlError(
      error.kind,
      error.message,
      select === undefined ? undefined : text.length - select.length + error.position
    )
  }
}

function parse(text: string): { name: string; key: string[] | undefined; select: string | undefined } {
  const scanner = new Scanner(text)
  const nextName = (): string => {
    if (scanner.next.kind !== 'word' && scanner.next.kind !== 'name') throw scanner.unexpected('a name')
    return scanner.take().value
  }
  for (const word of ['SHOW', 'FLINK', 'JOB']) scanner.expect(word)
  const name = nextName()
  const key = scanner.accept('KEY', '(') ? [nextName()] : undefined
  if (key !== undefined) {
    while (scanner.accept(',')) key.push(nextName())
    scanner.expect(')', '"," or ")"')
  }
  if (scanner.accept('AS')) return { name, key, select: text.slice(scanner.next.position) }
  scanner.accept(';')
  if (key !== undefined || scanner.next.kind !== 'end') throw scanner.unexpected('AS and a SELECT')
  return { name, key, select: undefined }
}

async function fresh(
  context: ChildContext,
  db: AppendableDatabase,
  query: Pick<Subject, 'name' | 'key' | 'select'>
): Promise<Subject> {
  const tables = await tablesOf(context, db, query.select)
  if (tables.has(query.name))
    throw new SqlError('invalid', `The job would read its own output, ${query.name}. Choose another output topic.`)
  return { ...query, tables, options: {}, starts: [], progress: undefined }
}

async function existing(
  context: ChildContext,
  name: string,
  job: { readonly groupId: string; readonly config: QueryConfig }
): Promise<Subject> {
  const { kind, select, options, tables, starts, output } = job.config
  if (options.refreshMs !== undefined) throw untranslatable('a view with the option refresh')
  if (output.schemaId !== undefined) throw untranslatable(`an output with format = '${options.format}'`)
  if (options.key !== undefined) throw untranslatable('an output with the option key')
  // If a topic is read both as a stream and as a table, the group has only one offset per partition, which may be the
  // table's.
  if (kind === 'stream' && new Set(starts.map(({ topic }) => topic)).size < starts.length)
    throw untranslatable('the progress of a query that reads one topic both as a stream and as a table')
  const { length: partitions } = await rangesIn(context, name)
  if (kind === 'view' && partitions !== output.partitions) {
    const counts = `from ${output.partitions} to ${partitions} partitions`
    throw new SqlError(
      'unsupported',
      `The topic ${name} has grown ${counts}, so Flink would write its keys to different partitions than before.`
    )
  }
  const committed = await committedProgress(context, job)
  const offsets = new Map<string, number[]>()
  for (const { topic } of tables) {
    const found = committed.offsets.filter((position) => position.topic === topic)
    const ranges = await rangesIn(context, topic)
    offsets.set(
      topic,
      ranges.map((range) => found.find(({ partition }) => partition === range.partition)?.offset ?? 0)
    )
  }
  const isKnown = committed.offsets.length > 0 || (await rangesIn(context, name)).every(({ end }) => end === 0)
  if (!isKnown && kind === 'stream')
    throw new SqlError(
      'invalid',
      `The group of ${name} has no offsets, so Flink would repeat its output. Let the query process a record first.`
    )
  return {
    name,
    select,
    options,
    starts,
    tables: new Map(tables.map((table) => [table.topic, table])),
    key: kind === 'view' ? output.key : undefined,
    columns: output.columns,
    replacesView: kind === 'view',
    progress: committed.offsets.length === 0 ? undefined : { offsets, watermarkMs: committed.watermarkMs }
  }
}
