import { endOffsets, KafkaError, retry, selectPartitions } from '@gregor/client'
import type { AppendableDatabase } from '../../engine/database.ts'
import { SqlError } from '../../sql-error.ts'
import { rejectedTopicOf } from '../query-config.ts'
import { planStored } from '../rebuild/change.ts'
import { refreshRegularly } from '../refresh/refresh-loop.ts'
import { ledgerOf } from '../replay/ledger.ts'
import { carryOutRequest, type ReplayHost } from '../replay/replayer.ts'
import { Settler } from '../replay/settler.ts'
import { CommitLoop } from './commit-loop.ts'
import { RebuildNeeded } from './input-errors.ts'
import { InputGuard } from './input-guard.ts'
import { lastCheckpoint } from './last-checkpoint.ts'
import { checkStreamTopic, checkViewTopic, deletedOutput } from './output-checks.ts'
import { recordsSelect } from './output-rows.ts'
import { recordBytesMaxOf } from './record-size.ts'
import { restore } from './restore.ts'
import { stateCheck } from './state-limits.ts'
import { Stepper } from './stepper.ts'
import { encoderOf } from './stored-form.ts'
import type { QueryContext, TaskParts } from './task-parts.ts'
import { UpstreamColumns } from './upstream-columns.ts'

const OUTPUT_CHECK_INTERVAL_MS = 1000

/** Plans the job's query, and creates its empty tables. */
export async function openQuery(context: QueryContext, database: AppendableDatabase) {
  const { name, config } = context.job
  const plan = await planStored(database, config)
  const rowBytesMax = await recordBytesMaxOf(context, name)
  const encode = config.output.isAvro && encoderOf(config.output)
  const stepper = new Stepper(context, database, {
    plan,
    select: recordsSelect(plan, config.kind),
    rowBytesMax,
    encode
  })
  await stepper.createTables()
  const checkState = await stateCheck(context, plan, name)
  return { plan, database, stepper, checkState }
}

export interface ServeOptions {
  readonly keepsTrimmed: boolean
  readonly isDone?: () => boolean
}

/** Keeps the output of the job's query current, until the context stops or `isDone`. */
export async function serve(
  context: QueryContext,
  parts: TaskParts,
  { keepsTrimmed, isDone }: ServeOptions
): Promise<void> {
  const { job, task, stateTopic: topic, clock } = context
  const { name, config } = job
  const { committer, openDatabase } = parts
  if (config.migration !== undefined) throw new SqlError('unavailable', config.migration.reason)
  const last = await lastCheckpoint(context, { topic, task })
  if (last === undefined ? config.kind === 'view' && (await hasRecords(context)) : last.build !== config.build)
    throw new RebuildNeeded("The query's state does not belong to its definition.", { fromLog: true })
  const checkOutput = async (): Promise<void> => {
    const deleted = await deletedOutput(context, [name])
    if (deleted !== undefined) throw deleted
    await (config.kind === 'view' ? checkViewTopic : checkStreamTopic)(context, name, config.output)
  }
  if (config.options.refreshMs !== undefined) return refreshRegularly(context, parts, { last, checkOutput, isDone })
  const database = await openDatabase('state')
  try {
    const query = await openQuery(context, database)
    const { plan } = query
    const onProgress = (restoredPercent: number) => context.report({ phase: 'restoring', details: { restoredPercent } })
    const restored = await restore(context, database, {
      topic,
      task,
      state: plan.state,
      from: last?.stateFrom,
      onProgress
    })
    const upstream = new UpstreamColumns(context, plan, config.tables)
    await upstream.check()
    let outputCheckedAtMs = clock.monotonicMs()
    const checkCommit = async (): Promise<void> => {
      await upstream.check()
      if (config.kind === 'stream' || clock.monotonicMs() - outputCheckedAtMs < OUTPUT_CHECK_INTERVAL_MS) return
      await retry(context, checkOutput)
      outputCheckedAtMs = clock.monotonicMs()
    }
    const onStart = (host: ReplayHost) => carryOutRequest(context, committer, host)
    const guard = new InputGuard(context, { config, keepsTrimmed, checkOutput })
    const settler = await Settler.open(context, plan, ledgerOf(restored.checkpoint))
    const goal = isDone && { isReached: isDone }
    await new CommitLoop(context, { ...query, committer, restored, guard, settler, goal, checkCommit, onStart }).run()
  } catch (error) {
    await committer.abort()
    throw error instanceof KafkaError ? ((await deletedOutput(context, [name, rejectedTopicOf(name)])) ?? error) : error
  } finally {
    database.close()
  }
}

function hasRecords(context: QueryContext): Promise<boolean> {
  const { cluster, job } = context
  return retry(context, async () => {
    const ends = await endOffsets(cluster, selectPartitions(job.name, await cluster.topic(job.name)))
    return ends.some(({ partition, offset }) => offset > (job.config.output.logStarts?.[partition] ?? 0))
  })
}
