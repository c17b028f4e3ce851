import type { Offset, TimestampMs } from '@gregor/base'
import type { EpochStart } from '../checkpoint.ts'
import type { AbortedTransaction } from '../producers/aborted-transaction.ts'

export interface LocalSegment {
  readonly baseOffset: Offset
  /** Where the next one begins. */
  readonly endOffset: Offset
  readonly sizeBytes: number
  /** The largest timestamp of its records; -1 = they have none. */
  readonly maxTimestampMs: TimestampMs
  /** When it was begun, or last written if that was before this process. */
  readonly createdMs: TimestampMs
  /** It takes no more records, and its files are complete and durable. */
  readonly isClosed: boolean
}

/** All that a log knows of the records before an offset, and needs to go on from there without them. */
export interface LogPrefix {
  readonly endOffset: Offset
  /** Those that begin below it. */
  readonly epochs: readonly EpochStart[]
  /** The producers at that offset, as in a `.snapshot` file. */
  readonly producerSnapshot: Buffer
}

/** A closed segment, for an upload. */
export interface SegmentContent extends LogPrefix {
  readonly sizeBytes: number
  /** Fills `target` with bytes of its batches, wherever its file is by now. Rejects when it was deleted or truncated. */
  read(target: Uint8Array, position: number): Promise<void>
}

/**
 * A log as tiered storage uses it (KIP-405). Where `remote.storage.enable` is set, a log deletes only segments that are in the
 * tier or below its start, and never raises its start by itself.
 */
export interface TieredLog {
  /** To be called when all records from the log start up to `offset` are in the tier. Followers hear it from their leader. */
  setTierEndOffset(offset: Offset): void
  /** Oldest first; the last one is the active one. */
  segments(): Promise<LocalSegment[]>
  /** Rejects when there is no such closed segment. */
  contentOf(baseOffset: Offset): Promise<SegmentContent>
  /** Those that overlap these local offsets, which are below the last stable offset. */
  abortedBetween(from: Offset, to: Offset): Promise<AbortedTransaction[]>
  /** Where a replica begins that leaves out what the tier has; undefined = at the log start. */
  readonly copyStartOffset: Offset | undefined
  /** `offset` is where a segment begins. */
  prefixAt(offset: Offset): Promise<LogPrefix>
  /** Removes all local records, and goes on after a prefix that the tier has from `logStartOffset` on. Resolves when that is durable. */
  restartAfter(prefix: LogPrefix, logStartOffset: Offset): Promise<void>
}
