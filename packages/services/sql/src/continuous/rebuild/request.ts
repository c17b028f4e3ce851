import type { ChildContext } from '@gregor/runtime/child'
import type { Database } from '../../engine/database.ts'
import { SqlError } from '../../sql-error.ts'
import { askBroker, type StoredQuery } from '../calls.ts'
import type { QueryConfig } from '../query-config.ts'
import type { RebuildRequest } from '../run/input-errors.ts'
import { currentOutput, lacksRows } from '../run/output-checks.ts'
import { canWiden, outputFor, planWith } from '../widen/wider-query.ts'
import { configAfter, planChange } from './change.ts'
import { LossRefused } from './loss.ts'

const POLL_MS = 100
/** Most builds end within this time, so the next statement of a script can use the new columns. */
const WAIT_MS_MAX = 10_000

/**
 * Makes a query compute its SELECT again, while its present result is served. Returns the id of the build, or undefined
 * if the query can continue without one. Throws `LossRefused` if the result would lack input that has been deleted.
 */
export async function requestRebuild(
  context: ChildContext,
  database: Database,
  { name, revision, config: old }: Pick<StoredQuery, 'name' | 'revision'> & { readonly config: QueryConfig },
  { reason, tables: changed = [], acceptsLoss = false, fromLog, rewritesRows = false }: RebuildRequest
): Promise<string | undefined> {
  if (old.next !== undefined && !old.next.isRepair)
    throw new SqlError('invalid', `A new definition of ${name} is being built. SHOW QUERIES shows its state.`)
  const { config: definition, plan } = await planWith(database, old, changed)
  const served = { config: old, checkpoints: await askBroker(context, 'sql.checkpoints', { name }) }
  const isWidened = changed.length > 0 && (await canWiden(database, served, plan))
  // The new config takes the topic as it is now, so a loss of rows would never be noticed again.
  const place = await currentOutput(context, name, old)
  const wanted = {
    config: definition,
    plan,
    isWidened,
    fromLog: fromLog ?? (changed.length > 0 && !isWidened),
    rewritesRows: rewritesRows || (await lacksRows(context, name, old))
  }
  const { source, starts, losses } = await planChange(context, database, served, wanted)
  if (losses.length > 0 && !acceptsLoss) throw new LossRefused(old.kind, losses)
  const output = { ...(await outputFor(context, name, old, plan.output)), ...place }
  const id = context.newId()
  const build = { id, source, reason, acceptsLoss, isRepair: true }
  const config = configAfter(old, { ...wanted.config, starts, output }, build)
  // Storing the same config again would restart the query without a pause, only to fail in the same way.
  if (JSON.stringify(config) === JSON.stringify(old))
    throw new SqlError('invalid', 'Computing the query again would change nothing.')
  await askBroker(context, 'sql.amend', { name, revision, config })
  return source && id
}

/** Waits for a build, but not for long. Returns whether its result is served. Throws if it has failed. */
export async function awaitBuild(context: ChildContext, name: string, id: string): Promise<boolean> {
  const { statementMsMax } = await askBroker(context, 'sql.timeLimits', null)
  const deadlineMs = context.clock.monotonicMs() + Math.min(WAIT_MS_MAX, statementMsMax / 3)
  while (context.clock.monotonicMs() < deadlineMs && !context.stopping.aborted) {
    await context.pause(POLL_MS)
    const status = await askBroker(context, 'sql.status', { name })
    if (status?.config.build === id) return true
    if (status?.config.next?.config.build !== id)
      throw new SqlError('invalid', `Another statement has changed or dropped ${name} in the meantime.`)
    // Until the task has restarted, the error may be that of the served definition.
    const { building, error } = status.details
    if (building !== undefined && typeof error === 'string') throw new SqlError('invalid', error)
  }
  return false
}
