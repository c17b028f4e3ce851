import { join } from 'node:path'
import { Offset, TimestampMs } from '@gregor/base'
import { IndexFile } from '../index/index-file.ts'
import { OFFSET_INDEX_ENTRY_BYTES, pushOffsetEntry } from '../index/offset-index.ts'
import { pushTimeEntry, TIME_INDEX_ENTRY_BYTES } from '../index/time-index.ts'
import { TRANSACTION_INDEX_ENTRY_BYTES } from '../index/transaction-index.ts'
import {
  LOG_SUFFIX,
  OFFSET_INDEX_SUFFIX,
  offsetFileName,
  SNAPSHOT_SUFFIX,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX
} from '../layout.ts'
import { isCompacted, type LogConfig } from '../log-config.ts'
import type { ListedSegment } from '../manifest/manifest.ts'

/** Largest relative offset that the indexes can hold. */
const RELATIVE_OFFSET_MAX = 2 ** 31 - 1
export const NO_TIMESTAMP = TimestampMs(-1)
const NO_MAX_TIMESTAMP = { timestampMs: NO_TIMESTAMP, offset: Offset(-1) }

const OFFSET_INDEX = { suffix: OFFSET_INDEX_SUFFIX, entryBytes: OFFSET_INDEX_ENTRY_BYTES }
const TIME_INDEX = { suffix: TIME_INDEX_SUFFIX, entryBytes: TIME_INDEX_ENTRY_BYTES }
const TRANSACTION_INDEX = { suffix: TRANSACTION_INDEX_SUFFIX, entryBytes: TRANSACTION_INDEX_ENTRY_BYTES }

export interface PlacedBatch {
  readonly sizeBytes: number
  readonly baseOffset: Offset
  readonly lastOffset: Offset
  readonly maxTimestampMs: TimestampMs
}

export interface SegmentFiles {
  readonly directory: string
  readonly baseOffset: Offset
  readonly createdMs: TimestampMs
  /** Size of the `.log` file, or 0 if it does not exist yet. */
  readonly sizeBytes?: number
  readonly offsetEntries?: number
  readonly timeEntries?: number
  readonly transactionEntries?: number
}

/**
 * A segment of a log: a file of record batches and its indexes.
 *
 * Invariants: writtenBytes <= sizeBytes and durableBytes <= sizeBytes. The bytes between writtenBytes and sizeBytes are
 * in memory.
 */
export class Segment {
  readonly baseOffset: Offset
  readonly offsetIndex: IndexFile
  readonly timeIndex: IndexFile
  readonly transactionIndex: IndexFile
  /** True if the transaction index may be incomplete and must be rebuilt from the batches. */
  transactionsLost = false
  /** The segment's entry in the manifest. Undefined if the segment has none. */
  listed: ListedSegment | undefined
  /** Bytes appended, including those that are not in the file yet. */
  sizeBytes: number
  /** The number of bytes that have been written to the file. */
  writtenBytes: number
  /** The number of bytes that are durable, either in the file or in the log dir's journal. */
  durableBytes: number
  /** Position of the first byte written since the last successful sync, or undefined if there is none. */
  unsyncedFrom: number | undefined
  /** True if the last sync failed. The OS may have dropped earlier writes, and the next sync would not report that. */
  syncFailed = false
  /** Offset after the last batch. */
  nextOffset: Offset
  /** Whether the file's directory entry is durable. */
  nameDurable: boolean
  /** Max timestamp of the first batch, or -1 if it is unknown or the segment is empty. Determines the segment's age. */
  firstTimestampMs = NO_TIMESTAMP
  /** Wall clock time at which this broker created the segment. Used if the records have no timestamps. */
  readonly createdMs: TimestampMs
  /**
   * The largest timestamp, along with the last offset of the batch that contains it. Undefined until it is loaded from
   * the time index.
   */
  maxTimestamp: { readonly timestampMs: TimestampMs; readonly offset: Offset } | undefined
  /** Timestamp of the last entry of the time index. */
  indexedTimestampMs = NO_TIMESTAMP
  bytesSinceIndexEntry = 0
  /** The segment's size at the last recovery mark. */
  markedBytes = 0
  /** The number of bytes copied so far during a move of the log to another log dir. */
  copiedBytes = 0
  /** True once all files of the segment are durable in the other log dir. */
  isCopied = false
  /**
   * The position of the latest large read during the first pass over the file, or Infinity once a part has been read
   * twice. If this field started as an integer, the first read of a backlog would change the shape of all segments, and
   * V8 would discard the optimized code of the write path.
   */
  firstPassPosition = -Infinity
  /**
   * The range of the file that may have come from the disk since its checksums were last verified. It is not sent with
   * `sendfile`. The range is empty if it ends at or before its start.
   */
  unverifiedFrom = 0
  unverifiedTo: number
  #directory: string

