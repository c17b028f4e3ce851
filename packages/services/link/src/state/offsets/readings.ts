import { ZERO_TOPIC_ID } from '@gregor/base'
import { partitionText } from '@gregor/client'
import type { Mirror } from '@gregor/metadata'
import type { PartitionReport } from '../../reports.ts'
import { progressBefore } from '../queues/progress.ts'
import type { MirrorTopic } from '../task.ts'
import type { GroupOffsets } from './read-offsets.ts'
import type { SourceTopicState } from './source-ends.ts'

/** A snapshot of the offsets of all groups, together with the source's end offsets just after the snapshot. */
export interface Reading {
  readonly atMs: number
  readonly groups: ReadonlyMap<string, GroupOffsets>
  readonly topics: ReadonlyMap<string, SourceTopicState>
}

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
}

const READINGS_MAX = 12

/**
 * Adds a reading to the queue of readings that are waiting for their records. If the queue is full, the reading closest
 * in time to its neighbors is dropped, but never the oldest one. If only the newest readings were kept, none would be
 * applied while the mirror lags.
 */
export function withReading<Item extends Pick<Reading, 'atMs'>>(waiting: readonly Item[], reading: Item): Item[] {
  const all = [...waiting, reading]
  if (all.length <= READINGS_MAX) return all
  const gaps = all.slice(1, -1).map((_, index) => all[index + 2]!.atMs - all[index]!.atMs)
  return all.toSpliced(gaps.indexOf(Math.min(...gaps)) + 1, 1)
}

const isRunning = ({ state }: Mirror): boolean => state !== 'paused' && state !== 'stopped'

function stateOf({ topics }: Reading, { mirror, topic }: MirrorTopic): SourceTopicState | undefined {
  const state = topics.get(topic.name)
  const isOtherTopic = mirror.hasSourceId && state?.topicId !== ZERO_TOPIC_ID && state?.topicId !== topic.id
  return isOtherTopic ? undefined : state
}

/**
 * Describes a partition that has not yet reached the source end offset recorded in `reading`. A job writes its output
 * before it commits its input offsets. Applying the reading earlier could therefore mark input as processed, although a
 * failover would lose its output.
 */
export function whatDelays(reading: Reading, { atMs, mirrors, reports, isAwaited }: Progress): string | undefined {
  for (const [topic, found] of mirrors) {
    if (!isRunning(found.mirror)) continue
    const ends = stateOf(reading, found)?.ends
    if (ends === undefined) return `topic ${topic} is missing at the source`
    for (const [partition, end] of ends.entries()) {
      const name = partitionText({ topic, partition })
      const report = reports.get(name)
      if (end === Infinity) return `the source did not return the end of ${name}`
      // The skipped records were a job's input, and the job may not have processed them when this reading was taken.
      if (atMs - reading.atMs > (report?.skippedPurgedAgeMs ?? Infinity))
        return `the source has purged records of ${name} before they were copied`
      if (end === 0 || (report?.isVerified === true && report.stableOffset >= end)) continue
      if (report?.isVerified !== true) return `${name} is not being copied`
      return report.committedOffset >= end ? `${name} has an open transaction` : `${name} is behind the source`
    }
  }
  for (const [topic, { ends }] of reading.topics)
    if (!mirrors.has(topic) && isAwaited(topic) && ends.some((end) => end > 0))
      return `topic ${topic} has no mirror yet`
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
    const state = found?.mirror.state === 'stopped' ? undefined : found && stateOf(reading, found)
    const sourceEnd = state?.ends[committed.partition]
    if (found === undefined || local === undefined || state === undefined || sourceEnd === undefined) return []
    const report = progress.reports.get(partitionText(committed))
    const end = isRunning(found.mirror) ? sourceEnd : report && Math.min(sourceEnd, report.stableOffset)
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
