import { listText } from '@gregor/base/format'
import { KafkaError, partitionText, unlessFailed } from '@gregor/client'
import type { Link, LinkProblem } from '@gregor/metadata'
import { NOT_COMPARED } from '../state/known-differences.ts'
import { topicMatcher } from '../state/select-topics.ts'
import type { Problem } from '../state/task.ts'
import type { PartitionReport } from '../reports.ts'
import type { Source } from '../source.ts'
import {
  atSource,
  type CommandContext,
  problem,
  problemOf,
  RefusedError,
  refuseIfAny,
  requireLink,
  wait,
  withSource
} from './context.ts'
import { awaitDeletions, selectLive } from './deleted-topics.ts'
import { concerning, knownDifferences, refuseUnaccepted, requireKnownCodes, unaccepted } from './differences.ts'
import {
  catchUp,
  drain,
  type DrainLimits,
  type Ends,
  isLevelWith,
  lagProblems,
  movedSince,
  prepareHold,
  type Promotion,
  readEnds,
  WritersError
} from './drain.ts'
import { addFence, checkFence, fenceRemains, removeFence } from './fence.ts'
import { groupsAtSource } from './hand-over-groups.ts'
import { changeResult } from './manage.ts'
import { mergeProblems } from './merge-problems.ts'
import {
  awaitReports,
  endsOf,
  failing,
  inState,
  isWholeLink,
  move,
  namedMirrors,
  namesOf,
  partitionsOf,
  pointsOf,
  readReports,
  type Reports,
  selectReadOnly
} from './mirrors.ts'
import { awaitNewJobs, checkJobs, haltJobs, withoutJobOutputs } from './moving-jobs.ts'
import { listSourceTopics } from './source-topics.ts'
import type { LinkCommand, LinkResults, StatusProblem } from './types.ts'
import { nameWriters } from './writers.ts'

type Command = LinkCommand<'promote'>
type Result = LinkResults['promote']
/** `requireAccepted` is called after the final round, and refuses if something differs that was not accepted. */
type Checked = Promotion & { readonly requireAccepted: () => void; readonly warnings: LinkProblem[] }

const DEFAULT_WAIT_MS = 30_000
/** How long a step may take while forwarded writes are held. Producers time out after 30 seconds by default. */
const HOLD_STEP_MS = 5000
const RELEASE_MS = 2000
/** A promotion resolves these differences itself, by waiting for the mirrors and running the final round. */
const PASSING_CODES = new Set([NOT_COMPARED, 'offsets-behind'])
/** These problems may resolve themselves without operator action. */
const SLOW_CODES = new Set(['not-caught-up', 'no-leader'])

export async function promote(context: CommandContext, command: Command): Promise<Result> {
  const link = requireLink(context, command.name)
  requireKnownCodes(context, command)
  const deadlineMs = context.clock.monotonicMs() + (command.waitMs ?? DEFAULT_WAIT_MS)
  const selected = selectLive(context, link.name, command)
  if (selected.length === 0 && (link.state === 'ended' || !isWholeLink(command)))
    return { ...changeResult(command, []), partitions: [], fenced: false, differences: [] }
  refuseIfAny(idleProblems(link, selected))
  return withSource(context, link, async (source) => {
    await awaitDeletions(context, source, { link, selection: command, deadlineMs })
    const warnings: LinkProblem[] = []
    await awaitNewJobs(context, source, link.name)
    const clashes = isWholeLink(command) ? await awaitNewTopics(context, source, link, deadlineMs) : []
    await refuseEarly(context, command, clashes)
    let differences: StatusProblem[] = []
    const requireAccepted = (): void => refuseUnaccepted(command, (differences = differing(context, command, clashes)))
    const promotion = {
      context,
      source,
      link,
      mirrors: selectLive(context, link.name, command),
      requireAccepted,
      warnings
    }
    await checkJobs(promotion)
    const startedMs = context.clock.wallMs()
    const topics = namesOf(promotion.mirrors)
    const toFence = command.fence === true ? await atSource(link, checkFence(source, topics)) : []
    try {
      const reports = await repeatWhileSlow(promotion, deadlineMs, async () => {
        await catchUp(promotion, deadlineMs)
        if (link.forwardsWrites) {
          await prepareHold(promotion, deadlineMs, command.fence === true)
          // Copy most of the state now, so that little remains to be copied while writes are held.
          if (command.fence !== true) await copyState(promotion, deadlineMs)
        }
        return command.dryRun === true
          ? rehearse(promotion, command, deadlineMs, warnings)
          : cutOver(promotion, command, deadlineMs, toFence)
      })
      warnings.push(...(await groupsAtSource(source, link, topics)))
      const partitions = endsOf(context, promotion.mirrors, reports)
      return { ...changeResult(command, topics, warnings), partitions, fenced: command.fence === true, differences }
    } catch (error) {
      const cause = error instanceof WritersError ? await explain(promotion, command, error, startedMs) : error
      if (!(cause instanceof RefusedError)) throw cause
      const left = toFence.filter((topic) => requireLink(context, link.name).fencedTopics?.includes(topic))
      throw new RefusedError(cause.refusal, ...cause.problems, ...fenceRemains(left))
    }
  })
}

