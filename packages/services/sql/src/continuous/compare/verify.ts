import { isDeepStrictEqual } from 'node:util'
import { plural } from '@gregor/base/format'
import type { ChildContext } from '@gregor/runtime/child'
import type { Database } from '../../engine/database.ts'
import { SqlError } from '../../sql-error.ts'
import { functionKinds } from '../../syntax/analysis/functions.ts'
import { parseSelect } from '../../syntax/parse.ts'
import type { Plan } from '../plan/plan.ts'
import { type QueryConfig, rejectedTopicOf } from '../query-config.ts'
import { leftOutOf } from '../replay/ledger.ts'
import { tablesText } from '../replay/replaced.ts'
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
import { checkContinuous, type Outcome } from './check-continuous.ts'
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

interface Attempt extends ViewAtPoint, Outcome {
  readonly checkpoint: Checkpoint
  readonly plan: Plan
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
  const tables = tablesText(last.plan)
  const stale = tables && ` A rejected row of ${tables} leaves the earlier value of its key in use.`
  const warnings = [
    standstill !== undefined && `${standstill} It was checked against the input that it had read by its last commit.`,
    ...upstream.map((note) => `The view ${note}.`),
    rejected > 0 &&
      `The view leaves out ${plural(rejected, 'rejected record')}, and so did the check.${stale} See the topic ${rejectedTopicOf(name)}.`,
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
  const present = await presentReach(context, plan.inputs, config.options)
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
  const run = (method: Check['method'], records: readonly Reach[] = reach): Promise<Checked> => {
    const nowMs = (checkpoint as Partial<RefreshCheckpoint>).refreshedAtMs ?? context.clock.wallMs()
    const held = readView(context, name, point.ends)
    return checkView(context, computing, {
      config,
      plan,
      reach: records,
      method,
      held,
      rowBytesMax,
      nowMs,
      purpose: 'check'
    })
  }
  const checked =
    config.options.refreshMs === undefined
      ? await checkContinuous(run, { config, plan, query, hasRejected: leftOutOf(checkpoint) > 0, first })
      : { ...(await run('select')), isReplayed: false }
  return { ...point, ...checked, checkpoint, plan, isBehindTable, trimmed }
}

function trimmedIn(config: QueryConfig, present: readonly Reach[], { partitions }: Checkpoint): string | undefined {
  const ranges = partitions.flatMap(({ first, ...read }) => {
    const reach = present.find(({ topicId, input }) => topicId === read.topicId && input.role === read.role)
    if (reach === undefined || first === undefined || !followsTrims(config, reach.input)) return []
    return { ...read, first, logStart: reach.ranges[read.partition]!.start }
  })
  return trimmedText(ranges)
}

async function doubtsAbout(context: ChildContext, attempt: Attempt, isStalled: boolean): Promise<string[]> {
  const { job, plan, checkpoint, isReplayed, rejected } = attempt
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
    isReplayed &&
      rejected !== leftOutOf(checkpoint) &&
      `The view has rejected ${plural(leftOutOf(checkpoint), 'record')}, but a new query would reject ${rejected}.`,
    isStalled &&
      attempt.isBehindTable &&
      'The view is behind a compacted input, so compaction may have removed values that the view still has.'
  ].filter((text) => text !== false)
}
