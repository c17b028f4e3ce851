import { duration, plural } from '@gregor/base/format'
import { partitionText, unlessFailed } from '@gregor/client'
import { isOrphan, isReadOnly, type Link, type LinkProblem } from '@gregor/metadata'
import { type Plan, planFailover, type Removal } from '../failover/plan.ts'
import { awaitRemovals, saveRemovals } from '../failover/remove.ts'
import { divergedTopicOf } from '../records/diverged.ts'
import type { PartitionReport } from '../reports.ts'
import { type CommandContext, problemOf, RefusedError, refuseIfAny, requireLink } from './context.ts'
import { differencesOf } from './differences.ts'
import { tryHandOver } from './hand-over-groups.ts'
import { changeResult } from './manage.ts'
import {
  awaitReports,
  endsOf,
  failing,
  inState,
  isWholeLink,
  LEADERS_TIMEOUT_MS,
  move,
  type NamedMirror,
  namedMirrors,
  namesOf,
  orphanWarnings,
  partitionsOf,
  pointsOf,
  readReports,
  type Reports,
  seconds,
  selectReadOnly,
  withoutLeader,
  worst
} from './mirrors.ts'
import { sourceAnswers } from './probe-source.ts'
import type { LinkCommand, LinkResults } from './types.ts'

/** A failover asks before it removes more than this. */
const REMOVED_MS_MAX = 60_000

export async function failover(
  context: CommandContext,
  command: LinkCommand<'failover'>
): Promise<LinkResults['failover']> {
  const link = requireLink(context, command.name)
  const { name } = link
  const mirrors = selectReadOnly(context, name, command)
  const differences = differencesOf(context, command)
  const askedMs = context.clock.wallMs()
  const allowsTorn = command.allowTorn === true
  let reports = await awaitReports(context, { link: name, mirrors, timeoutMs: LEADERS_TIMEOUT_MS }, () => true)
  // If a leader is too old to report, this fails with that reason.
  if (reports.size === 0 && mirrors.length > 0) reports = await readReports(context, name)
  requireLeaders(context, name, failing(partitionsOf(context, mirrors), reports))
  const lostMs = new Map(mirrors.map((mirror) => [mirror.topicId, recoveryPointOf(context, mirror, reports)]))
  const unknown = mirrors.filter(({ topicId }) => lostMs.get(topicId) === undefined)
  const warnings = problemOf(
    namesOf(unknown),
    'recovery-point-unknown',
    'any number of records may be missing from these topics, because the link has no recovery point for them yet',
    'If the source comes back, `gregor link reverse` saves the missing records.'
  )
  warnings.push(...offsetsAhead(context, link, mirrors), ...orphanWarnings(mirrors))
  const isRunning = (mirror: NamedMirror): boolean =>
    failing(partitionsOf(context, [mirror]), reports, ({ state }) => state !== 'stopped').length === 0
  const asks = command.confirmed !== true
  const [questions, preview] = await Promise.all([
    sourceAnswers(context, link, asks ? namesOf(mirrors.filter(isRunning)) : []),
    asks || command.dryRun === true ? planFailover(context, link, mirrors, { reports, allowsTorn }) : undefined
  ])
  if (asks) questions.push(...removesMuch(preview!))
  let plan = preview!
  if (command.dryRun === true)
    warnings.push(...questions, ...(await tryHandOver(context, name, endsOf(context, mirrors, reports), true)))
  else {
    refuseIfAny(questions)
    await move(context, name, mirrors, ({ topicId, problem }) => ({
      from: ['copying', 'paused', 'stopped'],
      state: 'closing',
      problem,
      lostMs: lostMs.get(topicId),
      allowsTorn: allowsTorn || undefined
    }))
    ;({ reports, plan } = await finish(context, name, mirrors, isWholeLink(command)))
    warnings.push(...uncommitted(context, mirrors, reports))
    await awaitRemovals(context, plan.removals)
  }
  const { cut, removals, transactions, unproven } = plan
  const worstMs = withRemovals(worst([...lostMs.values()]), removals, askedMs)
  const points = new Map(removals.map(({ topic, partition, point }) => [partitionText({ topic, partition }), point]))
  return {
    ...changeResult(command, namesOf(mirrors), [...warnings, ...plan.warnings]),
    differences,
    partitions: endsOf(context, mirrors, reports).map((end) => {
      const { offset, sourceEpoch } = points.get(partitionText(end)) ?? end
      return { ...end, offset, sourceEpoch }
    }),
    lostSeconds: seconds(worstMs),
    completeUntilMs: worstMs === undefined ? null : Math.floor(askedMs - worstMs),
    cut,
    removed: removals.map(({ topic, partition, point, records }) => ({
      topic,
      partition,
      offset: point.offset,
      records,
      savedIn: divergedTopicOf(topic)
    })),
    transactions,
    unproven
  }
}

