import type { LinkStatus } from '@gregor/admin/links'
import { duration } from '@gregor/base/format'
import { partitionText } from '@gregor/client'
import { isOrphan, isReadOnly, type Link, type LinkProblem, storedCutOf } from '@gregor/metadata'
import { oldBrokers } from '../failover/search.ts'
import { lagOf } from '../records/core/lag.ts'
import { isBottleneck } from '../records/problems.ts'
import type { PartitionReport, SyncReport } from '../reports.ts'
import { type CommandContext, problem, problemOf, requireLink } from './context.ts'
import { knownDifferences } from './differences.ts'
import { fencedInVain, fenceRemains } from './fence.ts'
import { mergeProblems } from './merge-problems.ts'
import {
  failing,
  inState,
  type NamedMirror,
  namedMirrors,
  namesOf,
  partitionsOf,
  readReports,
  type Reports,
  seconds,
  withoutLeader,
  worst
} from './mirrors.ts'
import type { LinkCommand, LinkResults, MirrorStatus, StatusProblem } from './types.ts'

/** A link is not healthy if a failover would lose more than this. */
const BEHIND_MS = 60_000

export async function status(context: CommandContext, { name }: LinkCommand<'status'>): Promise<LinkResults['status']> {
  const links = name === undefined ? context.image.links.values() : [requireLink(context, name)]
  const sorted = links.toSorted((a, b) => (a.name < b.name ? -1 : 1))
  return { links: await Promise.all(sorted.map((link) => statusOf(context, link))) }
}

async function statusOf(context: CommandContext, link: Link): Promise<LinkStatus> {
  const { name, state, bootstrap, sourceClusterId, forwardsWrites } = link
  const reports = withCertainPoints(context, name, await readReports(context, name))
  const mirrors = namedMirrors(context, name)
  const readOnly = mirrors.filter(isLive)
  const sync = context.state.report(name)
  const problems = problemsOf(context, link, { mirrors: readOnly, reports, sync })
  const incidents = context.image.incidents
    .values(name)
    .map((incident) => ({ ...incident, partition: incident.partition ?? null }))
    .sort((a, b) => a.atMs - b.atMs)
  return {
    name,
    state,
    bootstrap,
    sourceClusterId,
    forwardsWrites,
    copiesGroups: link.groups.length > 0,
    healthy: problems.length + incidents.length === 0,
    ...progressOf(context, link, readOnly, reports),
    offsetsAgeSeconds: state === 'ended' ? null : seconds(sync.offsetsAgeMs),
    copiedGroups: sync.copiedGroups,
    localGroups: sync.localGroups,
    missingUsers: sync.missingUsers,
    mirrors: mirrors.map((mirror): MirrorStatus => ({
      topic: mirror.topic,
      state: shownState(link, mirror),
      sinceMs: mirror.sinceMs,
      partitions: partitionsOf(context, [mirror]).length,
      ...progressOf(context, link, [mirror].filter(isLive), reports),
      lostSeconds: mirror.state === 'failed-over' ? seconds(mirror.lostMs) : null
    })),
    problems,
    differences: mergeProblems(knownDifferences(context, name)),
    incidents
  }
}

/** Until a mirror with transactions has a cut, nobody knows how much a failover would remove from it. */
function withCertainPoints(context: CommandContext, link: string, reports: Reports): Reports {
  if (oldBrokers(context).length > 0) return reports
  const isUncut = ({ topicId, state, hasTransactions }: PartitionReport): boolean =>
    hasTransactions === true && state !== 'stopped' && storedCutOf(context.image, link, topicId) === undefined
  return new Map(
    Array.from(reports, ([name, report]) => [
      name,
      isUncut(report) ? { ...report, recoveryPointMs: undefined } : report
    ])
  )
}

/** The mirror of a deleted topic has nothing left to copy, so it has neither a lag nor a problem. */
const isLive = (mirror: NamedMirror): boolean => !isOrphan(mirror) && isReadOnly(mirror)

function shownState(link: Link, mirror: NamedMirror): MirrorStatus['state'] {
  if (mirror.state === 'stopped' && isOrphan(mirror)) return 'source-deleted'
  return mirror.state === 'copying' && link.state === 'paused' ? 'paused' : mirror.state
}

