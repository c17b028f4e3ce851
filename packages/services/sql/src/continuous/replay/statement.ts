import { lateStreamAdvice } from '@gregor/admin/jobs/query-figures'
import { count } from '@gregor/base/format'
import type { ChildContext } from '@gregor/runtime/child'
import type { Database } from '../../engine/database.ts'
import { SqlError } from '../../sql-error.ts'
import { describeTable } from '../../tables/describe.ts'
import { askBroker, type QueryStatus, type StoredQuery } from '../calls.ts'
import { rejectedTopicOf } from '../query-config.ts'
import { planStored } from '../rebuild/change.ts'
import { LossRefused } from '../rebuild/loss.ts'
import { awaitBuild, requestRebuild } from '../rebuild/request.ts'
import { changedColumns } from '../run/upstream-columns.ts'
import type { Done } from '../statements/create.ts'
import { findQuery } from '../upgrade/upgraded.ts'
import { type Ledger, rejectedIn } from './ledger.ts'

const POLL_MS = 200
/** The share of `sql.query.timeout.ms` for which a statement waits for the tasks. A rebuild may need the rest. */
const WAIT_SHARE = 0.5

const records = (number: number): string => count(number, 'rejected record')
const total = (ledgers: readonly Ledger[], field: 'replayed' | 'rebuilt' | 'discarded' | 'failed'): number =>
  ledgers.reduce((sum, { replay }) => sum + (replay?.[field] ?? 0), 0)

/** `DISCARD REJECTED name`. */
export async function discardRejected(context: ChildContext, job: StoredQuery): Promise<Done> {
  requireRejecting(job)
  const discarded = total(await askTasks(context, job, 'discard'), 'discarded')
  const kept = `Their copies stay in ${rejectedTopicOf(job.name)}, but can no longer be replayed.`
  return { message: `Discarded ${records(discarded)} of ${job.name}.${discarded > 0 ? ` ${kept}` : ''}` }
}

/** `REPLAY name`. */
export async function replayRejected(context: ChildContext, database: Database, job: StoredQuery): Promise<Done> {
  const { name, config } = job
  const startMs = context.clock.monotonicMs()
  requireRejecting(job)
  const ledgers = await askTasks(context, job, 'replay')
  if (ledgers.some(({ replay }) => replay?.isDenied))
    throw new SqlError(
      'invalid',
      `The query's owner ${job.owner} may not read the rejected records. Grant Read on topic ${rejectedTopicOf(name)}.`
    )
  let [replayed, left] = [total(ledgers, 'replayed'), rejectedIn(ledgers)]
  const warnings: string[] = []
  if (config.kind === 'view' && left > total(ledgers, 'failed')) {
    try {
      const before = left
      left = await rebuild(context, database, name, startMs)
      replayed += Math.max(0, before - left)
    } catch (error) {
      if (!(error instanceof LossRefused)) throw error
      warnings.push(
        `Some records can only be counted by computing the view again, which would lose input. ${error.message}`
      )
    }
  }
  const rebuilt = total(ledgers, 'rebuilt')
  const them = rebuilt === 1 ? 'it' : 'them'
  if (rebuilt > 0)
    warnings.push(
      `${records(rebuilt)} needed no replay, because the stream's state has been rebuilt with ${them}. Results that were due before that rebuild lack ${them}.`
    )
  const late =
    config.kind === 'stream'
      ? ledgers.reduce((sum, { rejectedByCause }) => sum + (rejectedByCause?.['late'] ?? 0), 0)
      : 0
  if (left > late) {
    const last = ledgers.findLast(({ replay }) => replay?.lastFailure)?.replay?.lastFailure
    const reason =
      last === undefined ? `Their copies in ${rejectedTopicOf(name)} have expired` : `The last one is at ${last}`
    const retyped = await retypedColumns(context, database, job)
    const remedy =
      retyped.length === 0
        ? 'Fix the cause'
        : `The query still reads ${retyped.join(', ')} with an earlier type. Run its statement with CREATE OR REPLACE`
    warnings.push(
      `${reason}. ${remedy} and replay again, or accept the gap with \`gregor sql replay ${name} --discard\`.`
    )
  }
  if (late > 0)
    warnings.push(
      `${count(late, 'record')} came too late. ${left > late ? 'After the others are replayed,' : 'You can'} ${lateStreamAdvice(name)}.`
    )
  return { message: `Replayed ${records(replayed)} of ${name}. Still rejected: ${left}.`, warnings }
}

/** SHOW QUERIES counts the unreadable records of a refreshed view as rejected, but no copies of them exist. */
function requireRejecting({ name, config }: StoredQuery): void {
  if (config.options.refreshMs === undefined) return
  throw new SqlError(
    'invalid',
    `${name} is a refreshed view, so it has nothing to replay or discard: each refresh reads all of its input, with NULL for what it cannot read. The input's column _error has the reasons. Give the input columns that fit with CREATE TABLE or a schema, and run the view's statement with CREATE OR REPLACE.`
  )
}

