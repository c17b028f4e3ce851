import type { Clock, FileSystem, LeaderEpoch, Logger, Offset, Random, Scheduler, SparseMap } from '@gregor/base'
import type { OpenCompactionPass } from './compact/compaction-pass.ts'
import type { DiskSpace } from './dirs/disk-space.ts'
import type { FilePool } from './files/file-pool.ts'
import type { RecoveryBudget } from './flush/recovery-budget.ts'
import type { IndexMemory } from './index/index-memory.ts'
import type { LeaderEpochCache } from './leader-epoch-cache.ts'
import { isTiered, type LogConfig } from './log-config.ts'
import type { ProducerStateManager } from './producers/producer-state-manager.ts'
import type { CacheBudget } from './read/cache-budget.ts'
import type { TailCache } from './read/tail-cache.ts'
import type { Segment } from './segment/segment.ts'
import type { LogIdentity } from './types.ts'

/** Shared by all logs of a broker. */
export interface LogServices {
  readonly fileSystem: FileSystem
  readonly files: FilePool
  /** Repeats work on the files of a log while something is short, and tells operators what. */
  readonly repeat: (directory: string, work: () => Promise<void>) => Promise<void>
  /** Whether writes to a log dir are waiting for room. */
  readonly isFull: (dir: string) => boolean
  /** Folders of logs whose file operations do not wait for room at present, since `repeat` does. */
  readonly impatient: Set<string>
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly indexMemory: IndexMemory
  readonly cacheBudget: CacheBudget
  /** Bytes of a log dir that may wait for its disk before leaders refuse appends. */
  readonly unwrittenBytesMax: number
  /** Bytes between two recovery marks of a log. */
  readonly markBytes: number
  readonly recoveryBudget: RecoveryBudget
  /** Starts a compaction pass, which decodes records outside the event loop. */
  readonly openCompactionPass: OpenCompactionPass
}

/** A segment that was closed, and whose files are not complete and durable yet. */
export interface ClosingSegment {
  readonly segment: Segment
  /** Where the next segment begins. */
  readonly endOffset: Offset
  /** The producer snapshot at that offset. */
  readonly snapshot: Buffer
}

/**
 * The state of a log in memory. The functions that append, flush, read, truncate and delete work on it.
 *
 * Invariants: there is always a segment, and the last one is the active one. Segments are ascending, with gaps only where
 * compaction left them. logStartOffset <= syncedOffset <= flushedOffset <= logEndOffset.
 */
export interface LogState {
  readonly identity: LogIdentity
  /** Changes when the log has moved to another log dir. */
  directory: string
  /**
   * Whether the folder durably names the topic (`partition.metadata`). It does before it holds anything else, so that no later
   * topic of the same name takes over the records.
   */
  identified: boolean
  /** What the disk of the log dir can take. */
  diskSpace: DiskSpace
  config: LogConfig
  readonly segments: Segment[]
  /** Oldest first. All segments before them are complete and durable. */
  readonly closing: ClosingSegment[]
  /** Empty segments that were replaced. The next flush removes their files first. */
  readonly obsolete: Segment[]
  readonly epochs: LeaderEpochCache
  producers: ProducerStateManager
  readonly tail: TailCache
  logStartOffset: Offset
  /** All records from the start up to here are in the tier; -1 = unknown. */
  tierEndOffset: Offset
  logEndOffset: Offset
  highWatermark: Offset
  /** Records below it may be acknowledged. */
  flushedOffset: Offset
  /** Records below it are durable in the log's own files. Recovery begins here. */
  syncedOffset: Offset
  /** Whether the epoch cache differs from its file. */
  epochsChanged: boolean
  /** End offset of the newest producer snapshot on disk; -1 = none. */
  snapshotOffset: number
  /** Offset of the last recovery mark; -1 = none. */
  markOffset: number
  /** A recovery mark is due at the next flush, whatever the bytes since the last one. */
  markRequested: boolean
  /** Positions at which sequential readers will go on, by offset. */
  readonly readAhead: SparseMap<Offset, { readonly segment: Segment; readonly position: number }>
  /** Counts truncations. A read that began before one of them starts again. */
  generation: number
  /** Counts how often compaction has replaced segments, or the log has moved to another log dir. */
  swaps: number
  /** Resolves when the present swap of files has ended. */
  swapping: Promise<void> | undefined
  /** A truncation or reset is under way: no appends. */
  truncating: boolean
  /** The log is being copied to another log dir: no compaction. */
  moving: boolean
  failure: Error | undefined
}

