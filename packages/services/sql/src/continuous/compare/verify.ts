import { isDeepStrictEqual } from 'node:util'
import { plural } from '@gregor/base/format'
import type { ChildContext } from '@gregor/runtime/child'
import type { Database } from '../../engine/database.ts'
import { SqlError } from '../../sql-error.ts'
import { functionKinds } from '../../syntax/analysis/functions.ts'
import { SelectFailed } from '../../syntax/engine-errors.ts'
import { parseSelect } from '../../syntax/parse.ts'
import type { Query } from '../../syntax/tree.ts'
import { walk } from '../../syntax/walk.ts'
import type { Plan } from '../plan/plan.ts'
import { type QueryConfig, rejectedTopicOf } from '../query-config.ts'
import { leftOutOf } from '../replay/ledger.ts'
import { planStored } from '../rebuild/change.ts'
import { dependenceOf, lossesOf, lossText } from '../rebuild/loss.ts'
import { compactionLosses, surveyInputs } from '../rebuild/survey.ts'
import type { RefreshCheckpoint } from '../refresh/refresh.ts'
import type { Checkpoint } from '../run/checkpoint.ts'
import { recordBytesMaxOf } from '../run/record-size.ts'
import { followsTrims, trimmedText } from '../run/trimmed-tables.ts'
import { activityText } from '../standstill.ts'
import { upgradedConfig } from '../upgrade/upgraded.ts'
import { askToCompare, type ViewAtPoint } from './calls.ts'
import { type Check, type Checked, checkView, type Computing, undecidedText } from './check-view.ts'
import { volatilityOf } from './clock.ts'
import { differenceCount, type Differences } from './differences.ts'
import { readView } from './held-records.ts'
import { narrowed, presentReach, type Reach } from './reach.ts'

export interface Verified extends Differences {
  readonly job: ViewAtPoint['job']
  /** The reasons why the rows could differ from the SELECT although the view is right. Empty if none differs. */
  readonly doubts: readonly string[]
  /** What a reader must know about the extent of the check. */
  readonly warnings: readonly string[]
  readonly rejected: number
  readonly failedRows: number
  /** The partitions of tables whose deleted records are still in the view's state. */
  readonly trimmed: string | undefined
}

interface Attempt extends ViewAtPoint, Checked {
  readonly checkpoint: Checkpoint
  readonly plan: Plan
  readonly method: Check['method']
  readonly isBehindTable: boolean
  readonly trimmed: string | undefined
}

/** Compares a view with its SELECT over the input that the view had read at one moment. */
export async function verifyView(
  context: ChildContext,
  database: Database,
  computing: Computing,
  name: string
): Promise<Verified> {
  const attempt = (first?: Attempt) => attemptAt(context, database, computing, { name, first })
  const first = await attempt()
  // Compaction may have removed a record that was current at the first point. The second attempt also allows for ties.
  const last = differenceCount(first) === 0 ? first : await attempt(first)
  const { job, checkpoint, undecided } = last
  const rejected = Math.max(leftOutOf(checkpoint), last.rejected)
  const isStalled = isDeepStrictEqual(first.checkpoint.partitions, checkpoint.partitions)
  // The query may have failed during the comparison, so its state is looked up afterwards.
  const { upstream, ...activity } = await askToCompare(context, 'sql.viewActivity', { name })
  const standstill = activityText(activity)
  const warnings = [
    standstill !== undefined && `${standstill} It was checked against the input that it had read by its last commit.`,
    ...upstream.map((note) => `The view ${note}.`),
    rejected > 0 &&
      `The view leaves out ${plural(rejected, 'rejected record')}, and so did the check. See the topic ${rejectedTopicOf(name)}.`,
    undecided > 0 && undecidedText(undecided),
    ...last.warnings
  ].filter((text) => text !== false)
  const doubts = differenceCount(last) === 0 ? [] : await doubtsAbout(context, last, isStalled)
  return { ...last, job, doubts, warnings, rejected }
}

