import { ZERO_TOPIC_ID } from '@gregor/base'
import { partitionText } from '@gregor/client'
import type { Mirror, StoredCut } from '@gregor/metadata'
import type { PartitionReport } from '../../reports.ts'
import { progressBefore } from '../queues/progress.ts'
import type { MirrorTopic } from '../task.ts'
import type { GroupOffsets } from './read-offsets.ts'
import type { SourceTopicState } from './source-ends.ts'

type TopicStates = ReadonlyMap<string, SourceTopicState>

/** A snapshot of the offsets of all groups, together with the source's end offsets just after the snapshot. */
export interface Reading {
  /** When the offsets were read. */
  readonly atMs: number
  /** When the ends were read. */
  readonly endsMs: number
  /**
   * - `exact`: the source held its commits while the ends were read.
   * - `inexact`: a transaction may have only some of its markers below the ends.
   * - `plain`: no transaction was running, as far as the mirrors knew, so the ends cannot serve as a cut.
   */
  readonly kind: 'exact' | 'inexact' | 'plain'
  readonly groups: ReadonlyMap<string, GroupOffsets>
  readonly topics: TopicStates
  /** For an inexact cut. A transaction with a marker below the ends has all its records below these later ends. */
  readonly laterTopics?: TopicStates | undefined
}

export interface TopicCut extends Pick<StoredCut, 'ends' | 'isExact' | 'floors'>, Pick<Reading, 'endsMs'> {}

/** This cluster's progress in copying from the source. */
export interface Progress {
  /** When the reports arrived. */
  readonly atMs: number
  /** The read-only mirrors, by name. */
  readonly mirrors: ReadonlyMap<string, MirrorTopic>
  /** Keyed by `partitionText`. */
  readonly reports: ReadonlyMap<string, PartitionReport>
  /** Whether the link is about to create a mirror for the topic. */
  readonly isAwaited: (topic: string) => boolean
  /** Has an entry for each mirror with transactions, even if it has no cut yet. */
  readonly cuts: ReadonlyMap<string, TopicCut | undefined>
  /** Why a mirror's cut does not advance. */
  readonly heldBy?: ReadonlyMap<string, string | undefined>
  /** False during an upgrade. */
  readonly storesCuts: boolean
}

const READINGS_MAX = 12
/** The newest readings are the next cuts of the mirrors that do not lag. */
const NEWEST_KEPT = 3
/**
 * Offsets are applied only with an inexact cut that is this much newer. By then, the commits that they rely on have
 * their markers, and a failover that searches downward from the cut rarely has to go back this far.
 */
const MARKERS_MS = 1000

/**
 * Adds a reading to the queue of readings that are waiting for their records. If the queue is full, the reading closest
 * in time to its neighbors is dropped, but never the oldest one. If only the newest readings were kept, none would be
 * applied while the mirror lags.
 */
export function withReading<Item extends Pick<Reading, 'atMs'>>(waiting: readonly Item[], reading: Item): Item[] {
  const all = [...waiting, reading]
  if (all.length <= READINGS_MAX) return all
  const gaps = all.slice(1, -NEWEST_KEPT).map((_, index) => all[index + 2]!.atMs - all[index]!.atMs)
  return all.toSpliced(gaps.indexOf(Math.min(...gaps)) + 1, 1)
}

const isRunning = ({ state }: Mirror): boolean => state !== 'paused' && state !== 'stopped'

export function stateOf(topics: TopicStates, { mirror, topic }: MirrorTopic): SourceTopicState | undefined {
  const state = topics.get(topic.name)
  const isOtherTopic = mirror.hasSourceId && state?.topicId !== ZERO_TOPIC_ID && state?.topicId !== topic.id
  return isOtherTopic ? undefined : state
}

const reportsOf = ({ topic }: MirrorTopic, { reports }: Progress): (PartitionReport | undefined)[] =>
  topic.partitions.map((_, partition) => reports.get(partitionText({ topic: topic.name, partition })))

/** Describes a partition of the topic that has not yet reached the source's end offset. */
export function whatLags(topics: TopicStates, topic: string, progress: Progress): string | undefined {
  const found = progress.mirrors.get(topic)
  if (found === undefined)
    return topics.get(topic)?.ends.some((end) => end > 0) ? `topic ${topic} has no mirror yet` : undefined
  const ends = stateOf(topics, found)?.ends
  if (ends === undefined) return `topic ${topic} is missing at the source`
  const isPaused = found.mirror.state === 'paused'
  for (const [partition, end] of ends.entries()) {
    const name = partitionText({ topic, partition })
    const report = progress.reports.get(name)
    if (end === Infinity) return `the source did not return the end of ${name}`
    if (end === 0) continue
    // A paused mirror is not compared with its source again, but it has a recovery point only if it once matched.
    if (report === undefined || !(isPaused ? report.recoveryPointMs !== undefined : report.isVerified))
      return `${name} is not being copied`
    if (report.committedOffset < end) return `${name} is ${isPaused ? 'paused' : 'behind the source'}`
    if (!progress.storesCuts && report.stableOffset < end) return `${name} has an open transaction`
  }
  return undefined
}

