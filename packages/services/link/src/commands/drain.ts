import { endOffsets, type FetchPosition, partitionText, retry, type TopicPartition } from '@gregor/client'
import type { Link, LinkProblem } from '@gregor/metadata'
import type { PartitionReport } from '../reports.ts'
import type { Source } from '../source.ts'
import { atSource, type CommandContext, problemOf, refuseIfAny, wait } from './context.ts'
import {
  failing,
  type NamedMirror,
  namesOf,
  partitionsOf,
  readReports,
  type Reports,
  withoutLeader
} from './mirrors.ts'

const SAMPLE_MS = 50
const SHORT_CATCH_UP_MS = 1000

export interface Promotion {
  readonly context: CommandContext
  readonly source: Source
  readonly link: Link
  readonly mirrors: readonly NamedMirror[]
}

/** Keyed by `partitionText`. */
export type Ends = ReadonlyMap<string, FetchPosition>

/**
 * Producers are active in these partitions. The producers are identified later, so that the lookup does not delay the
 * held writes.
 */
export class WritersError extends Error {
  readonly code: 'source-still-written' | 'open-transaction'
  readonly partitions: readonly TopicPartition[]

  constructor(code: WritersError['code'], partitions: readonly TopicPartition[]) {
    super(code)
    this.code = code
    this.partitions = partitions
  }
}

/** Reads the high watermarks of all partitions that the source has now, including any that are not mirrored yet. */
export async function readEnds({ context, source, link, mirrors }: Promotion): Promise<Ends> {
  const read = async (): Promise<FetchPosition[]> => {
    const known = partitionsOf(context, mirrors)
    // Both requests are sent concurrently, because forwarded writes are waiting.
    const ends = endOffsets(source.cluster, known)
    ends.catch(() => {})
    const { topics } = await source.cluster.metadata(namesOf(mirrors))
    const byName = new Map(topics.map((topic) => [topic.name, topic]))
    const gone = mirrors.filter(({ topic, topicId, hasSourceId }) => {
      const found = byName.get(topic)
      return hasSourceId && found?.errorCode === 0 && found.topicId !== topicId
    })
    const nextStep = `To make the mirrors writable with the records that they already have, run \`gregor link failover ${link.name} TOPIC\`.`
    refuseIfAny(problemOf(namesOf(gone), 'source-topic-recreated', 'the source has re-created these topics', nextStep))
    const all = topics.flatMap(({ name, partitions }) =>
      partitions.map((_, partition) => ({ topic: name!, partition }))
    )
    return all.length > known.length ? endOffsets(source.cluster, all) : ends
  }
  return new Map((await atSource(link, retry(source, read))).map((end) => [partitionText(end), end]))
}

export const movedSince = (before: Ends, now: Ends): FetchPosition[] =>
  [...now].flatMap(([name, end]) => (end.offset === (before.get(name)?.offset ?? 0) ? [] : end))

const hasReached = (ends: Ends) => (report: PartitionReport) =>
  report.isVerified && report.committedOffset >= (ends.get(partitionText(report))?.offset ?? Infinity)

/** Whether the mirror has exactly the source's records. A mirror is longer if the source has just lost records. */
export const isLevelWith = (ends: Ends) => (report: PartitionReport) =>
  hasReached(ends)(report) && report.endOffset === ends.get(partitionText(report))?.offset

const withOpenTransactions = (partitions: readonly TopicPartition[], reports: Reports): TopicPartition[] =>
  partitions.filter((place) => (reports.get(partitionText(place))?.openTransactions.length ?? 0) > 0)

/** Explains why the named partitions have not caught up. */
export function lagProblems({ link }: Promotion, behind: readonly string[], reports: Reports): LinkProblem[] {
  const causes = new Map(behind.flatMap((name) => reports.get(name)?.problem ?? []).map((one) => [one.code, one]))
  return [
    ...withoutLeader(behind.filter((name) => !reports.has(name))),
    ...problemOf(
      behind.filter((name) => reports.has(name)),
      'not-caught-up',
      'these partitions have not caught up with the source',
      `Try again when \`gregor link status ${link.name}\` shows no lag, or wait longer with --wait.`
    ),
    ...causes.values()
  ]
}

