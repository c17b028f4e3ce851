import {
  type Clock,
  countLeading,
  type FileSystem,
  type LeaderEpoch,
  type Logger,
  type Offset,
  type Random,
  type Result,
  type Scheduler,
  type Semaphore,
  type SparseMap
} from '@gregor/base'
import type { BatchRules, RecordsFault } from '@gregor/protocol'
import type { QuickPreparer } from './append/quick-preparer.ts'
import type { OpenCompactionPass } from './compact/compaction-pass.ts'
import type { DiskSpace } from './dirs/disk-space.ts'
import type { FilePool } from './files/file-pool.ts'
import type { RecoveryBudget } from './flush/recovery-budget.ts'
import type { WriteLoad } from './flush/write-load.ts'
import type { IndexMemory } from './index/index-memory.ts'
import type { LeaderEpochCache } from './leader-epoch-cache.ts'
import { isTiered, type LogConfig } from './log-config.ts'
import type { MirrorHistory } from './mirror/history.ts'
import type { ProducerStateManager } from './producers/producer-state-manager.ts'
import type { CacheBudget } from './read/cache-budget.ts'
import type { TailCache } from './read/tail-cache.ts'
import type { Segment } from './segment/segment.ts'
import type { LogIdentity } from './types.ts'
import type { Suspects } from './unchecked/suspects.ts'

/** Shared by all logs of a broker. */
export interface LogServices {
  readonly fileSystem: FileSystem
  readonly files: FilePool
  /** During a resource shortage, retries an operation on a log's files and reports the shortage to operators. */
  readonly repeat: (directory: string, work: () => Promise<void>) => Promise<void>
  /** Whether writes to a log dir are waiting for disk space. */
  readonly isFull: (dir: string) => boolean
  /**
   * Operations on these files and partition directories fail instead of waiting for disk space. The caller retries them.
   */
  readonly impatient: Set<string>
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly indexMemory: IndexMemory
  readonly cacheBudget: CacheBudget
  readonly leaderWrites: WriteLoad
  readonly quickPreparer: QuickPreparer
  /** Checks a stored batch that is too large for `quickPreparer`. See `LogManager.prepareBatchesWith`. */
  prepareBatch: (batch: Buffer, rules: BatchRules) => Promise<Result<Buffer, RecordsFault>>
  /** Limits the memory for checking stored batches, because one request can look up thousands of partitions. */
  readonly storedChecks: Semaphore
  /** Resolves a case alias. Paths need this if they are used without `fileSystem`, for example by an operator. */
  readonly onDisk: (path: string) => string
  /** Leaders reject appends when the unwritten bytes of a log dir exceed this limit. */
  readonly unwrittenBytesMax: number
  readonly unpackedBytesMax: number
  /** False while the scrubber is off, so that an operator can read the intact records of a damaged log. */
  readonly verifiesReads: boolean
  readonly isInternalTopic: (topic: string) => boolean
  /** The distance in bytes between two recovery marks of a log. */
  readonly markBytes: number
  readonly recoveryBudget: RecoveryBudget
  /** Starts a compaction pass, which decodes records outside the event loop. */
  readonly openCompactionPass: OpenCompactionPass
}

/** A closed segment whose files are not yet complete and durable. */
export interface ClosingSegment {
  readonly segment: Segment
  /** Base offset of the next segment. */
  readonly endOffset: Offset
  readonly snapshot: Buffer
}

/** The place at which a sequential reader will continue. */
export interface ReaderPlace {
  readonly segment: Segment
  readonly position: number
  /** The number of consecutive reads that copied their records instead of using a file slice. */
  readonly copiedReads: number
  /** The log's generation when the read began. A read that overlaps a truncation ends at an invalid position. */
  readonly generation: number
  /**
   * The size of the batch at this place if it was too large for the last read, and otherwise 0. A consumer requests
   * such a batch in every fetch until its partition comes first (KIP-74).
   */
  readonly batchBytes: number
}

/**
 * The in-memory state of a log. The append, flush, read, truncate and delete functions operate on this state.
 *
 * Invariants: there is always at least one segment, and the last one is active. Segments are in ascending order, with
 * gaps only where compaction or a cluster link left them. logStartOffset <= syncedOffset <= flushedOffset <=
 * logEndOffset.
 */
