import type { AppendableDatabase } from '../../engine/database.ts'
import { SqlError } from '../../sql-error.ts'
import { askBroker, type StoredQuery } from '../calls.ts'
import { currentFormat, rejectedTopicOf } from '../query-config.ts'
import { buildBeside } from '../rebuild/beside.ts'
import { LossRefused } from '../rebuild/loss.ts'
import { servedConfig } from '../rebuild/served-config.ts'
import { requestRebuild } from '../rebuild/request.ts'
import { requestMigration } from '../upgrade/migrate.ts'
import { upgradedContext } from '../upgrade/task.ts'
import { checkDeclarations } from './check-declarations.ts'
import { Committer } from './committer.ts'
import { failureText } from './failure-text.ts'
import { RebuildNeeded, TableTrimmed } from './input-errors.ts'
import { lastCheckpoint } from './last-checkpoint.ts'
import { recordBytesMaxOf } from './record-size.ts'
import { serve } from './serve.ts'
import type { QueryContext, TaskParts } from './task-parts.ts'

/** A changed job is restarted by its broker. If that has not happened after this time, the task ends by itself. */
const RESTART_MS_MAX = 30_000

/** Runs one task of a continuous query until the context stops. */
export async function runQueryTask(context: QueryContext, databases: Omit<TaskParts, 'committer'>): Promise<void> {
  const { name, config } = context.job
  if (config.version > currentFormat.version)
    throw new Error('The query was created by a newer version of Gregor. Upgrade this broker.')
  try {
    const writesWholeResult = config.next !== undefined || config.options.refreshMs !== undefined
    const committer = new Committer(context, {
      rejectedBytesMax: await recordBytesMaxOf(context, rejectedTopicOf(name)),
      timeoutMs: writesWholeResult ? (await askBroker(context, 'sql.timeLimits', null)).transactionMsMax : undefined
    })
    await Promise.all([committer.fence(), context.createStateTopic()])
    const parts = { committer, ...databases }
    await run(await upgradedContext(context, parts), parts)
    await context.pause(RESTART_MS_MAX)
  } catch (error) {
    if (error !== context.stopping.reason) throw new Error(failureText(error, context.stateTopic), { cause: error })
  }
}

async function run(context: QueryContext, parts: TaskParts): Promise<void> {
  const { config } = context.job
  await checkDeclarations(context, config.next?.config ?? config)
  if (config.next !== undefined) return replace(context, parts)
  if (config.migration === undefined) return serveOrRepair(context, parts)
  const database = await parts.openDatabase('build')
  await requestMigration(context, database).finally(() => database.close())
}

/** Builds the next definition, unless an earlier task has already switched to it, and then stores it as the job's. */
async function replace(context: QueryContext, parts: TaskParts): Promise<void> {
  const { name, revision, config: old } = context.job as StoredQuery
  const served = async () => servedConfig(old, await lastCheckpoint(context, { topic: context.stateTopic, task: 0 }))
  if ((await served()) === old) await buildBeside(context, parts)
  context.stopping.throwIfAborted()
  await askBroker(context, 'sql.amend', { name, revision, config: await served() })
}

async function serveOrRepair(context: QueryContext, parts: TaskParts, keepsTrimmed = false): Promise<void> {
  try {
    return await serve(context, parts, { keepsTrimmed })
  } catch (error) {
    if (!(error instanceof RebuildNeeded)) throw error
    const refusal = await repair(context, await parts.openDatabase('build'), error)
    if (refusal === undefined) return
    // Stopping would freeze totals that cannot be computed again. The query goes on, and reports the rows that it keeps.
    if (error instanceof TableTrimmed && refusal instanceof LossRefused) return serveOrRepair(context, parts, true)
    const isExplained = refusal.message.includes(error.message)
    throw isExplained ? refusal : new SqlError(refusal.kind, `${error.message} ${refusal.message}`)
  }
}

/** Returns the reason why the query cannot be rebuilt, if there is one. */
async function repair(
  context: QueryContext,
  database: AppendableDatabase,
  { message: reason, request }: RebuildNeeded
): Promise<SqlError | undefined> {
  try {
    await requestRebuild(context, database, context.job as StoredQuery, { ...request, reason })
    return undefined
  } catch (error) {
    if (error instanceof SqlError) return error
    throw error
  } finally {
    database.close()
  }
}