/** A partition learns the source's end offset only by fetching. */
const isFetching = ({ problem: found }: PartitionReport): boolean => found === undefined || isBottleneck(found)

function progressOf(context: CommandContext, link: Link, mirrors: readonly NamedMirror[], reports: Reports) {
  const all = partitionsOf(context, mirrors).map((place) => reports.get(partitionText(place)))
  const isIdle = link.state === 'paused' || inState(mirrors, 'paused', 'stopped').length > 0
  const lags = all.map((report) => (report !== undefined && isFetching(report) ? lagOf(report) : undefined))
  return {
    recoveryPointSeconds: seconds(worst(all.map((report) => report?.recoveryPointMs))),
    lag: isIdle || worst(lags) === undefined ? null : lags.reduce<number>((sum, lag) => sum + lag!, 0)
  }
}

interface Facts {
  /** The read-only mirrors. */
  readonly mirrors: readonly NamedMirror[]
  readonly reports: Reports
  readonly sync: SyncReport
}

function problemsOf(context: CommandContext, link: Link, { mirrors, reports, sync }: Facts): StatusProblem[] {
  const { name, state } = link
  const partitions = partitionsOf(context, mirrors)
  const reported = mergeProblems([
    ...sync.problems,
    ...mirrors.flatMap(({ problem: found, topic }) => (found === undefined ? [] : { ...found, topic })),
    ...partitions.flatMap((place) => {
      const found = reports.get(partitionText(place))?.problem
      // A leader sees a deletion shortly before the link confirms it.
      return found === undefined || isOrphan({ problem: found }) ? [] : { ...found, topic: place.topic }
    })
  ])
  const unreported = partitions.filter((place) => !reports.has(partitionText(place)))
  const paused = namesOf(inState(mirrors, 'paused'))
  const resume = `Run \`gregor link resume ${name}\`. Until then, the recovery point keeps falling further behind.`
  const problems = [
    ...reported,
    ...about(namesOf(unreported), withoutLeader(unreported.map(partitionText))),
    ...(state === 'paused'
      ? about([], [problem('paused', 'the link is paused', resume)])
      : about(paused, problemOf(paused, 'paused', 'these topics are paused', resume))),
    ...about([], fenceRemains(fencedInVain(link, mirrors)))
  ]
  // An old or unknown recovery point is reported only if no other problem explains it.
  if (state === 'paused' || reported.some(({ topics }) => topics.length === 0)) return problems
  const explained = new Set(problems.flatMap(({ topics }) => topics))
  const others = mirrors.filter(({ topic }) => !explained.has(topic))
  return [...problems, ...delays(context, link, { mirrors: others, reports, sync })]
}

function delays(context: CommandContext, { name, state }: Link, { mirrors, reports, sync }: Facts): StatusProblem[] {
  const topicsWhere = (test: (ms: number | undefined) => boolean): string[] =>
    namesOf(
      mirrors.filter(
        (mirror) => failing(partitionsOf(context, [mirror]), reports, (one) => !test(one.recoveryPointMs)).length > 0
      )
    )
  const unknown = topicsWhere((ms) => ms === undefined)
  const behind = topicsWhere((ms) => ms !== undefined && ms > BEHIND_MS)
  const watch = `Run \`gregor link status ${name}\` again, and check that the lag is decreasing.`
  const isSilent = state === 'running' && unknown.length === 0 && sync.contactAgeMs === undefined
  return [
    ...about(
      unknown,
      problemOf(unknown, 'recovery-point-unknown', 'these topics have not caught up with the source yet', watch)
    ),
    ...about(
      behind,
      problemOf(
        behind,
        'behind',
        `a failover would lose more than ${duration(BEHIND_MS)} of writes to these topics`,
        `${watch} If it does not, check the network between the clusters, and the link's rate limit, which \`gregor link alter ${name} --rate\` changes.`
      )
    ),
    ...about([], isSilent ? [problem('source-not-contacted', 'the source has not responded yet', watch)] : [])
  ]
}

const about = (topics: readonly string[], problems: readonly LinkProblem[]): StatusProblem[] =>
  problems.map((found) => ({ ...found, topics: [...new Set(topics)] }))