export interface LogState {
  readonly identity: LogIdentity
  /** This path changes when the log is moved to another log dir. */
  directory: string
  /**
   * True once `partition.metadata` has been synced. That file holds the topic id and is written first, so that a
   * recreated topic does not inherit the old records.
   */
  identified: boolean
  /** The checkpoints of the log dir in which the log was opened. Used only until the log is `identified`. */
  readonly checkpoints: { list(name: string): Promise<void> }
  diskSpace: DiskSpace
  config: LogConfig
  readonly segments: Segment[]
  /** Closed segments that are not durable yet, oldest first. All earlier segments are complete and durable. */
  readonly closing: ClosingSegment[]
  /** Empty segments that were replaced. The next flush starts by removing their files. */
  readonly obsolete: Segment[]
  readonly epochs: LeaderEpochCache
  /** Undefined if the log has never been a mirror. */
  mirrorHistory: MirrorHistory | undefined
  producers: ProducerStateManager
  readonly tail: TailCache
  logStartOffset: Offset
  /** All records from the log start offset up to this offset are in tiered storage. The value is -1 if unknown. */
  tierEndOffset: Offset
  logEndOffset: Offset
  highWatermark: Offset
  /** The records below this offset may be acknowledged. */
  flushedOffset: Offset
  /** Records below this offset are durable in the log's own files. Recovery starts here. */
  syncedOffset: Offset
  /** Whether the epoch cache differs from its file. */
  epochsChanged: boolean
  /** End offset of the newest producer snapshot on disk, or -1 if there is none. */
  snapshotOffset: number
  /** Offset of the last recovery mark, or -1 if there is none. */
  markOffset: number
  /** If true, the next flush sets a recovery mark, regardless of how many bytes were written since the last mark. */
  markRequested: boolean
  /** Maps an offset to the file position at which a sequential reader will continue. */
  readonly readAhead: SparseMap<Offset, ReaderPlace>
  /** The monotonic time when the files were last read for a consumer or follower. */
  fileReadMs: number
  /** The monotonic time when batches were last written to a segment file. */
  fileWriteMs: number
  /** The end of the last range of offsets that was found to be missing or unreadable since the log was opened, or 0. */
  missingBefore: number
  suspects: Suspects
  /** The running check of pending batches. */
  checking: Promise<number | undefined> | undefined
  /** True if the log was shorter when it was opened than its checkpoints said. */
  wasShortened?: boolean
  /** See `PartitionLog`. */
  purgedBefore: Offset
  purges: number
  /** Compaction may have removed records because of later ones below this offset, even in a pass that did not finish. */
  compactedBefore: Offset
  /** Compaction keeps the tombstones and markers at or above the returned offset. */
  purgeLimit: (() => number) | undefined
  compactionLimit: ((highWatermark: number, stableOffset: number) => number) | undefined
  /** The content of the manifest file. Undefined if there is no file, and empty if the content is unknown. */
  savedManifest: string | undefined
  /** True if the last append copied records from the leader. */
  isFollowing: boolean
  /** Incremented by each truncation. A read that overlaps a truncation is restarted. */
  generation: number
  /** Incremented whenever compaction replaces segments or the log moves to another log dir. */
  swaps: number
  /** Resolves when the current file swap has finished. */
  swapping: Promise<void> | undefined
  /** True during a truncation or reset. Appends are blocked during that time. */
  truncating: boolean
  /** True while the log is being copied to another log dir. Compaction is suspended during that time. */
  moving: boolean
  failure: Error | undefined
}

export function logName(state: { readonly identity: LogIdentity; readonly directory: string }): string {
  return `${state.identity.topic}-${state.identity.partition} (${state.directory})`
}

export function activeSegment(state: LogState): Segment {
  return state.segments.at(-1)!
}

/** Records below the returned offset are deleted or exist only in tiered storage. */
export function localStartOf({ config, segments, logStartOffset }: LogState): Offset {
  // Without tiered storage, only compaction can leave a gap before the first segment.
  return isTiered(config) && segments[0]!.baseOffset > logStartOffset ? segments[0]!.baseOffset : logStartOffset
}

/** Other replicas or the bucket return the lost end of a log. Without them, it is reported while its segment exists. */
export function noteLostEnd(state: LogState, { hasOtherReplicas }: { readonly hasOtherReplicas: boolean }): void {
  if (!hasOtherReplicas && !isTiered(state.config)) noteMissingRecords(state, state.logEndOffset + 1)
}

/** Records that a range of offsets that ends before `endOffset` cannot be read from this replica. */
export function noteMissingRecords(state: LogState, endOffset: number): void {
  state.missingBefore = Math.max(state.missingBefore, endOffset)
}

/** Without tiered storage, the log start offset cannot be below the first segment. */
export function startAtFiles(state: LogState): void {
  if (isTiered(state.config)) return
  state.tierEndOffset = -1 as Offset
  const { baseOffset } = state.segments[0]!
  if (baseOffset > state.logStartOffset) state.logStartOffset = baseOffset
  if (state.epochs.truncateFromStart(state.logStartOffset)) state.epochsChanged = true
}

/** Drops the cached batches of the closed segments up to `last`, so that reads cannot return removed records. */
export function uncacheThrough(state: LogState, services: LogServices, last: Segment): void {
  state.tail.dropThrough(last)
  services.cacheBudget.account(state)
}

/** Returns where an earlier read ended at `offset`, if that place is in `segment` and is still valid. */
export function readerPlaceAt(state: LogState, segment: Segment, offset: Offset): ReaderPlace | undefined {
  const place = state.readAhead.get(offset)
  return place?.segment === segment && place.generation === state.generation ? place : undefined
}

/** Returns the index of the segment that contains `offset`, or 0 if the offset precedes all segments. */
export function segmentIndexOf(state: LogState, offset: Offset): number {
  return Math.max(countLeading(state.segments, ({ baseOffset }) => baseOffset <= offset) - 1, 0)
}

/** Returns the epoch of the last batch, or the latest known leader epoch if there are no batches. */
export function lastEpochOf({
  epochs,
  logStartOffset,
  logEndOffset
}: Pick<LogState, 'epochs' | 'logStartOffset' | 'logEndOffset'>): LeaderEpoch {
  return logEndOffset > logStartOffset ? epochs.epochForOffset((logEndOffset - 1) as Offset) : epochs.latestEpoch
}

export function logSizeBytes(state: LogState): number {
  return state.segments.reduce((bytes, segment) => bytes + segment.sizeBytes, 0)
}

/** Runs a read of the log's files, and retries it if a truncation or swap happened in the meantime. */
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
