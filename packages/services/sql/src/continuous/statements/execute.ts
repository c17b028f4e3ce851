import { queryNotes } from '@gregor/admin/health/check-queries'
import type { ChildContext } from '@gregor/runtime/child'
import type { AppendableDatabase } from '../../engine/database.ts'
import { isFlinkStatement, showFlinkJob } from '../../flink/statement.ts'
import { SqlError } from '../../sql-error.ts'
import { createTableText, isTableStatement, runTableStatement } from '../../tables/declared/statements.ts'
import { askBroker } from '../calls.ts'
import type { Computing } from '../compare/check-view.ts'
import { kindText, rejectedTopicOf } from '../query-config.ts'
import { discardRejected, replayRejected } from '../replay/statement.ts'
import { askToList, type ListedQuery } from '../standstill.ts'
import type { Answer, Listing } from './outcome.ts'
import { createQuery, type Done } from './create.ts'
import { DRY_RUN, previewCreate } from './dry-run.ts'
import { createText, type DropStatement, parseStatement } from './parse.ts'
import { readersOf } from './readers.ts'
import { isChange } from './scanner.ts'
import { verifyStatement } from './verify.ts'

export interface Means extends Computing {
  readonly isDryRun: boolean
}

/** Runs a statement for which `isContinuousStatement` is true. */
export async function executeStatement(
  context: ChildContext,
  database: AppendableDatabase,
  text: string,
  means: Means
): Promise<Answer> {
  if (isFlinkStatement(text)) return listingOf(await showFlinkJob(context, database, text))
  if (isTableStatement(text)) {
    const result = means.isDryRun && isChange(text) ? notRun : await runTableStatement(context, text)
    return typeof result === 'string' ? listingOf([result]) : result
  }
  const statement = parseStatement(text)
  if (statement.type === 'verify')
    return verifyStatement(context, database, means, { ...statement, repairs: statement.repairs && !means.isDryRun })
  if (means.isDryRun && statement.type === 'create') return previewCreate(context, database, means, statement)
  if (means.isDryRun && isChange(text)) return notRun
  if (statement.type === 'create') return createQuery(context, database, statement)
  if (statement.type === 'drop') return dropQuery(context, statement)
  if (statement.type === 'show-queries') {
    const queries = await askToList(context, 'sql.listQueries', null)
    return {
      columns: queryColumns.map(([name, type]) => ({ name, type })),
      rows: queries.map((query) => queryColumns.map(([, , valueOf]) => valueOf(query) ?? null))
    }
  }
  const { name, namePosition } = statement
  const job = (await askBroker(context, 'sql.query', { name }))?.job
  if (statement.type !== 'show-create') {
    if (job === undefined) throw unknownQuery(name, namePosition)
    return statement.type === 'replay' ? replayRejected(context, database, job) : discardRejected(context, job)
  }
  const created = job ? createText(name, job.config.next?.config ?? job.config) : await createTableText(context, name)
  if (created === undefined) throw unknownQuery(name, namePosition)
  return listingOf([created])
}

const notRun = { message: `The statement was not run. ${DRY_RUN}` }

const listingOf = (statements: readonly string[]): Listing => ({
  columns: [{ name: 'statement', type: 'VARCHAR' }],
  rows: statements.map((statement) => [statement])
})

const queryColumns: readonly (readonly [name: string, type: string, valueOf: (query: ListedQuery) => unknown])[] = [
  ['name', 'VARCHAR', ({ name }) => name],
  ['kind', 'VARCHAR', ({ config }) => kindText(config.kind)],
  ['state', 'VARCHAR', ({ state }) => state],
  ['lag', 'BIGINT', ({ lag }) => lag],
  ['watermark', 'TIMESTAMP', ({ details }) => details['watermark']],
  ['state_bytes', 'BIGINT', ({ details }) => details['stateBytes']],
  ['rejected', 'BIGINT', ({ details }) => details['badRecords'] ?? details['rejectedRecords']],
  // A job remembers its last error after it has recovered.
  ['error', 'VARCHAR', ({ state, error, details }) => (state === 'running' ? null : (details['paused'] ?? error))],
  ['warning', 'VARCHAR', (query) => [...query.upstream, ...queryNotes(query)].join('; ') || null]
]

async function dropQuery(
  context: ChildContext,
  { name, kind, mayBeMissing, namePosition }: DropStatement
): Promise<Done> {
  const job = (await askBroker(context, 'sql.query', { name }))?.job
  if (job === undefined && mayBeMissing)
    return { message: `There is no ${kindText(kind)} ${name}, so nothing was dropped.` }
  if (job === undefined) throw unknownQuery(name, namePosition)
  const actual = kindText(job.config.kind)
  if (job.config.kind !== kind)
    throw new SqlError('invalid', `${name} is a ${actual}. Use DROP ${actual.toUpperCase()} ${name}.`, namePosition)
  const readers = await readersOf(context, name)
  await askBroker(context, 'sql.drop', { name })
  const topics = `${name} and ${rejectedTopicOf(name)}`
  return {
    message: `Dropped the ${actual} ${name}. The topics ${topics} are kept; \`gregor topics delete\` removes them.`,
    warnings: readers.map(
      (reader) => `The query ${reader.name} reads ${name}, and will receive no more records from it.`
    )
  }
}

const unknownQuery = (name: string, position: number): SqlError =>
  new SqlError('not-found', `There is no continuous query ${name}. SHOW QUERIES lists them.`, position)
