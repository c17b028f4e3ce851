import { partitionText, unlessFailed } from '@gregor/client'
import { isReadOnly, type Link, type LinkProblem } from '@gregor/metadata'
import type { PartitionReport } from '../reports.ts'
import { type CommandContext, problemOf, refuseIfAny, requireLink } from './context.ts'
import { differencesOf } from './differences.ts'
import { handOverAt, tryHandOver } from './hand-over-groups.ts'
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
import { openTransactions, transactionalProducers } from './torn-transactions.ts'
import type { LinkCommand, LinkResults } from './types.ts'

export async function failover(
  context: CommandContext,
  command: LinkCommand<'failover'>
): Promise<LinkResults['failover']> {
  const link = requireLink(context, command.name)
  const { name } = link
  const mirrors = selectReadOnly(context, name, command)
  const differences = differencesOf(context, command)
  const promotable = command.confirmed === true ? [] : inState(mirrors, 'copying', 'paused')
  const questions = await sourceAnswers(context, link, namesOf(promotable))
  const askedMs = context.clock.wallMs()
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
  // List the producers now, because some producer state is dropped when a topic becomes writable.
  const producers = await transactionalProducers(context, name, reports)
  warnings.push(...offsetsAhead(context, link, mirrors))
  if (command.dryRun === true)
    warnings.push(...questions, ...(await tryHandOver(context, name, handOverAt(context, mirrors, reports), true)))
  else {
    refuseIfAny(questions)
    await move(context, name, mirrors, ({ topicId, problem }) => ({
      from: ['copying', 'paused', 'stopped'],
      state: 'closing',
      problem,
      lostMs: lostMs.get(topicId)
    }))
    reports = await finish(context, name, mirrors, isWholeLink(command), warnings)
    warnings.push(...uncommitted(context, mirrors, reports))
  }
  const worstMs = worst([...lostMs.values()])
  const { transactions, problems } = await openTransactions(context, name, partitionsOf(context, mirrors), {
    reports,
    producers
  })
  return {
    ...changeResult(command, namesOf(mirrors), [...warnings, ...problems]),
    differences,
    partitions: endsOf(context, mirrors, reports),
    lostSeconds: seconds(worstMs),
    completeUntilMs: worstMs === undefined ? null : Math.floor(askedMs - worstMs),
    transactions
  }
}

const recoveryPointOf = (context: CommandContext, mirror: NamedMirror, reports: Reports): number | undefined =>
  worst(partitionsOf(context, [mirror]).map((place) => reports.get(partitionText(place))?.recoveryPointMs))

/**
 * Before it copies group offsets, the link waits only for running mirrors. The offsets may therefore mark input as
 * processed although its output is missing here.
 */
function offsetsAhead(context: CommandContext, { name, groups }: Link, mirrors: readonly NamedMirror[]): LinkProblem[] {
  const hasOtherTopics = namedMirrors(context, name).length > 1
  return problemOf(
    groups.length > 0 && hasOtherTopics ? namesOf(inState(mirrors, 'paused', 'stopped')) : [],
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

/**
 * Makes closing mirrors writable, or restores their earlier states if a partition has no leader. It first waits for the
 * end offsets to be committed. Otherwise, if the leader died, reversing the link would not save the records that
 * existed only on that leader.
 */
export async function finish(
  context: CommandContext,
  link: string,
  mirrors: readonly NamedMirror[],
  endsLink: boolean,
  warnings: LinkProblem[] = []
) {
  const current = ({ topicId }: NamedMirror) => context.image.mirrors.get(topicId)
  const wanted = { link, mirrors, timeoutMs: LEADERS_TIMEOUT_MS }
  const reports = await awaitReports(context, wanted, (report) => isClosed(report) && isCommitted(report))
  const missing = failing(partitionsOf(context, mirrors), reports, isClosed)
  if (missing.length > 0) {
    await move(context, link, mirrors, (mirror) => ({
      from: ['closing'],
      state: current(mirror)?.previousState ?? 'copying',
      problem: current(mirror)?.problem
    }))
    requireLeaders(context, link, missing)
  }
  warnings.push(...(await tryHandOver(context, link, handOverAt(context, mirrors, reports), false)))
  const transitionOf = (mirror: NamedMirror) => ({
    from: ['closing'] as const,
    state: 'failed-over' as const,
    promotionPoints: pointsOf(context, mirror, reports),
    lostMs: current(mirror)?.lostMs
  })
  const finishing = () => move(context, link, mirrors, transitionOf, endsLink ? 'ended' : undefined)
  // After a lost response, the second attempt either commits the entry or is rejected because the first one did.
  await finishing().catch(async (error: unknown) => {
    await unlessFailed(finishing())
    if (mirrors.some((mirror) => isReadOnly(current(mirror)))) throw error
  })
  return reports
}

const uncommitted = (context: CommandContext, mirrors: readonly NamedMirror[], reports: Reports): LinkProblem[] =>
  problemOf(
    failing(partitionsOf(context, mirrors), reports, isCommitted),
    'not-replicated',
    'the last copied records of these partitions are not on enough replicas yet',
    'Start the brokers that are down. `gregor doctor` names them.'
  )