/** Extends a loss that is counted back from `atMs` to the records that are removed. */
const withRemovals = (lostMs: number | undefined, removals: readonly Removal[], atMs: number): number | undefined =>
  worst([lostMs, ...removals.map(({ lostFromMs }) => Math.ceil(atMs - lostFromMs))])

const recordsText = (removals: readonly Removal[]): string =>
  plural(
    removals.reduce((sum, { records }) => sum + records, 0),
    'record'
  )

function removesMuch({ removals }: Plan): LinkProblem[] {
  const spanMs = worst(removals.map((removal) => removal.spanMs)) ?? 0
  return problemOf(
    spanMs > REMOVED_MS_MAX ? removals.map(partitionText) : [],
    'removes-much',
    `a mirror that shares transactions with others is far behind, so a consistent cut moves the last ${duration(spanMs)} (${recordsText(removals)}) of these partitions to their .diverged topics`,
    'To do that, add --yes. To keep the records, and get a list of the transactions that are torn, add --allow-torn.'
  )
}

const recoveryPointOf = (context: CommandContext, mirror: NamedMirror, reports: Reports): number | undefined =>
  isOrphan(mirror)
    ? 0
    : worst(partitionsOf(context, [mirror]).map((place) => reports.get(partitionText(place))?.recoveryPointMs))

/**
 * Before it copies group offsets, the link waits only for running mirrors. The offsets may therefore mark input as
 * processed although its output is missing here.
 */
function offsetsAhead(context: CommandContext, { name, groups }: Link, mirrors: readonly NamedMirror[]): LinkProblem[] {
  const hasOtherTopics = namedMirrors(context, name).length > 1
  const idle = inState(mirrors, 'paused', 'stopped').filter((mirror) => !isOrphan(mirror))
  return problemOf(
    groups.length > 0 && hasOtherTopics ? namesOf(idle) : [],
    'offsets-ahead',
    'group offsets were still being copied while these topics were paused or stopped, so a job that writes to these topics may skip input',
    'Before you start such a job in this cluster, reset the offsets of its group to the time at which copying ended, using `gregor groups reset-offsets`.'
  )
}

function requireLeaders(context: CommandContext, link: string, partitions: readonly string[]): void {
  if (partitions.length === 0) return
  const topics = new Set(partitions.map((name) => name.replace(/-\d+$/, '')))
  const hasOthers = selectReadOnly(context, link, {}).some(({ topic }) => !topics.has(topic))
  const exclusion = topics.size > 3 ? 'TOPIC,..' : [...topics].join(',')
  const alternative = ` To fail over the other topics now, run \`gregor link failover ${link} --exclude ${exclusion}\`.`
  refuseIfAny(withoutLeader(partitions, hasOthers ? alternative : ''))
}

/** Returns the mirrors whose failover has begun. */
export const failingOver = (context: CommandContext, link: string): NamedMirror[] =>
  namedMirrors(context, link).filter(({ state, previousState }) => state === 'closing' && previousState !== 'promoting')

const isClosed = ({ state }: PartitionReport): boolean => state === 'closing'
const isCommitted = ({ committedOffset, endOffset }: PartitionReport): boolean => committedOffset >= endOffset

