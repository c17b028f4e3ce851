import { sizeText } from '@gregor/base/format'
import { KafkaError, RecordRejectedError, retry, unlessFailed } from '@gregor/client'
import type { TaskContext } from '@gregor/jobs'
import { ErrorCode } from '@gregor/protocol'
import type { AppendableDatabase } from '../../engine/database.ts'
import { SqlError } from '../../sql-error.ts'
import { askBroker } from '../calls.ts'
import { planQuery } from '../plan/plan-query.ts'
import { type QueryConfig, rejectedTopicOf, storedTablesOf, storedTextOf } from '../query-config.ts'
import { CommitLoop } from './commit-loop.ts'
import { Committer } from './committer.ts'
import { InputLostError } from './input-errors.ts'
import { recordsSelect } from './output-rows.ts'
import { restore } from './restore.ts'
import { isOutOfMemory, Stepper } from './stepper.ts'

/** The batch header, the record's own fields, and a schema id. */
const RECORD_OVERHEAD_BYTES = 128

/** Runs one task of a continuous query until the context stops. */
export async function runQueryTask(
  context: TaskContext<QueryConfig>,
  openDatabase: () => Promise<AppendableDatabase>
): Promise<void> {
  const { config } = context.job
  if (config.version > 3) throw new Error('The query was created by a newer version of Gregor. Upgrade this broker.')
  const database = await openDatabase()
  try {
    await run(context, database)
  } catch (error) {
    if (error instanceof InputLostError) {
      const effect = config.hasState || config.kind === 'view' ? 'compute it again from' : 'continue with'
      throw new Error(
        `${error.message} To ${effect} the remaining records, run the query's statement again with CREATE OR REPLACE.`,
        { cause: error }
      )
    }
    if (isOutOfMemory(error))
      throw new Error('The query exceeded its memory limit. Raise gregor.jobs.memory.max.bytes.', {
        cause: error
      })
    if (error instanceof RecordRejectedError && error.topic === context.stateTopic)
      throw new Error(
        "A row of the query's state is too large to be saved. Store less data per key, for example by using shorter lists.",
        { cause: error }
      )
    if (error !== context.stopping.reason) throw error
  } finally {
    database.close()
  }
}

async function run(context: TaskContext<QueryConfig>, database: AppendableDatabase): Promise<void> {
  const { job, task, stateTopic } = context
  const { name, config } = job
  const bytesMaxOf = async (topic: string) =>
    (await askBroker(context, 'sql.messageBytesMax', { topic })) - RECORD_OVERHEAD_BYTES
  await checkOutput(context)
  const committer = new Committer(context, await bytesMaxOf(rejectedTopicOf(name)))
  const tables = storedTablesOf(config)
  const [plan] = await Promise.all([
    planQuery(database, storedTextOf(config), tables),
    committer.fence(),
    context.createStateTopic()
  ])
  const stepper = new Stepper(context, database, {
    plan,
    select: recordsSelect(plan, config.kind),
    rowBytesMax: await bytesMaxOf(name)
  })
  await stepper.createTables()
  const onProgress = (restoredPercent: number) => context.report({ phase: 'restoring', details: { restoredPercent } })
  const restored = await restore(context, database, { topic: stateTopic, task, state: plan.state, onProgress })
  const stateBytesMax = await askBroker(context, 'sql.stateBytesMax', null)
  const checkState = (bytes: number): void => {
    if (bytes <= stateBytesMax) return
    const sizes = `${sizeText(bytes)}, and sql.state.max.bytes allows ${sizeText(stateBytesMax)}`
    const ways = `Raise that setting, limit the state with a window or the retention option, or move the query to Flink with \`gregor sql flink ${name}\`.`
    throw new SqlError('limit', `The query's state has grown to ${sizes}. ${ways}`)
  }
  try {
    if (restored.checkpoint === undefined && config.kind === 'view') await committer.clearView()
    await new CommitLoop(context, {
      plan,
      database,
      stepper,
      committer,
      restored,
      checkState,
      checkOutput: () => checkOutput(context)
    }).run()
  } catch (error) {
    await committer.abort()
    throw error instanceof KafkaError ? ((await deletedOutput(context)) ?? error) : error
  }
}

/** Fails if a view's topic was recreated. A view writes only changes, so the new topic would stay incomplete. */
async function checkOutput(context: TaskContext<QueryConfig>): Promise<void> {
  const { name, config } = context.job
  if (config.kind !== 'view') return
  const { topics } = await retry(context, () => context.cluster.metadata([name]))
  const { topicId, partitions } = topics[0]!
  if (partitions.length === 0 || topicId === config.output.topicId) return
  throw new SqlError(
    'invalid',
    `Topic ${name} was recreated. To fill it again, run the view's statement with CREATE OR REPLACE.`
  )
}

/** To a producer, a deleted topic just looks like a partition without a leader, so check the metadata. */
async function deletedOutput({ cluster, job }: TaskContext<QueryConfig>): Promise<SqlError | undefined> {
  const metadata = await unlessFailed(cluster.metadata([job.name, rejectedTopicOf(job.name)]))
  const deleted = metadata?.topics.find(({ errorCode }) => errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  const advice = 'Drop the query, or run its statement again with CREATE OR REPLACE.'
  return deleted && new SqlError('not-found', `The query cannot write to ${deleted.name}, which was deleted. ${advice}`)
}
