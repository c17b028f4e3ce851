import { partitionText, type TopicPartition, unlessFailed } from '@gregor/client'
import {
  copiedJobsOf,
  isReadOnly,
  type Link,
  type LinkProblem,
  type Mirror,
  mirrorsOf,
  type MirrorState,
  type MirrorTransition
} from '@gregor/metadata'
import { withJobTopics } from '../state/jobs/job-topics.ts'
import { nameMatcher } from '../state/select-topics.ts'
import type { PartitionReport } from '../reports.ts'
import { type CommandContext, problemOf, RefusedError, wait } from './context.ts'
import { checkPatterns, requireTopicPatterns, unmatchedAmong } from './patterns.ts'
import type { PartitionEnd, TopicSelection } from './types.ts'

export interface NamedMirror extends Mirror {
  readonly topic: string
}

/** Keyed by `partitionText`. */
export type Reports = ReadonlyMap<string, PartitionReport>

/** The problem of a mirror that `link alter` has stopped. */
export const NOT_SELECTED = 'topic-not-selected'

export const POLL_MS = 20
/** How long a command waits for the partitions' leaders to apply its change. It allows for a leader election. */
export const LEADERS_TIMEOUT_MS = 5000

/** Returns the link's mirrors, sorted by name. */
export function namedMirrors({ image }: Pick<CommandContext, 'image'>, link: string): NamedMirror[] {
  return mirrorsOf(image, link)
    .flatMap((mirror) => {
      const topic = image.topics.get(mirror.topicId)
      return topic === undefined ? [] : { ...mirror, topic: topic.name }
    })
    .sort((a, b) => (a.topic < b.topic ? -1 : 1))
}

export const namesOf = (mirrors: readonly { readonly topic: string }[]): string[] => mirrors.map(({ topic }) => topic)

export const isWholeLink = ({ topics = [], excludedTopics = [] }: TopicSelection): boolean =>
  topics.length + excludedTopics.length === 0

/** Applies a selection. A pattern that matches nothing is refused, because it is probably a typing error. */
export function select<Item extends { readonly topic: string }>(
  items: readonly Item[],
  { topics = [], excludedTopics = [] }: TopicSelection,
  link: string
): Item[] {
  const names = namesOf(items)
  requireTopicPatterns([...topics, ...excludedTopics])
  checkPatterns('topic', topics, names)
  checkPatterns('exclusion', excludedTopics, names)
  const unmatched = unmatchedAmong([...topics, ...excludedTopics], names)
  const nextStep = `\`gregor link status ${link}\` lists the topics. Run it against the cluster that has the link.`
  const [unknown] = problemOf(unmatched, 'no-such-mirror', `link ${link} has no topic that matches`, nextStep)
  if (unknown !== undefined) throw new RefusedError('not-found', unknown)
  const [isIncluded, isExcluded] = [nameMatcher(topics.length > 0 ? topics : ['*']), nameMatcher(excludedTopics)]
  return items.filter(({ topic }) => isIncluded(topic) && !isExcluded(topic))
}

export function selectReadOnly(context: CommandContext, link: string, selection: TopicSelection): NamedMirror[] {
  const all = namedMirrors(context, link)
  const jobs = copiedJobsOf(context.image.links.get(link) ?? {})
  return withJobTopics(all.filter(isReadOnly), select(all, selection, link), jobs, selection)
}

export const partitionsOf = ({ image }: Pick<CommandContext, 'image'>, mirrors: readonly Mirror[]) =>
  mirrors.flatMap(({ topicId }) => image.topics.get(topicId)?.partitions ?? [])

export async function readReports(context: CommandContext, link: string): Promise<Reports> {
  return new Map((await context.partitionReports(link)).map((report) => [partitionText(report), report]))
}