/** Waits until all of the source's current records are committed here. Producers may keep writing in the meantime. */
export async function catchUp(promotion: Promotion, deadlineMs: number): Promise<void> {
  const { context, link } = promotion
  const ends = await readEnds(promotion)
  for (;;) {
    const reports = await readReports(context, link.name)
    const behind = failing([...ends.values()], reports, hasReached(ends))
    if (behind.length === 0) return
    if (context.clock.monotonicMs() >= deadlineMs) refuseIfAny(lagProblems(promotion, behind, reports))
    await wait(context, SAMPLE_MS)
  }
}

/** Waits until the mirrors are nearly caught up, so that forwarded writes will be held only briefly. */
export async function prepareHold(promotion: Promotion, deadlineMs: number, isFenced: boolean): Promise<void> {
  const { context, link } = promotion
  for (; ; await wait(context, SAMPLE_MS)) {
    const startedMs = context.clock.monotonicMs()
    await catchUp(promotion, deadlineMs)
    const nowMs = context.clock.monotonicMs()
    const reports = await readReports(context, link.name)
    const open = isFenced ? [] : withOpenTransactions(partitionsOf(context, promotion.mirrors), reports)
    if (nowMs >= deadlineMs && open.length > 0) throw new WritersError('open-transaction', open)
    if (nowMs >= deadlineMs || (open.length === 0 && nowMs - startedMs < SHORT_CATCH_UP_MS)) return
  }
}

export interface DrainLimits {
  /** How long the source's end offsets must stay unchanged. */
  readonly quietMs: number
  /** How long to allow for in-flight writes to arrive. A later write means that a producer is still running. */
  readonly graceMs: number
  readonly deadlineMs: number
}

/**
 * Waits until the source's end offsets stop changing, all records up to them are committed here, and no transaction is
 * open. Returns the end offsets.
 */
export async function drain(promotion: Promotion, limits: DrainLimits): Promise<Ends> {
  const { context, link } = promotion
  const now = (): number => context.clock.monotonicMs()
  /** The markers that end the open transactions may arrive at any time, and do not mean that a producer is running. */
  const markersDue = new Map<string, number>()
  let ends = await readEnds(promotion)
  let stillSinceMs = now()
  const graceEndMs = stillSinceMs + limits.graceMs
  for (let previousMs = stillSinceMs; ;) {
    const askedMs = now()
    const [next, reports] = await Promise.all([readEnds(promotion), readReports(context, link.name)])
    const open = withOpenTransactions([...next.values()], reports)
    const moved = movedSince(ends, next)
    const written = moved.filter((place) => {
      const name = partitionText(place)
      const left = (markersDue.get(name) ?? 0) - (place.offset - (ends.get(name)?.offset ?? 0))
      markersDue.set(name, Math.max(left, 0))
      return left < 0
    })
    // The write may have happened at any time since the previous sample was requested.
    if (written.length > 0 && previousMs >= graceEndMs) throw new WritersError('source-still-written', written)
    for (const name of open.map(partitionText))
      markersDue.set(name, Math.max(markersDue.get(name) ?? 0, reports.get(name)!.openTransactions.length))
    if (moved.length > 0) stillSinceMs = now()
    ends = next
    previousMs = askedMs
    const behind = failing([...ends.values()], reports, isLevelWith(ends))
    if (behind.length + open.length === 0 && askedMs - stillSinceMs >= limits.quietMs) return ends
    if (now() >= Math.max(limits.deadlineMs, graceEndMs + limits.quietMs)) {
      if (moved.length > 0) throw new WritersError('source-still-written', moved)
      refuseIfAny(lagProblems(promotion, behind, reports))
      if (open.length > 0) throw new WritersError('open-transaction', open)
    }
    await wait(context, SAMPLE_MS)
  }
}