/** Finishes a failover whose command has ended. Nobody receives its result, so that is stored as incidents. */
export async function resumeFailover(
  context: CommandContext,
  link: string,
  mirrors: readonly NamedMirror[],
  endsLink: boolean
): Promise<void> {
  await finish(context, link, mirrors, endsLink, async ({ removals, transactions, unproven, warnings }) => {
    const torn = [...transactions.flatMap(({ committedIn }) => committedIn), ...unproven.map(partitionText)]
    const problems = [
      ...warnings,
      ...problemOf(
        removals.map(partitionText),
        'failover-removed-records',
        `to end at a consistent cut, a failover has moved ${recordsText(removals)} of these partitions to their .diverged topics`,
        'Read them with `gregor consume TOPIC.diverged`, and write those that you need again.'
      ),
      ...problemOf(
        [...new Set(torn)],
        'transactions-torn',
        'after a failover, the last transactions in these partitions may be committed there but not in other partitions',
        "Check the producers' last transactions."
      )
    ]
    for (const found of problems) {
      const incident = { ...found, topic: mirrors[0]!.topic, atMs: context.clock.wallMs() }
      await context.change({ kind: 'add-incident', link, incident })
    }
  })
}

/**
 * Makes closing mirrors writable, or restores their earlier states if a partition has no leader or its records cannot be
 * saved. It first waits for the end offsets to be committed. Otherwise, if the leader died, reversing the link would not
 * save the records that existed only on that leader.
 *
 * No log changes before the last metadata entry, which contains the cut. The next manager therefore finds the same cut.
 */
export async function finish(
  context: CommandContext,
  link: string,
  mirrors: readonly NamedMirror[],
  endsLink: boolean,
  announce: (plan: Plan) => Promise<void> = async () => {}
) {
  const current = ({ topicId }: NamedMirror) => context.image.mirrors.get(topicId)
  const wanted = { link, mirrors, timeoutMs: LEADERS_TIMEOUT_MS }
  const reports = await awaitReports(context, wanted, (report) => isClosed(report) && isCommitted(report))
  const restore = () =>
    move(context, link, mirrors, (mirror) => ({
      from: ['closing'],
      state: current(mirror)?.previousState ?? 'copying',
      problem: current(mirror)?.problem
    }))
  const missing = failing(partitionsOf(context, mirrors), reports, isClosed)
  if (missing.length > 0) {
    await restore()
    requireLeaders(context, link, missing)
  }
  const allowsTorn = mirrors.some((mirror) => current(mirror)?.allowsTorn === true)
  const planned = await planFailover(context, requireLink(context, link), mirrors, { reports, allowsTorn })
  const saved = await saveRemovals(context, link, planned.removals).catch(async (error: unknown) => {
    if (error instanceof RefusedError) await restore()
    throw error
  })
  const compacted = problemOf(
    saved.filter(({ isCompactedPast }) => isCompactedPast).map(partitionText),
    'compacted-past-cut',
    'compaction may have dropped values of these partitions in favor of records that the failover removes',
    'Write the keys that are in the .diverged topic again.'
  )
  // The removed offsets are not used again, so a group may keep any offset up to the old ends.
  const groups = await tryHandOver(context, link, endsOf(context, mirrors, reports), false)
  const plan: Plan = { ...planned, removals: saved, warnings: [...planned.warnings, ...compacted, ...groups] }
  await announce(plan)
  const transitionOf = (mirror: NamedMirror) => {
    const removals = plan.removals.filter(({ topicId }) => topicId === mirror.topicId)
    return {
      from: ['closing'] as const,
      state: 'failed-over' as const,
      promotionPoints: pointsOf(context, mirror, reports)!.map(
        (point, index) => removals.find(({ partition }) => partition === index)?.point ?? point
      ),
      lostMs: withRemovals(current(mirror)?.lostMs, removals, context.clock.wallMs())
    }
  }
  const finishing = () => move(context, link, mirrors, transitionOf, endsLink ? 'ended' : undefined)
  // After a lost response, the second attempt either commits the entry or is rejected because the first one did.
  await finishing().catch(async (error: unknown) => {
    await unlessFailed(finishing())
    if (mirrors.some((mirror) => isReadOnly(current(mirror)))) throw error
  })
  return { reports, plan }
}

const uncommitted = (context: CommandContext, mirrors: readonly NamedMirror[], reports: Reports): LinkProblem[] =>
  problemOf(
    failing(partitionsOf(context, mirrors), reports, isCommitted),
    'not-replicated',
    'the last copied records of these partitions are not on enough replicas yet',
    'Start the brokers that are down. `gregor doctor` names them.'
  )