/** Whether the mirror has records that a failover would remove, or has no cut although it needs one. */
export function isPastCut(topic: string, progress: Progress): boolean {
  const cut = progress.cuts.get(topic)
  if (cut === undefined) return progress.cuts.has(topic)
  return reportsOf(progress.mirrors.get(topic)!, progress).some(
    (report, partition) => report !== undefined && report.committedOffset > (cut.ends[partition] ?? 0)
  )
}

/** Whether a failover would keep the mirror as it is, without aborting anything. */
export const isAtRest = (topic: string, progress: Progress): boolean =>
  !isPastCut(topic, progress) &&
  reportsOf(progress.mirrors.get(topic)!, progress).every((report) => !report?.openTransactions.length)

/** Whether a failover keeps every transaction that was committed before the reading. */
function isKept({ endsMs }: Reading, topic: string, progress: Progress): boolean {
  if (!progress.cuts.has(topic) || isAtRest(topic, progress)) return true
  const cut = progress.cuts.get(topic)
  return cut !== undefined && cut.endsMs >= endsMs + (cut.isExact ? 0 : MARKERS_MS)
}

/** Returns the running mirrors that have reached the reading, but whose cuts wait for another topic. */
export const heldTopics = (reading: Reading, progress: Progress): string[] =>
  [...progress.cuts.keys()].filter(
    (topic) =>
      isRunning(progress.mirrors.get(topic)!.mirror) &&
      !isKept(reading, topic, progress) &&
      whatLags(reading.topics, topic, progress) === undefined
  )

/**
 * Describes why a failover would not yet keep all records that the source had at `reading`. A job writes its output
 * before it commits its input offsets. Applying the reading earlier could therefore mark input as processed, although a
 * failover would lose its output. The output of a transaction that is still open counts for nothing.
 */
export function whatDelays(reading: Reading, progress: Progress): string | undefined {
  const { atMs, mirrors, isAwaited } = progress
  const awaited = [...reading.topics.keys()].filter((topic) => !mirrors.has(topic) && isAwaited(topic))
  const running = [...mirrors].filter(([, found]) => isRunning(found.mirror))
  for (const topic of [...running.map(([name]) => name), ...awaited]) {
    const lag = whatLags(reading.topics, topic, progress)
    if (lag !== undefined) return lag
  }
  for (const [topic, found] of running) {
    // The skipped records were a job's input, and the job may not have processed them when this reading was taken.
    const purged = reportsOf(found, progress).find((one) => atMs - reading.atMs > (one?.skippedPurgedAgeMs ?? Infinity))
    if (purged !== undefined) return `the source has purged records of ${partitionText(purged)} before they were copied`
    if (isKept(reading, topic, progress)) continue
    const reason = progress.heldBy?.get(topic)
    return `the transactions of ${topic} wait for a consistent cut${reason === undefined ? '' : `, and ${reason}`}`
  }
  return undefined
}

/**
 * Returns the group offsets that this cluster may store. Assumes that `whatDelays` found no reason to delay this
 * reading.
 */
export function applicableOffsets(
  reading: Reading,
  { offsets }: GroupOffsets,
  progress: Progress
): GroupOffsets['offsets'] {
  return offsets.flatMap((committed) => {
    const found = progress.mirrors.get(committed.topic)
    const local = found?.topic.partitions[committed.partition]
    // The offsets of a stopped mirror may belong to a new topic with the same name.
    const state = found?.mirror.state === 'stopped' ? undefined : found && stateOf(reading.topics, found)
    const sourceEnd = state?.ends[committed.partition]
    if (found === undefined || local === undefined || state === undefined || sourceEnd === undefined) return []
    const report = progress.reports.get(partitionText(committed))
    const cut = progress.cuts.get(committed.topic)
    const keptEnd = cut === undefined ? Infinity : ((cut.floors ?? cut.ends)[committed.partition] ?? 0)
    const end = isRunning(found.mirror) ? sourceEnd : report && Math.min(sourceEnd, report.stableOffset, keptEnd)
    if (end === undefined) return []
    // The metadata and the epoch describe the original position, so they are dropped when the offset is clamped to the
    // end offset.
    if (committed.offset > end)
      return [{ ...progressBefore(committed, end), offset: end, leaderEpoch: -1, metadata: '' }]
    // A client can commit an arbitrary leader epoch. Raising the partition's epoch to match could exhaust the epoch
    // range.
    const isInvented = committed.leaderEpoch > Math.max(local.leaderEpoch, state.leaderEpochs[committed.partition]!)
    return [isInvented ? { ...committed, leaderEpoch: -1 } : progressBefore(committed, end)]
  })
}