/** Polls the leaders until every partition's report passes `test`, or time runs out. Returns the last reports. */
export async function awaitReports(
  context: CommandContext,
  { link, mirrors, timeoutMs }: { link: string; mirrors: readonly Mirror[]; timeoutMs: number },
  test: (report: PartitionReport) => boolean
): Promise<Reports> {
  const deadlineMs = context.clock.monotonicMs() + timeoutMs
  for (;;) {
    // The caller may be in the middle of a change. It must get to undo that, even if a leader is too old to report.
    const reports: Reports = (await unlessFailed(readReports(context, link))) ?? new Map()
    const isDone = failing(partitionsOf(context, mirrors), reports, test).length === 0
    if (isDone || context.clock.monotonicMs() >= deadlineMs) return reports
    await wait(context, POLL_MS)
  }
}

/** Returns the names of the partitions whose report is missing or fails `test`. */
export const failing = (
  partitions: readonly TopicPartition[],
  reports: Reports,
  test: (report: PartitionReport) => boolean = () => true
): string[] => partitions.map(partitionText).filter((name) => !(reports.has(name) && test(reports.get(name)!)))

export const withoutLeader = (partitions: readonly string[], alternative = ''): LinkProblem[] =>
  problemOf(
    partitions,
    'no-leader',
    'these partitions have no leader in this cluster, or the leader does not respond',
    `If the mirrors are new, try again in a few seconds. Otherwise, start the brokers that are down. \`gregor why ${partitions[0]}\` names them, and explains how to continue without them.${alternative}`
  )

/** Says what a change of sides does with the mirrors of deleted topics. */
export function orphanWarnings(mirrors: readonly NamedMirror[]): LinkProblem[] {
  const named = (code: string, message: string, nextStep: string): LinkProblem[] =>
    problemOf(namesOf(mirrors.filter(({ problem }) => problem?.code === code)), code, message, nextStep)
  return [
    ...named(
      'source-topic-deleted',
      'these topics were deleted at the source, and become ordinary topics here with the records that were copied',
      'If you do not need them, delete them with `gregor topics delete`.'
    ),
    ...named(
      'source-topic-recreated',
      'these topics were created again at the source, and become ordinary topics here with the records of the OLD topics',
      'Only the source has the records of the new topics.'
    )
  ]
}

/** Returns the greatest value, or undefined if there are no values or any value is unknown. */
export function worst(values: readonly (number | undefined)[]): number | undefined {
  if (values.length === 0 || values.includes(undefined)) return undefined
  return values.reduce((a, b) => Math.max(a!, b!))
}

export const seconds = (ms: number | undefined): number | null => (ms === undefined ? null : Math.ceil(ms) / 1000)

export function endsOf(context: CommandContext, mirrors: readonly Mirror[], reports: Reports): PartitionEnd[] {
  return partitionsOf(context, mirrors).map((place) => {
    const { topic, partition, endOffset: offset, sourceEpoch } = reports.get(partitionText(place))!
    return { topic, partition, offset, sourceEpoch }
  })
}

export const pointsOf = (context: CommandContext, mirror: Mirror, reports: Reports): Mirror['promotionPoints'] =>
  partitionsOf(context, [mirror]).map((place) => {
    const { endOffset: offset, sourceEpoch, gapOffset } = reports.get(partitionText(place))!
    return { offset, sourceEpoch, gapOffset }
  })

/** Changes the state of all the mirrors in one metadata entry. */
export async function move<Item extends Mirror>(
  context: CommandContext,
  link: string,
  mirrors: readonly Item[],
  transitionOf: (mirror: Item) => Omit<MirrorTransition, 'topicId'>,
  linkState?: Link['state']
): Promise<void> {
  const transitions = mirrors.map((mirror) => ({ topicId: mirror.topicId, ...transitionOf(mirror) }))
  if (transitions.length > 0 || linkState !== undefined)
    await context.change({ kind: 'move-mirrors', link, transitions, linkState })
}

export const inState = (mirrors: readonly NamedMirror[], ...states: readonly MirrorState[]): NamedMirror[] =>
  mirrors.filter(({ state }) => states.includes(state))