async function attemptAt(
  context: ChildContext,
  database: Database,
  computing: Computing,
  { name, first }: { readonly name: string; readonly first: Attempt | undefined }
): Promise<Attempt> {
  const stored = await askToCompare(context, 'sql.viewPoint', { name })
  const config = await upgradedConfig(
    context,
    database,
    stored.job.config,
    stored.checkpoint ? [stored.checkpoint] : []
  )
  if (config.migration !== undefined)
    throw new SqlError('unavailable', `${config.migration.reason} SHOW QUERIES shows its state.`)
  const point = { ...stored, job: { ...stored.job, config } }
  const plan = await planStored(database, config)
  const present = await presentReach(context, plan.inputs)
  const { checkpoint } = point
  if (checkpoint === undefined || checkpoint.build !== config.build)
    throw new SqlError('unavailable', `The view ${name} has no result yet. SHOW QUERIES shows its state.`)
  const query = await parseSelect(database, config.select)
  const { unrepeatable } = volatilityOf(query, await functionKinds(database))
  if (unrepeatable !== undefined)
    throw new SqlError('invalid', `${name} cannot be verified, because ${unrepeatable} gives another result each time.`)
  const reach = present.map((one) => narrowed(one, config.starts, checkpoint))
  const rowBytesMax = await recordBytesMaxOf(context, name)
  const isBehindTable = reach.some(
    ({ facts, ranges }, index) =>
      facts.isCompacted && ranges.some(({ end }, at) => end < present[index]!.ranges[at]!.end)
  )
  const trimmed = config.options.refreshMs === undefined ? trimmedIn(config, present, checkpoint) : undefined
  const run = async (method: Check['method']): Promise<Attempt> => {
    const nowMs = (checkpoint as Partial<RefreshCheckpoint>).refreshedAtMs ?? context.clock.wallMs()
    const held = readView(context, name, point.ends)
    const check = { config, plan, reach, method, held, rowBytesMax, nowMs, purpose: 'check' } as const
    return {
      ...point,
      ...(await checkView(context, computing, check)),
      checkpoint,
      plan,
      method,
      isBehindTable,
      trimmed
    }
  }
  if (config.options.refreshMs !== undefined) return run('select')
  // A one-time query has no rejected records, no added columns, no retention, and one position in each partition.
  const isOneTime =
    leftOutOf(checkpoint) === 0 &&
    !plan.output.addsRank &&
    !plan.output.addsKey &&
    config.options.retentionMs === undefined &&
    new Set(plan.inputs.map(({ table }) => table.topic)).size === plan.inputs.length
  if (!isOneTime || (first !== undefined && (first.badRecords > 0 || picksRows(query)))) return run('plan')
  return run(first === undefined ? 'select' : 'both').catch(async (error: unknown) => {
    if (!(error instanceof SelectFailed)) throw error
    const warning = `As a one-time query, the SELECT fails: ${error.message} The view leaves out what fails, and so did the check.`
    return { ...(await run('plan')), warnings: [warning] }
  })
}

function trimmedIn(config: QueryConfig, present: readonly Reach[], { partitions }: Checkpoint): string | undefined {
  const ranges = partitions.flatMap(({ first, ...read }) => {
    const reach = present.find(({ topicId, input }) => topicId === read.topicId && input.role === read.role)
    if (reach === undefined || first === undefined || !followsTrims(config, reach.input)) return []
    return { ...read, first, logStart: reach.ranges[read.partition]!.start }
  })
  return trimmedText(ranges)
}

/** Whether the query chooses among rows that may tie. A continuous query has rules for that, and a one-time query has none. */
function picksRows(query: Query): boolean {
  let picks = false
  walk(query, (node) => {
    const fields = node as { class?: string; ref_type?: string; distinct_on_targets?: unknown[] }
    picks ||= fields.class === 'WINDOW' || fields.ref_type === 'ASOF' || (fields.distinct_on_targets?.length ?? 0) > 0
  })
  return picks
}

async function doubtsAbout(context: ChildContext, attempt: Attempt, isStalled: boolean): Promise<string[]> {
  const { job, plan, checkpoint, method, rejected } = attempt
  const { config } = job
  const surveyed = await surveyInputs(context, config, plan.inputs, { config, checkpoints: [checkpoint] })
  const inputs = surveyed.map((facts) => ({ ...facts, dependence: dependenceOf(config, facts.input) }))
  const losses = [
    ...inputs.flatMap((facts) => lossesOf(facts, { kind: 'view', isReplayed: true })),
    ...(await compactionLosses(context, inputs))
  ]
  if (losses.length > 0)
    return [`Input has expired, so the SELECT cannot confirm what the view has counted. ${lossText(losses)}`]
  return [
    method === 'plan' &&
      rejected !== leftOutOf(checkpoint) &&
      `The view has rejected ${plural(leftOutOf(checkpoint), 'record')}, but a new query would reject ${rejected}.`,
    isStalled &&
      attempt.isBehindTable &&
      'The view is behind a compacted input, so compaction may have removed values that the view still has.'
  ].filter((text) => text !== false)
}
