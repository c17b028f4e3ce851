import { retry } from '@gregor/client'
import type { ChildContext } from '@gregor/runtime/child'
import type { Database } from '../../engine/database.ts'
import { parseSelect } from '../../syntax/parse.ts'
import { askBroker, type FoundQuery } from '../calls.ts'
import type { Plan } from '../plan/plan.ts'
import { kindText, type QueryConfig } from '../query-config.ts'
import { type Change, type Definition, planChange, planStored } from '../rebuild/change.ts'
import { ACCEPT_LOSS } from '../rebuild/loss.ts'
import { wholeMeaningOf } from '../rebuild/meaning.ts'
import { RebuildNeeded } from '../run/input-errors.ts'
import { checkViewTopic } from '../run/output-checks.ts'
import { optionsText } from './options.ts'
import type { CreateStatement } from './parse.ts'

/** A query that a statement replaces. */
export interface Replaced extends FoundQuery {
  /** The reason why the query or its build has stopped. */
  readonly error: string | undefined
  /** Whether the statement is the one that was last stored, apart from its layout. */
  readonly isRepeated: boolean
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
  return { ...found, error, isRepeated: wanted === stored }
}

/** Leaves out white space, comments and the case of keywords. */
async function textOf(database: Database, { select, options }: Pick<QueryConfig, 'select' | 'options'>) {
  const tree = await parseSelect(database, select).catch(() => select)
  return JSON.stringify([tree, optionsText(options)], (key, value: unknown) =>
    key === 'query_location' ? undefined : value
  )
}

/** Whether a repeated statement leaves the query alone, provided that its inputs have not changed. */
export const isSettled = ({ isRepeated, error, isOwn }: Replaced): boolean => isRepeated && error === undefined && isOwn

export function unchangedText({ job: { name, config } }: Replaced): string {
  const subject = `The ${kindText(config.kind)} ${name} already has this definition`
  return `${subject}${config.next === undefined ? '' : ', which is still being built'}, and was not changed.`
}

/** Returns undefined if the statement has nothing to do. */
export async function changeOf(
  context: ChildContext,
  database: Database,
  replaced: Replaced,
  { config, plan, hasOwnTopic }: { readonly config: Definition; readonly plan: Plan; readonly hasOwnTopic: boolean }
): Promise<Change | undefined> {
  const { name, config: old } = replaced.job
  if (old.next !== undefined && isSettled(replaced)) {
    const building = await planStored(database, old.next.config)
    if (wholeMeaningOf(building) === wholeMeaningOf(plan)) return undefined
  }
  const checkpoints = await askBroker(context, 'sql.checkpoints', { name })
  // A query that has failed for another reason keeps its state, even if the statement would accept a loss.
  const isSpoiled = replaced.error?.includes(ACCEPT_LOSS) === true && old.next === undefined
  const repairs = old.next?.isRepair === true && old.next.source === 'log'
  const rewritesRows = old.kind === 'view' && !(hasOwnTopic && (await isComplete(context, name, old)))
  const wanted = { config, plan, fromLog: isSpoiled || repairs, rewritesRows }
  const change = await planChange(context, database, { config: old, checkpoints }, wanted)
  if (!isSettled(replaced) || change.isInterrupted || old.next !== undefined || !hasOwnTopic || rewritesRows)
    return change
  // A script that still has `accept_loss` from an earlier change has not accepted what a new column would cost today.
  return change.isSame || (old.acceptedLoss && change.losses.length > 0) ? undefined : change
}

async function isComplete(context: ChildContext, name: string, { output }: QueryConfig): Promise<boolean> {
  try {
    await retry(context, () => checkViewTopic(context, name, output))
    return true
  } catch (error) {
    if (error instanceof RebuildNeeded) return false
    throw error
  }
}
