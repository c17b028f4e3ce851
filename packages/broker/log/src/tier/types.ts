import type { Offset, TimestampMs } from '@gregor/base'
import type { EpochStart } from '../checkpoint.ts'
import type { AbortedTransaction } from '../producers/aborted-transaction.ts'

export interface LocalSegment {
  readonly baseOffset: Offset
  /** Base offset of the next segment. */
  readonly endOffset: Offset
  readonly sizeBytes: number
  /** The largest record timestamp, or -1 if the records have no timestamps. */
  readonly maxTimestampMs: TimestampMs
  /** When the segment was created. For a segment from an earlier process, this is the file's modification time. */
  readonly createdMs: TimestampMs
  /** True if the segment accepts no more records and its files are complete and durable. */
  readonly isClosed: boolean
}

/** The state that a log needs in order to resume at an offset without the earlier records. */
export interface LogPrefix {
  readonly endOffset: Offset
  /** The leader epochs that start below the offset. */
  readonly epochs: readonly EpochStart[]
  /** The producer state at the offset, in the format of a `.snapshot` file. */
  readonly producerSnapshot: Buffer
}

export interface SegmentContent extends LogPrefix {
  readonly sizeBytes: number
  /** Fills `target` with batch data, even if the file was moved. Rejects if the segment was deleted or truncated. */
  read(target: Uint8Array, position: number): Promise<void>
}

/**
 * The interface that tiered storage needs from a log (KIP-405). If `remote.storage.enable` is set, a log only deletes
 * segments that are in tiered storage or below its start offset. Such a log never advances its start offset on its own.
 */
export interface TieredLog {
  /** Called when all records up to `offset` are in tiered storage. Followers learn this offset from their leader. */
  setTierEndOffset(offset: Offset): void
  /** Checks the local batches below `offset` that were stored unchecked. */
  checkBelow(offset: number): Promise<void>
  /** Returns the largest timestamp that a check has found the headers between two offsets to hide, or -1. */
  hiddenTimestampMs(from: number, to: number): number
  /** Returns the segments, oldest first. The last one is the active segment. */
  segments(): Promise<LocalSegment[]>
  /** Rejects when there is no such closed segment. */
  contentOf(baseOffset: Offset): Promise<SegmentContent>
  /** Returns the aborted transactions that overlap a local offset range below the last stable offset. */
  abortedBetween(from: Offset, to: Offset): Promise<AbortedTransaction[]>
  /** The offset at which a new replica starts if it skips the tiered records. Defaults to the log start offset. */
  readonly copyStartOffset: Offset | undefined
  /** The log's directory under the name that it has on the disk. */
  readonly directory: string
  /** True if the log had lost its newest records when it was opened. Tiered storage may still have them. */
  readonly wasShortened: boolean
  /** `offset` must be the base offset of a segment. */
  prefixAt(offset: Offset): Promise<LogPrefix>
  /**
   * Removes all local records and restarts the log at the end of `prefix`. Tiered storage holds the earlier records,
   * starting at `logStartOffset`. Resolves when the change is durable.
   */
  restartAfter(prefix: LogPrefix, logStartOffset: Offset): Promise<void>
}