/**
 * An attempt holds forwarded writes only briefly, so it can fail long before the deadline if either cluster stalls. The
 * attempt is then repeated, after a pause in which the producers can send the writes that have piled up.
 */
async function repeatWhileSlow({ context, link }: Promotion, deadlineMs: number, attempt: () => Promise<Reports>) {
  for (; ; await wait(context, RELEASE_MS)) {
    try {
      return await attempt()
    } catch (error) {
      const isSlow = error instanceof RefusedError && error.problems.every(({ code }) => SLOW_CODES.has(code))
      const isRolledBack = inState(namedMirrors(context, link.name), 'promoting', 'closing').length === 0
      const hasTime = context.clock.monotonicMs() + RELEASE_MS < deadlineMs
      if (!(link.forwardsWrites && isSlow && isRolledBack && hasTime)) throw error
    }
  }
}

function differing(context: CommandContext, command: Command, clashes: readonly Problem[]): StatusProblem[] {
  const known = concerning(context, command, knownDifferences(context, command.name))
  const named = new Set(known.map(({ code, topic }) => `${code} ${topic}`))
  return mergeProblems([...known, ...clashes.filter(({ code, topic }) => !named.has(`${code} ${topic}`))])
}

/** Refuses before a fence or a hold disturbs the producers. */
async function refuseEarly(context: CommandContext, command: Command, clashes: readonly Problem[]): Promise<void> {
  if (unaccepted(differing(context, command, clashes), command.accept).length === 0) return
  // The operator may have resolved a difference just now.
  await context.state.refresh(command.name)
  const found = differing(context, command, clashes).filter(({ code }) => !PASSING_CODES.has(code))
  refuseUnaccepted(command, found)
}

export function idleProblems({ name, state }: Link, mirrors: Promotion['mirrors']): LinkProblem[] {
  const resume = `Run \`gregor link resume ${name}\` first, so that the last records are copied.`
  return [
    ...(state === 'paused' ? [problem('paused', 'the link is paused', resume)] : []),
    ...problemOf(namesOf(inState(mirrors, 'paused')), 'paused', 'these topics are paused', resume),
    ...problemOf(
      namesOf(inState(mirrors, 'stopped')),
      'stopped',
      'copying has stopped for these topics',
      `\`gregor link status ${name}\` shows why. To make these topics writable with the records that they already have, run \`gregor link failover ${name} TOPIC\`.`
    )
  ]
}