  constructor(files: SegmentFiles) {
    const { sizeBytes = 0 } = files
    this.baseOffset = files.baseOffset
    this.#directory = files.directory
    this.createdMs = files.createdMs
    this.offsetIndex = new IndexFile(files, OFFSET_INDEX, files.offsetEntries)
    this.timeIndex = new IndexFile(files, TIME_INDEX, files.timeEntries)
    this.transactionIndex = new IndexFile(files, TRANSACTION_INDEX, files.transactionEntries)
    this.sizeBytes = this.writtenBytes = this.durableBytes = this.unverifiedTo = sizeBytes
    this.nextOffset = files.baseOffset
    this.nameDurable = sizeBytes > 0
    this.maxTimestamp = sizeBytes === 0 ? NO_MAX_TIMESTAMP : undefined
  }

  get directory(): string {
    return this.#directory
  }

  moveTo(directory: string): void {
    this.#directory = directory
    for (const index of indexesOf(this)) index.moveTo(directory)
    this.copiedBytes = 0
    this.isCopied = false
  }

  /** Path of the `.log` file. It is not cached, because the paths of 5,000 idle logs would take 10 MB. */
  get path(): string {
    return join(this.directory, offsetFileName(this.baseOffset, LOG_SUFFIX))
  }
}

/** Lists all files that a segment may have, including its producer snapshot. */
export function segmentFiles(segment: Segment): string[] {
  const snapshot = join(segment.directory, offsetFileName(segment.baseOffset, SNAPSHOT_SUFFIX))
  return [segment.path, ...indexesOf(segment).map(({ path }) => path), snapshot]
}

/** The largest timestamp according to the manifest, if the manifest has it for the whole segment. */
export function listedMaxTimestamp({ listed, sizeBytes }: Segment): number | undefined {
  return listed?.sizeBytes === sizeBytes ? listed.maxTimestampMs : undefined
}

export function indexesOf(segment: Segment): readonly IndexFile[] {
  return [segment.offsetIndex, segment.timeIndex, segment.transactionIndex]
}

/**
 * Whether a new segment must be rolled for `batch`. The possible reasons are the segment's size, the segment's age, a
 * full index, and an overflow of the relative offset.
 */
export function mustRoll(
  segment: Segment,
  batch: PlacedBatch,
  now: { readonly config: LogConfig; readonly wallMs: number }
): boolean {
  const { config } = now
  if (batch.lastOffset - segment.baseOffset > RELATIVE_OFFSET_MAX) return true
  if (segment.sizeBytes === 0) return false
  if (segment.sizeBytes + batch.sizeBytes > config['segment.bytes']) return true
  if (segmentAgeMs(segment, batch, now.wallMs) > segmentMsMax(config)) return true
  return isIndexFull(segment, config)
}

/** The active segment is never compacted, so a record must not stay there for longer than max.compaction.lag.ms. */
function segmentMsMax(config: LogConfig): number {
  const segmentMs = config['segment.ms']
  return isCompacted(config) ? Math.min(segmentMs, config['max.compaction.lag.ms']) : segmentMs
}

/** Returns the segment's age at the time of an append. Uses record timestamps if they are available. */
function segmentAgeMs(segment: Segment, batch: PlacedBatch, wallMs: number): number {
  if (segment.firstTimestampMs >= 0) return batch.maxTimestampMs - segment.firstTimestampMs
  return wallMs - segment.createdMs
}

function isIndexFull(segment: Segment, config: LogConfig): boolean {
  const entries = (entryBytes: number): number => Math.floor(config['segment.index.bytes'] / entryBytes)
  return (
    segment.offsetIndex.count >= entries(OFFSET_INDEX_ENTRY_BYTES) ||
    segment.timeIndex.count >= entries(TIME_INDEX_ENTRY_BYTES) - 1
  )
}

/** Updates a segment for a newly appended batch. Adds index entries if the index interval has been reached. */
export function placeBatch(segment: Segment, batch: PlacedBatch, indexIntervalBytes: number): void {
  if (segment.sizeBytes === 0) segment.firstTimestampMs = batch.maxTimestampMs
  if (segment.maxTimestamp === undefined || batch.maxTimestampMs > segment.maxTimestamp.timestampMs) {
    segment.maxTimestamp = { timestampMs: batch.maxTimestampMs, offset: batch.lastOffset }
  }
  if (segment.bytesSinceIndexEntry > indexIntervalBytes) {
    const relativeOffset = batch.lastOffset - segment.baseOffset
    pushOffsetEntry(segment.offsetIndex, { relativeOffset, position: segment.sizeBytes })
    indexMaxTimestamp(segment)
    segment.bytesSinceIndexEntry = 0
  }
  segment.bytesSinceIndexEntry += batch.sizeBytes
  segment.sizeBytes += batch.sizeBytes
  segment.nextOffset = Offset(batch.lastOffset + 1)
}

/**
 * Adds the largest timestamp seen so far to the time index, unless that timestamp is already indexed. This function is
 * also called when the segment is closed.
 */
export function indexMaxTimestamp(segment: Segment): void {
  const max = segment.maxTimestamp
  if (max === undefined || max.timestampMs <= segment.indexedTimestampMs) return
  pushTimeEntry(segment.timeIndex, max, segment.baseOffset)
  segment.indexedTimestampMs = max.timestampMs
}