/** Names the columns that the query reads, and whose declaration or schema has changed since it was stored. */
async function retypedColumns(context: ChildContext, database: Database, { config }: StoredQuery): Promise<string[]> {
  const plan = await planStored(database, config)
  const names: string[] = []
  for (const table of config.tables) {
    // This is only advice, and the caller need not have access to the inputs.
    const now = await describeTable(context, table.topic).catch(() => undefined)
    if (now === undefined || (now.inferred !== undefined && !table.isDeclared)) continue
    names.push(...changedColumns(plan, table, now).retyped.map((name) => `${table.topic}.${name}`))
  }
  return names
}

/** Returns the number of records that the rebuilt view rejects. */
async function rebuild(context: ChildContext, database: Database, name: string, startMs: number): Promise<number> {
  const job = (await findQuery(context, database, name))?.job
  if (job === undefined) throw changedMeanwhile(name)
  const id = await requestRebuild(context, database, job, { reason: 'Rejected records are replayed.', fromLog: true })
  const { statementMsMax } = await askBroker(context, 'sql.timeLimits', null)
  const isBuilt = async (): Promise<boolean> => id === undefined || (await awaitBuild(context, name, id))
  while (!(await isBuilt()))
    if (context.stopping.aborted || context.clock.monotonicMs() - startMs > WAIT_SHARE * statementMsMax)
      throw stillRunning(name, 'replay')
  return rejectedIn(await askBroker(context, 'sql.checkpoints', { name }))
}

/**
 * Stores a request in the job's config, which restarts its tasks, and returns their ledgers when they have all carried
 * it out. The tasks go on if the statement is cancelled.
 */
async function askTasks(context: ChildContext, job: StoredQuery, action: 'replay' | 'discard'): Promise<Ledger[]> {
  const { name, revision, config, taskCount } = job
  const { statementMsMax } = await askBroker(context, 'sql.timeLimits', null)
  const deadlineMs = context.clock.monotonicMs() + WAIT_SHARE * statementMsMax
  if (job.target !== 'running') throw notRunning(name)
  if (config.next !== undefined)
    throw new SqlError(
      'invalid',
      `${name} is being built again from its input. Run the statement when SHOW QUERIES shows it as running.`
    )
  const hasDone = (ledgers: readonly Ledger[], wanted: string): boolean =>
    ledgers.filter(({ replay }) => replay?.id === wanted && replay.isDone).length === taskCount
  const before = await askBroker(context, 'sql.checkpoints', { name })
  if (rejectedIn(before) === 0 && (action === 'replay' || before.every(({ lostRows }) => !lostRows))) return []
  const { replay: earlier, build } = config
  const isPending = earlier?.action === action && earlier.build === build && !hasDone(before, earlier.id)
  const id = isPending ? earlier.id : context.newId()
  // The request is stored even if it is pending, because that checks the caller's permission and ends a backoff.
  await askBroker(context, 'sql.amend', { name, revision, config: { ...config, replay: { id, action, build } } })
  while (context.clock.monotonicMs() < deadlineMs && !context.stopping.aborted) {
    await context.pause(POLL_MS)
    const status = await askBroker(context, 'sql.status', { name })
    const ledgers = await askBroker(context, 'sql.checkpoints', { name })
    if (hasDone(ledgers, id)) return ledgers
    if (status === null || (status.config.replay?.id !== id && status.config.build === build))
      throw changedMeanwhile(name)
    // A replayed record can make the query rebuild itself, for example with a wider column.
    if (status.config.build !== build) return askAgain(context, name, action)
    requireProgress(status)
  }
  throw stillRunning(name, action)
}

async function askAgain(context: ChildContext, name: string, action: 'replay' | 'discard'): Promise<Ledger[]> {
  const job = (await askBroker(context, 'sql.query', { name }))?.job
  if (job === undefined || action === 'discard') throw changedMeanwhile(name)
  return askTasks(context, job, action)
}

function requireProgress({ name, state, error }: QueryStatus): void {
  if (state === 'paused') throw notRunning(name)
  if (state === 'failed')
    throw new SqlError('invalid', `${name} has failed, and will carry out the request when it runs again. ${error}`)
}

const notRunning = (name: string): SqlError =>
  new SqlError('invalid', `${name} is paused. Resume it first, with \`gregor jobs resume ${name}\`.`)
const changedMeanwhile = (name: string): SqlError =>
  new SqlError('invalid', `Another statement has changed or dropped ${name} in the meantime. Run this one again.`)
const stillRunning = (name: string, action: 'replay' | 'discard'): SqlError =>
  new SqlError(
    'limit',
    `${action === 'replay' ? 'The replay' : 'Discarding the rejected records'} of ${name} has not finished yet, and goes on in the background. SHOW QUERIES shows how many records are still rejected.`
  )