/** Waits until the source's new topics have mirrors, because a link creates no more mirrors once it has ended. */
export async function awaitNewTopics(context: CommandContext, source: Source, link: Link, deadlineMs: number) {
  const { image, clock } = context
  const isCopied = topicMatcher(link)
  for (; ; await wait(context, 250)) {
    const wanted = (await atSource(link, listSourceTopics(source))).filter(({ topic }) => isCopied(topic))
    const missing = namesOf(wanted).filter((name) => image.topicByName(name) === undefined)
    const status = `\`gregor link status ${link.name}\` shows why.`
    if (missing.length === 0) {
      const copied = new Set(namesOf(selectReadOnly(context, link.name, {})))
      const clashes = wanted.filter(({ topic, topicId }) => {
        const mirror = image.mirrors.get(image.topicByName(topic)!.id)
        if (copied.has(topic)) return false
        // The source may have re-created a topic whose mirror was failed over.
        return mirror === undefined || (mirror.hasSourceId && mirror.topicId !== topicId)
      })
      return clashes.map(({ topic }): Problem => {
        const message = `topic ${topic} was never copied, because this cluster has its own topic with that name`
        return { ...problem('topic-exists', message, 'If you need its records, keep the source.'), topic }
      })
    }
    if (clock.monotonicMs() >= deadlineMs)
      refuseIfAny(
        problemOf(
          missing,
          'mirrors-pending',
          'these source topics have no mirror yet',
          `${status} To promote only the existing mirrors, name them, or use the pattern '*'.`
        )
      )
  }
}

/** Retries until the deadline, because the source still lists a dead broker for several seconds. */
async function copyState({ context, link, mirrors }: Promotion, deadlineMs: number): Promise<void> {
  for (; ; await wait(context, 250)) {
    try {
      return await context.state.copyNow(link.name, namesOf(mirrors))
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      if (error.retriable && context.clock.monotonicMs() < deadlineMs) continue
      const message = `configs, ACLs, schemas or group offsets could not be copied: ${error.message}`
      refuseIfAny([problem('state-not-copied', message, `\`gregor link status ${link.name}\` shows what to do.`)])
    }
  }
}

function limitsOf({ context, link }: Promotion, { fence: isFenced = false }: Command, deadlineMs: number): DrainLimits {
  // Forwarded writes are held back during the drain, and must be released within two seconds.
  if (link.forwardsWrites) return { quietMs: 400, graceMs: 600, deadlineMs: context.clock.monotonicMs() + HOLD_STEP_MS }
  // An ACL takes a moment to reach all brokers of the source.
  return { quietMs: 2000, graceMs: isFenced ? 2000 : 250, deadlineMs }
}

/** A dry run neither holds writes nor adds a fence, so it cannot tell whether those measures would stop the writers. */
async function rehearse(promotion: Checked, command: Command, deadlineMs: number, warnings: LinkProblem[]) {
  const { context, link } = promotion
  const startedMs = context.clock.wallMs()
  try {
    await drain(withoutJobOutputs(promotion), limitsOf(promotion, { ...command, fence: false }, deadlineMs))
    await copyState(promotion, deadlineMs)
  } catch (error) {
    if (!(error instanceof WritersError) || !(command.fence === true || link.forwardsWrites)) throw error
    const nextStep =
      command.fence === true
        ? 'The fence will reject their writes, unless they are super users.'
        : 'The promotion succeeds only if all of these producers write through this cluster.'
    const { problems } = await explain(promotion, { ...command, fence: false }, error, startedMs)
    warnings.push(...problems.map((found) => ({ ...found, nextStep })))
  }
  promotion.requireAccepted()
  const reports = await readReports(context, link.name)
  refuseIfAny(lagProblems(promotion, failing(partitionsOf(context, promotion.mirrors), reports), reports))
  await handOver(promotion, reports, true)
  return reports
}

async function cutOver(promotion: Checked, command: Command, deadlineMs: number, toFence: readonly string[]) {
  const { context, source, link, mirrors } = promotion
  const unfence = () => unlessFailed(removeFence(context, source, link.name, toFence))
  let reports: Reports
  try {
    reports = await close(promotion, command, deadlineMs, toFence)
  } catch (error) {
    // Remove the fence first, because it would reject the held writes, which are forwarded after the rollback.
    await unfence()
    await unlessFailed(rollBack(context, link.name))
    throw error
  }
  try {
    await move(
      context,
      link.name,
      mirrors,
      (mirror) => ({ from: ['closing'], state: 'promoted', promotionPoints: pointsOf(context, mirror, reports) }),
      isWholeLink(command) ? 'ended' : undefined
    )
  } catch (error) {
    // The entry may have been committed although its response was lost. In that case the rollback is rejected.
    await unlessFailed(rollBack(context, link.name))
    const states = mirrors.map(({ topicId }) => context.image.mirrors.get(topicId)?.state)
    if (states.includes('copying')) await unfence()
    if (!states.includes('promoted')) throw error
  }
  return reports
}

