/** Chooses how a view is checked. Its own plan would repeat its own mistakes, so the plain SELECT decides where it can. */
import { plural } from '@gregor/base/format'
import { SelectFailed } from '../../syntax/engine-errors.ts'
import type { Query } from '../../syntax/tree.ts'
import { walk } from '../../syntax/walk.ts'
import type { Plan } from '../plan/plan.ts'
import { mayTie } from '../plan/stages/partials.ts'
import type { QueryConfig } from '../query-config.ts'
import type { Check, Checked } from './check-view.ts'
import { differenceCount } from './differences.ts'
import type { Reach } from './reach.ts'

export interface Outcome extends Checked {
  /** Whether the plan has run again, so that `rejected` is what a new query would reject. */
  readonly isReplayed: boolean
}

export interface Subject {
  readonly config: Pick<QueryConfig, 'options'>
  readonly plan: Plan
  readonly query: Query
  readonly hasRejected: boolean
  /** An earlier attempt, which has found differences. */
  readonly first: Checked | undefined
}

/** `run` compares the view with the result for `records`, or by default for all that the view has read. */
export async function checkContinuous(
  run: (method: Check['method'], records?: readonly Reach[]) => Promise<Checked>,
  { config, plan, query, hasRejected, first }: Subject
): Promise<Outcome> {
  const replay = async (): Promise<Outcome> => ({ ...(await run('plan')), isReplayed: true })
  const warned = (outcome: Outcome, warning: string): Outcome => ({ ...outcome, warnings: [warning] })
  if (!isOneTime(config, plan)) return replay()
  // Only the plan knows which records it rejects.
  const replayed = hasRejected || (first?.badRecords ?? 0) > 0 ? await replay() : undefined
  if (replayed !== undefined && replayed.failedRows > 0) return replayed
  let selected: Outcome
  try {
    const checked = await run(first === undefined ? 'select' : 'both', replayed?.accepted)
    selected = replayed
      ? { ...checked, rejected: replayed.rejected, isReplayed: true, warnings: [] }
      : { ...checked, isReplayed: false }
  } catch (error) {
    if (!(error instanceof SelectFailed)) throw error
    const warning = `As a one-time query, the SELECT fails: ${error.message} The view leaves out what fails, and so did the check.`
    return warned(replayed ?? (await replay()), warning)
  }
  // Two orders of the input show only two of the rows that tie, and the view may have a third.
  const open = differenceCount(selected) + selected.undecided
  if (first === undefined || open === 0 || !picksRows(query, plan)) return selected
  const own = replayed ?? (await replay())
  // Which record came first cannot be repeated, and release 0.3.0 broke ties in another way.
  if (differenceCount(own) > 0) return differenceCount(selected) === 0 ? selected : own
  return warned(
    own,
    `The SELECT chooses among rows that may tie, and as a one-time query it has chosen differently for ${plural(open, 'row')}. A new run of the query has confirmed the view's choice.`
  )
}

/** A one-time query has no added columns, no retention, and one position in each partition. */
const isOneTime = ({ options }: Subject['config'], { output, inputs }: Plan): boolean =>
  !output.addsRank &&
  !output.addsKey &&
  options.retentionMs === undefined &&
  new Set(inputs.map(({ table }) => table.topic)).size === inputs.length

function picksRows(query: Query, { inputs }: Plan): boolean {
  // Over the records of one topic, a view's arg_max takes the same row as a scan does.
  const isScan = inputs.length === 1 && inputs[0]!.role === 'stream'
  let picks = false
  walk(query, (node) => {
    const fields = node as {
      class?: string
      ref_type?: string
      function_name?: string
      distinct_on_targets?: unknown[]
    }
    picks ||=
      fields.class === 'WINDOW' ||
      fields.ref_type === 'ASOF' ||
      (fields.distinct_on_targets?.length ?? 0) > 0 ||
      (!isScan && mayTie({ name: fields.function_name?.toLowerCase() ?? '' }))
  })
  return picks
}
