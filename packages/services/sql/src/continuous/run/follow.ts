import type { ChildContext } from '@gregor/runtime/child'
import type { AppendableDatabase } from '../../engine/database.ts'
import { fitTables, type Tables } from '../../query/fit-tables.ts'
import { SqlError } from '../../sql-error.ts'
import { planQuery } from '../plan/plan-query.ts'
import type { QueryKind } from '../query-config.ts'
import { tablesOf } from '../tables-of.ts'
import { carryState, dropDiskTables } from '../widen/followed.ts'
import { planWider } from '../widen/wider-query.ts'
import { type Caller, followPlan, type Planned, type Resumed } from './follow-plan.ts'

/** Keeps the result of a SELECT current for one caller, until the context stops. It creates nothing in the cluster. */
export async function followQuery(
  context: ChildContext,
  database: AppendableDatabase,
  select: string,
  send: Caller['send']
): Promise<void> {
  const first = await planToFollow(database, select, await tablesOf(context, database, select))
  const { kind } = first
  const caller: Caller = { send, columns: '', hasRows: false }
  let { plan } = first
  let resumed: Resumed | undefined
  for (let stopped; (stopped = await followPlan(context, database, { plan, kind, caller }, resumed));) {
    const before = plan
    const described = new Map([...before.tables.values(), ...stopped.tables].map((table) => [table.topic, table]))
    try {
      plan = await planWider(database, { kind, select }, await fitTables(database, select, described))
      // Until a row has been sent, the query can simply start again.
      resumed = caller.hasRows ? { ...stopped, fill: await carryState(database, select, before, plan) } : undefined
    } catch (error) {
      throw error instanceof SqlError ? new SqlError(error.kind, `${stopped.reason} ${error.message}`) : error
    }
    await dropDiskTables(database, before)
  }
}

/** A followed query whose result has keys is planned as a view, so that its rows are updated at every step. */
async function planToFollow(database: AppendableDatabase, select: string, tables: Tables): Promise<Planned> {
  const planAs = async (kind: QueryKind) => ({ kind, plan: await planQuery(database, { kind, select }, tables) })
  const planned = await planAs('view').catch((refusal: unknown) =>
    planAs('stream').catch(() => {
      throw refusal
    })
  )
  // The top rows of a window are written only once, so they need no key.
  return planned.plan.output.addsRank ? planAs('stream').catch(() => planned) : planned
}