/**
 * Moves the mirrors to the `closing` state once they have exactly the same records as the source. Returns the leaders'
 * final reports.
 */
async function close(promotion: Checked, command: Command, deadlineMs: number, toFence: readonly string[]) {
  const { context, source, link, mirrors } = promotion
  await move(context, link.name, mirrors, () => ({ from: ['copying'], state: 'promoting' }))
  if (link.forwardsWrites)
    await requireReports(
      promotion,
      ({ state, forwardsInFlight = 0 }) => state === 'promoting' && forwardsInFlight === 0
    )
  await haltJobs(promotion)
  await addFence(context, source, link, toFence)
  const limits = limitsOf(promotion, command, deadlineMs)
  const ends = await drain(promotion, limits)
  await copyState(promotion, limits.deadlineMs)
  promotion.requireAccepted()
  await move(context, link.name, mirrors, () => ({ from: ['promoting'], state: 'closing' }))
  const reports = await requireReports(promotion, ({ state }) => state === 'closing')
  await requireUnmoved(promotion, ends)
  // A leader that was elected after `drain` has not compared its log, but it has every committed record.
  const differing = failing(partitionsOf(context, mirrors), reports, (report) =>
    isLevelWith(ends)({ ...report, isVerified: true })
  )
  refuseIfAny(lagProblems(promotion, differing, reports))
  await handOver(promotion, reports, false)
  return reports
}

/** This can move offsets back, so it comes after every check that may refuse the promotion. */
async function handOver({ context, link, mirrors, warnings }: Checked, reports: Reports, dryRun: boolean) {
  const ends = endsOf(context, mirrors, reports)
  warnings.push(...(await context.state.handOverGroups(link.name, ends, { isPromotion: true, dryRun })))
}

async function requireReports(promotion: Promotion, test: (report: PartitionReport) => boolean): Promise<Reports> {
  const { context, link, mirrors } = promotion
  const reports = await awaitReports(context, { link: link.name, mirrors, timeoutMs: HOLD_STEP_MS }, test)
  refuseIfAny(lagProblems(promotion, failing(partitionsOf(context, mirrors), reports, test), reports))
  return reports
}

async function requireUnmoved(promotion: Promotion, ends: Ends): Promise<void> {
  const moved = movedSince(ends, await readEnds(promotion))
  if (moved.length > 0) throw new WritersError('source-still-written', moved)
}

/** Returns the mirrors of an unfinished promotion to `copying`. */
export function rollBack(context: CommandContext, link: string): Promise<void> {
  const mirrors = namedMirrors(context, link).filter(
    ({ state, previousState }) => state === 'promoting' || (state === 'closing' && previousState === 'promoting')
  )
  return move(context, link, mirrors, () => ({ from: ['promoting', 'closing'], state: 'copying' }))
}

async function explain({ source }: Promotion, { fence }: Command, { code, partitions }: WritersError, sinceMs: number) {
  const writers = (await unlessFailed(nameWriters(source, partitions, sinceMs))) ?? []
  const places = listText(partitions.map(partitionText))
  const who =
    writers.length > 0 ? listText(writers) : 'producers that are not idempotent, or that the source does not describe'
  if (code === 'open-transaction') {
    const nextStep = 'Let the producers commit or abort, or wait until their transactions time out.'
    return new RefusedError(
      'conflict',
      problem(code, `there are open transactions in ${places}, started by ${who}`, nextStep)
    )
  }
  const nextStep =
    fence === true
      ? 'The fence had no effect on them, because ACLs do not apply to super users. Stop these producers.'
      : 'Stop these producers, or deny their writes with --fence.'
  return new RefusedError(
    'conflict',
    problem(code, `the source is still receiving writes to ${places}, from ${who}`, nextStep)
  )
}