/** The name of a log in messages. */
export function logName(state: { readonly identity: LogIdentity; readonly directory: string }): string {
  return `${state.identity.topic}-${state.identity.partition} (${state.directory})`
}

export function activeSegment(state: LogState): Segment {
  return state.segments.at(-1)!
}

/** Records below it are deleted, or only in the tier. */
export function localStartOf({ config, segments, logStartOffset }: LogState): Offset {
  // Compaction may leave a gap before the first segment, which is no tier.
  return isTiered(config) && segments[0]!.baseOffset > logStartOffset ? segments[0]!.baseOffset : logStartOffset
}

/** Without a tier, a log starts no earlier than its files. */
export function startAtFiles(state: LogState): void {
  if (isTiered(state.config)) return
  state.tierEndOffset = -1 as Offset
  const { baseOffset } = state.segments[0]!
  if (baseOffset > state.logStartOffset) state.logStartOffset = baseOffset
  if (state.epochs.truncateFromStart(state.logStartOffset)) state.epochsChanged = true
}

/** Drops what memory holds of the closed segments up to `last`. Reads must not return records that the files have lost. */
export function uncacheThrough(state: LogState, services: LogServices, last: Segment): void {
  state.tail.dropThrough(last)
  services.cacheBudget.account(state.tail)
}

/** Index of the segment that holds `offset`, or of the first one when it is before all. */
export function segmentIndexOf(state: LogState, offset: Offset): number {
  let low = 0
  let high = state.segments.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (state.segments[middle]!.baseOffset > offset) high = middle
    else low = middle + 1
  }
  return Math.max(low - 1, 0)
}

/** Epoch of the last batch; of the newest leadership known when there is none. */
export function lastEpochOf({
  epochs,
  logStartOffset,
  logEndOffset
}: Pick<LogState, 'epochs' | 'logStartOffset' | 'logEndOffset'>): LeaderEpoch {
  return logEndOffset > logStartOffset ? epochs.epochForOffset((logEndOffset - 1) as Offset) : epochs.latestEpoch
}

/** Bytes between two offsets, roughly: as if the records of a segment were all of one size. */
export function bytesBetween(state: LogState, from: Offset, to: Offset): number {
  let bytes = 0
  for (const segment of state.segments.slice(segmentIndexOf(state, from), segmentIndexOf(state, to) + 1)) {
    const offsets = segment.nextOffset - segment.baseOffset
    const wanted = Math.min(to, segment.nextOffset) - Math.max(from, segment.baseOffset)
    if (offsets > 0 && wanted > 0) bytes += (segment.sizeBytes * wanted) / offsets
  }
  return Math.round(bytes)
}

export function logSizeBytes(state: LogState): number {
  return state.segments.reduce((bytes, segment) => bytes + segment.sizeBytes, 0)
}

/**
 * Runs a read of the files that may overlap with changes to them, and repeats it when a truncation or a swap came in
 * between: its result, or its failure, may then mean nothing.
 */
export async function withStableFiles<Value>(state: LogState, look: () => Promise<Value>): Promise<Value> {
  for (;;) {
    await state.swapping
    if (state.failure !== undefined) throw state.failure
    const { generation, swaps } = state
    const isStable = (): boolean =>
      state.generation === generation && state.swaps === swaps && state.swapping === undefined
    try {
      const value = await look()
      if (isStable()) return value
    } catch (error) {
      if (isStable()) throw error
    }
  }
}
