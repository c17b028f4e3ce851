import type { Offset } from '@gregor/base'
import { OFFSET_INDEX_ENTRY_BYTES } from '../index/offset-index.ts'
import { TIME_INDEX_ENTRY_BYTES } from '../index/time-index.ts'
import type { Segment } from '../segment/segment.ts'
import type { LogConfig } from '../log-config.ts'

const RELATIVE_OFFSET_MAX = 2 ** 31 - 1

/** A segment that may be compacted. The active segment is never compacted. */
export interface SegmentToCompact {
  readonly baseOffset: Offset
  readonly sizeBytes: number
  /** Timestamp of the newest record. It is loaded only if min.compaction.lag.ms is set. */
  readonly newestMs: number
  /** Timestamp of the first batch, or -1. It is loaded only if max.compaction.lag.ms is set. */
  readonly oldestMs: number
}

export interface CompactionRules {
  /** Earlier passes compacted the log up to this offset. */
  readonly cleanedOffset: Offset
  /** True if the last pass ended early. The next pass is then due regardless of the dirty ratio. */
  readonly isUnfinished: boolean
  /** Base offset of the active segment. */
  readonly activeOffset: Offset
  /** The first offset that is not yet replicated, is not yet on disk, or belongs to an undecided transaction. */
  readonly stableOffset: Offset
  readonly nowMs: number
  readonly config: Pick<LogConfig, 'min.compaction.lag.ms' | 'max.compaction.lag.ms' | 'min.cleanable.dirty.ratio'>
}

export interface CompactionPlan {
  /** Base offset of the first segment that must not be compacted. */
  readonly endOffset: Offset
  /** The cleanable dirty bytes, as a fraction of all bytes below `endOffset`. */
  readonly dirtyRatio: number
  readonly isDue: boolean
  /** How long the plan stays valid if there is no append or segment roll. May be Infinity. */
  readonly waitMs: number
}

/** Mirrors Kafka's LogCleanerManager. `segments` is ordered oldest first and excludes the active segment. */
export function planCompaction(segments: readonly SegmentToCompact[], rules: CompactionRules): CompactionPlan {
  const { cleanedOffset, activeOffset, stableOffset, nowMs, config } = rules
  const minLagMs = config['min.compaction.lag.ms']
  const endOf = (index: number): Offset => segments[index + 1]?.baseOffset ?? activeOffset
  const firstDirty = segments.findIndex((_, index) => endOf(index) > cleanedOffset)
  const dirty = firstDirty < 0 ? [] : segments.slice(firstDirty)
  const young = minLagMs > 0 ? dirty.find(({ newestMs }) => newestMs > nowMs - minLagMs) : undefined
  const limit = Math.min(stableOffset, young?.baseOffset ?? Infinity)
  const blocked = dirty.findIndex((_, index) => endOf(firstDirty + index) > limit)
  const cleanable = blocked < 0 ? dirty : dirty.slice(0, blocked)
  const dirtyBytes = bytesOf(cleanable)
  const cleanBytes = bytesOf(segments.filter(({ baseOffset }) => baseOffset < cleanedOffset))
  const dirtyRatio = dirtyBytes === 0 ? 0 : dirtyBytes / (cleanBytes + dirtyBytes)
  const overdueInMs = oldestOf(dirty) + config['max.compaction.lag.ms'] - nowMs
  const isUnstable = blocked >= 0 && limit === stableOffset
  return {
    endOffset: dirty[blocked]?.baseOffset ?? activeOffset,
    dirtyRatio,
    isDue:
      dirtyBytes > 0 && (rules.isUnfinished || overdueInMs < 0 || dirtyRatio > config['min.cleanable.dirty.ratio']),
    waitMs: Math.min(
      isUnstable ? 0 : Infinity,
      young === undefined ? Infinity : young.newestMs + minLagMs - nowMs,
      overdueInMs < 0 ? Infinity : overdueInMs + 1
    )
  }
}

const bytesOf = (segments: readonly SegmentToCompact[]): number =>
  segments.reduce((bytes, { sizeBytes }) => bytes + sizeBytes, 0)

function oldestOf(segments: readonly SegmentToCompact[]): number {
  return segments.reduce((oldest, { oldestMs }) => (oldestMs > 0 ? Math.min(oldest, oldestMs) : oldest), Infinity)
}

/** Groups adjacent segments for merging. A group stays within the byte, offset and index limits of one segment. */
export function groupSegments(segments: readonly Segment[], endOffset: Offset, config: LogConfig): Segment[][] {
  const groups: Segment[][] = []
  let [bytes, entries, times] = [0, 0, 0]
  for (const [index, segment] of segments.entries()) {
    const group = groups.at(-1)
    bytes += segment.sizeBytes
    entries += segment.offsetIndex.count
    times += segment.timeIndex.count
    const next = segments[index + 1]?.baseOffset ?? endOffset
    const fits =
      bytes <= config['segment.bytes'] &&
      entries * OFFSET_INDEX_ENTRY_BYTES <= config['segment.index.bytes'] &&
      times * TIME_INDEX_ENTRY_BYTES <= config['segment.index.bytes'] &&
      group !== undefined &&
      next - group[0]!.baseOffset <= RELATIVE_OFFSET_MAX
    if (fits) {
      group.push(segment)
      continue
    }
    groups.push([segment])
    bytes = segment.sizeBytes
    entries = segment.offsetIndex.count
    times = segment.timeIndex.count
  }
  return groups
}
