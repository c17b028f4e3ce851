import type { Database } from '../../engine/database.ts'
import { SqlError } from '../../sql-error.ts'
import { parseSelect, sqlOf, sqlOfExpression } from '../../syntax/parse.ts'
import { isFirstOrLast } from '../../syntax/record-order.ts'
import type { FunctionCall } from '../../syntax/tree.ts'
import { expressionsIn } from '../../syntax/walk.ts'
import { askBroker, type StoredQuery } from '../calls.ts'
import type { Plan } from '../plan/plan.ts'
import type { QueryConfig } from '../query-config.ts'
import { configAfter, planChange, planStored } from '../rebuild/change.ts'
import { LossRefused } from '../rebuild/loss.ts'
import type { Checkpoint } from '../run/checkpoint.ts'
import { currentOutput } from '../run/output-checks.ts'
import type { QueryContext } from '../run/task-parts.ts'
import { type Move, movesOf } from './mapping.ts'

/**
 * Stores the build that migrates the job's query. If the query can neither be computed again nor keep its state, this
 * throws and stores nothing, so that release 0.3.0 could still run it.
 */
export async function requestMigration(context: QueryContext, database: Database): Promise<void> {
  const { name, revision, config: old } = context.job as StoredQuery
  const checkpoints = await askBroker(context, 'sql.checkpoints', { name })
  let config = old
  let plan = await planStored(database, config)
  const { losses } = await planChange(context, database, { config, checkpoints }, { config, plan })
  if (losses.length > 0) {
    config = { ...config, select: await inArrivalOrder(database, config.select) }
    plan = await planStored(database, config)
    requireMoves(config, plan, checkpoints[0], new LossRefused(config.kind, losses))
  }
  const output = { ...old.output, ...(await currentOutput(context, name, old)) }
  const next = { ...config, hasState: plan.state.length > 0, output }
  const build = { id: context.newId(), reason: old.migration!.reason, acceptsLoss: false, isRepair: true }
  await askBroker(context, 'sql.amend', {
    name,
    revision,
    config: configAfter(old, next, { ...build, source: 'migration' })
  })
}

export function requireMoves(config: QueryConfig, plan: Plan, checkpoint: Checkpoint | undefined, loss: Error): Move[] {
  if (checkpoint === undefined) throw loss
  const { reason, obstacle } = config.migration!
  const moves = movesOf(config, plan, checkpoint.state)
  if (obstacle === undefined && moves.ok) return moves.value
  const why = moves.ok ? obstacle : (obstacle ?? moves.error)
  throw new SqlError('invalid', `${reason} Its state cannot be converted, because ${why}. ${loss.message}`)
}

/**
 * The saved rows have no offsets, by which `first()` and `last()` now choose. With the name of their schema, they are
 * DuckDB's own functions, as in release 0.3.0.
 */
export async function inArrivalOrder(database: Database, select: string): Promise<string> {
  const query = await parseSelect(database, select)
  const calls = expressionsIn(query).filter(isFirstOrLast)
  if (calls.length === 0) return select
  // A column without an alias is named after its expression.
  for (const item of query.type === 'SELECT_NODE' ? query.select_list : [])
    if (item.alias === '' && expressionsIn(item).some(isFirstOrLast))
      Object.assign(item, { alias: await sqlOfExpression(database, item) })
  for (const call of calls) {
    const template = await parseSelect(database, `SELECT main.${call.function_name}(1)`)
    const { schema, qualified_name } = expressionsIn(template)[0] as FunctionCall
    Object.assign(call, { schema, qualified_name })
  }
  return sqlOf(database, query)
}
