import { count } from '@gregor/base/format'
import type { ChildContext } from '@gregor/runtime/child'
import type { Database } from '../../engine/database.ts'
import { parseSelect } from '../../syntax/parse.ts'
import { askBroker, type FoundQuery } from '../calls.ts'
import type { Plan } from '../plan/plan.ts'
import { kindText, type QueryConfig, rejectedTopicOf } from '../query-config.ts'
import { type Change, type Definition, planChange, planIfValid, planStored } from '../rebuild/change.ts'
import { ACCEPT_LOSS } from '../rebuild/loss.ts'
import { wholeMeaningOf } from '../rebuild/meaning.ts'
import { rejectedIn } from '../replay/ledger.ts'
import { lacksRows } from '../run/output-checks.ts'
import { changeOfResults } from '../widen/earlier-results.ts'
import { conversionsOf } from '../widen/state-conversion.ts'
import { hasWiderInputs } from '../widen/wider-inputs.ts'
import { optionsText } from './options.ts'
import type { CreateStatement } from './parse.ts'

/** A query that a statement replaces. */
export interface Replaced extends FoundQuery {
  /** The reason why the query or its build has stopped. */
  readonly error: string | undefined
  /** Whether the statement is the one that was last stored, apart from its layout. */
  readonly isRepeated: boolean
  /** Whether the statement accepts what it costs a stream to drop the rows of a trimmed table. A view has VERIFY for that. */
  readonly dropsTrimmed: boolean
}

export async function replacedBy(
  context: ChildContext,
  database: Database,
  statement: CreateStatement,
  found: FoundQuery
): Promise<Replaced> {
  const { config } = found.job
  const status = await askBroker(context, 'sql.status', { name: statement.name })
  const error = status?.state === 'failed' ? (status.error ?? '') : undefined
  const [wanted, stored] = [await textOf(database, statement), await textOf(database, config.next?.config ?? config)]
  const dropsTrimmed = config.kind === 'stream' && statement.acceptsLoss === true && !!status?.details['trimmedTable']
  return { ...found, error, isRepeated: wanted === stored, dropsTrimmed }
}

/** Leaves out white space, comments and the case of keywords. */
async function textOf(database: Database, { select, options }: Pick<QueryConfig, 'select' | 'options'>) {
  const tree = await parseSelect(database, select).catch(() => select)
  return JSON.stringify([tree, optionsText(options)], (key, value: unknown) =>
    key === 'query_location' ? undefined : value
  )
}

/** Whether a repeated statement leaves the query alone, provided that its inputs have not changed. */
export const isSettled = ({ isRepeated, error, isOwn, dropsTrimmed }: Replaced): boolean =>
  isRepeated && error === undefined && isOwn && !dropsTrimmed

export function unchangedText({ job: { name, config } }: Replaced): string {
  const subject = `The ${kindText(config.kind)} ${name} already has this definition`
  return `${subject}${config.next === undefined ? '' : ', which is still being built'}, and was not changed.`
}

export interface Replacement extends Change {
  /** Whether the statement is that of the served query, and only the columns that it reads may be wider. */
  readonly isWidened: boolean
}

/** Returns undefined if the statement has nothing to do. */
export async function changeOf(
  context: ChildContext,
  database: Database,
  replaced: Replaced,
  { config, plan, hasOwnTopic }: { readonly config: Definition; readonly plan: Plan; readonly hasOwnTopic: boolean }
): Promise<Replacement | undefined> {
  const { name, config: old } = replaced.job
  const isBuilding = async (): Promise<boolean> =>
    old.next !== undefined && wholeMeaningOf(await planStored(database, old.next.config)) === wholeMeaningOf(plan)
  if (isSettled(replaced) && (await isBuilding())) return undefined
  const checkpoints = await askBroker(context, 'sql.checkpoints', { name })
  // A query that has failed for another reason keeps its state, even if the statement would accept a loss.
  const needsLoss = replaced.error?.includes(ACCEPT_LOSS) === true
  const stateHasFailed = needsLoss && ['state', 'conversion'].includes(old.next?.source ?? '') && (await isBuilding())
  const isSpoiled = stateHasFailed || ((needsLoss || replaced.dropsTrimmed) && old.next === undefined)
  const repairs = old.next?.isRepair === true && old.next.source === 'log'
  const movesRows = (config.options.partitions ?? old.output.partitions) !== old.output.partitions
  const rewritesRows = old.kind === 'view' && (!hasOwnTopic || movesRows || (await lacksRows(context, name, old)))
  const wanted = { config, plan, fromLog: isSpoiled || repairs, rewritesRows }
  const served = { config: old, checkpoints }
  const narrower = await narrowerPlan(database, old, config, plan)
  let change = { ...(await planChange(context, database, served, wanted)), isWidened: narrower !== undefined }
  // A build from a whole input is better than a conversion, because it also takes in the rejected records.
  if (change.source === 'log' && change.losses.length > 0) {
    const converts =
      narrower !== undefined &&
      !rewritesRows &&
      !stateHasFailed &&
      conversionsOf(narrower, plan) !== undefined &&
      (await changeOfResults(database, config.select, [narrower, plan])) === undefined
    if (converts)
      change = { ...change, ...(await planChange(context, database, served, { ...wanted, isWidened: true })) }
    const rejected = rejectedIn(checkpoints)
    if (change.source === 'log' && old.kind === 'view' && rejected > 0)
      change = { ...change, losses: change.losses.toSpliced(1, 0, givenUpText(name, rejected)) }
  }
  if (!isSettled(replaced) || change.isInterrupted || old.next !== undefined || !hasOwnTopic || rewritesRows)
    return change
  // A script that still has `accept_loss` from an earlier change has not accepted what a new column would cost today.
  return change.isSame || (old.acceptedLoss && change.losses.length > 0) ? undefined : change
}

const givenUpText = (name: string, rejected: number): string =>
  `The view has ${count(rejected, 'rejected record')}. A new build gives up those that the input no longer has: their copies stay in ${rejectedTopicOf(name)}, but cannot be replayed.`

/** Returns the plan of the served query, if the new one differs from it at most by wider input columns. */
async function narrowerPlan(database: Database, old: QueryConfig, config: Definition, plan: Plan) {
  if ((await textOf(database, old)) !== (await textOf(database, config))) return undefined
  const oldPlan = await planIfValid(database, old)
  return oldPlan !== undefined && hasWiderInputs(oldPlan, plan) ? oldPlan : undefined
}
