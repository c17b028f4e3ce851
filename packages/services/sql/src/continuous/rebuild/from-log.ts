import type { Plan } from '../plan/plan.ts'
import { type QueryConfig, rejectedTopicOf } from '../query-config.ts'
import { ledgerOf } from '../replay/ledger.ts'
import { RebuiltRanges } from '../replay/rebuilt-ranges.ts'
import { ReplacedRows } from '../replay/replaced.ts'
import type { Checkpoint, SavedPartition } from '../run/checkpoint.ts'
import { CommitLoop, type Goal } from '../run/commit-loop.ts'
import type { StepSink } from '../run/committer.ts'
import { InputGuard } from '../run/input-guard.ts'
import { recordBytesMaxOf } from '../run/record-size.ts'
import { rejectedRecords } from '../run/rejected.ts'
import { openQuery } from '../run/serve.ts'
import { resumedPartition } from '../run/start-offsets.ts'
import type { Rejection } from '../run/step-input.ts'
import { UpstreamColumns } from '../run/upstream-columns.ts'
import type { Building, Built } from './building.ts'
import { isReplayed, planIfValid } from './change.ts'
import { streamGoal, viewGoal } from './goals.ts'
import { HeldRejections } from './held-rejections.ts'
import { HeldRows } from './held-rows.ts'
import { type LeftOutRecords, readLeftOut } from './left-out.ts'
import { type InputFacts, lossesOf, LossRefused } from './loss.ts'
import { compactionLosses, surveyInputs } from './survey.ts'

/** Runs the new definition over its input as a task would, but holds back everything that a task would write. */
export async function buildFromLog(building: Building): Promise<Built> {
  const { context, database, served, old } = building
  const { config } = context.job
  const { kind } = config
  // A stream's state is built up to the position of the old definition, so that position must not move.
  if (kind === 'stream') await old.stop()
  const last = await building.servedCheckpoint()
  if (kind === 'view' && last !== undefined) old.start()
  const query = await openQuery(context, database)
  const { plan } = query
  const inputs = await surveyInputs(context, config, plan.inputs, { config: served, checkpoints: last ? [last] : [] })
  const replayed = inputs.filter((facts) => isReplayed(config, plan, facts))
  const refuse = (losses: readonly string[]): void => {
    if (losses.length > 0 && !served.next!.acceptsLoss) throw new LossRefused(kind, losses)
  }
  refuse(inputs.flatMap((facts) => lossesOf(facts, { kind, isReplayed: replayed.includes(facts) })))

  const reached = inputs.flatMap((facts) => positionsOf(config, facts, last))
  const seed: Checkpoint = {
    version: 1,
    partitions: inputs.flatMap((facts) =>
      replayed.includes(facts) ? beginningsOf(config, facts, context.clock.wallMs()) : positionsOf(config, facts, last)
    ),
    watermarkMs: null,
    ...ledgerOf(kind === 'stream' ? last : undefined),
    state: []
  }
  const oldPlan = await planIfValid(database, served)
  const sharesTime = oldPlan === undefined || sharesEventTime(oldPlan, plan)
  const goal: Goal =
    kind === 'view'
      ? viewGoal(building, sharesTime)
      : streamGoal(building, reached, sharesTime ? (last?.watermarkMs ?? -Infinity) : undefined)
  // The ledger of a view starts empty, so its build leaves nothing out.
  const leftOut = await readLeftOut(context, rejectedTopicOf(context.job.name), plan, seed)
  if (leftOut !== undefined) query.stepper.leftOutOf = (portion) => leftOut.offsetsIn(portion)
  const held = await holdBack(building, plan, seed, leftOut)
  const upstream = new UpstreamColumns(context, plan, config.tables)
  await new CommitLoop(context, {
    ...query,
    committer: held.sink,
    restored: { checkpoint: seed, topicId: '', end: 0, cachedOffset: 0 },
    guard: new InputGuard(context, { config, keepsTrimmed: true }),
    goal,
    checkCommit: () => upstream.check()
  }).run()
  context.stopping.throwIfAborted()
  if (!served.next!.acceptsLoss) refuse(await compactionLosses(context, replayed))
  return held.result()
}

const startFor = ({ starts }: QueryConfig, { fresh }: InputFacts) =>
  starts.find(({ topic, role }) => topic === fresh.topic && role === fresh.role)!

/** Exact offsets make the build fail if its first records are deleted before it has read them. */
function beginningsOf(config: QueryConfig, facts: InputFacts, safeSinceMs: number): SavedPartition[] {
  const { topic, role, topicId, offsets } = startFor(config, facts)
  return facts.logStarts.map((logStart, partition) => {
    const first = Math.max(logStart, offsets[partition] ?? 0)
    return { topic, role, topicId, partition, offset: first, newestMs: null, first, records: 0, safeSinceMs }
  })
}

/** Where a stream goes on. An input that is new to it is read from its beginning, after the build. */
function positionsOf(config: QueryConfig, facts: InputFacts, last: Checkpoint | undefined): SavedPartition[] {
  const start = startFor(config, facts)
  return beginningsOf(config, facts, 0).map((first) => resumedPartition(start, last, first.partition) ?? first)
}

/** The old watermark means nothing for another event time. */
const sharesEventTime = (old: Plan, plan: Plan): boolean =>
  plan.inputs.some(({ table, eventTime }) =>
    old.inputs.some(
      (input) => eventTime !== undefined && input.eventTime === eventTime && input.table.topic === table.topic
    )
  )

/**
 * The old definition of a stream may have written results for a record that the new state lacks, so the record must not
 * be replayed. A late record only concerns results that have been written.
 */
const lackedByState = (rejections: readonly Rejection[]): Rejection[] =>
  rejections
    .filter(({ cause }) => cause !== 'late')
    .map((rejection) => ({ ...rejection, cause: 'rebuild', message: `the new state lacks it: ${rejection.message}` }))

/** A stream has already written its results for this input, so only its state is kept. */
async function holdBack(
  { context, database }: Building,
  plan: Plan,
  seed: Checkpoint,
  leftOut: LeftOutRecords | undefined
): Promise<{ sink: StepSink; result: () => Promise<Built> }> {
  const { name, config } = context.job
  const state = await HeldRows.create(database, 'built_state')
  const rows = config.kind === 'view' ? await HeldRows.create(database, 'built_rows') : undefined
  const rejections = new HeldRejections(context, rejectedTopicOf(name))
  const bytesMax = await recordBytesMaxOf(context, rejectedTopicOf(name))
  const replaced = new ReplacedRows(plan)
  const ranges = new RebuiltRanges()
  let last: Checkpoint | undefined
  const sink: StepSink = {
    stateOffset: 0,
    async write(progress) {
      ranges.add(progress.rejections)
      const rejected = rows === undefined ? lackedByState(progress.rejections) : progress.rejections
      await rows?.add(progress.rows)
      await rejections.add(rejectedRecords(rejected, { timestamp: context.clock.wallMs(), bytesMax }))
      if (rows !== undefined) rejections.forget(replaced.after(progress))
      return []
    },
    async commit(changes, checkpoint) {
      await state.add(changes)
      last = checkpoint
    }
  }
  const result = async (): Promise<Built> => {
    await rows?.fold()
    const rebuiltRanges = ranges.between(seed.partitions, last!.partitions, leftOut?.topics)
    const { ledger, copies } = rows
      ? await rejections.close()
      : rejections.addedTo({ ...ledgerOf(last), rebuiltRanges })
    return { checkpoint: { ...last!, ...ledger }, rows: rows?.table, state, rejected: copies }
  }
  return { sink, result }
}
