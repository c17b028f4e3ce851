import type { LeaderEpoch, Offset, PartitionIndex, Result, TopicId } from '@gregor/base'
import type { AbortedTransaction, ActiveProducer, AppendRefusal, LogConfig } from '@gregor/log'
import type { AppendEntry, AppendOutcome, LedLog } from './types.ts'

/** An aborted transaction, as a Fetch response lists it. */
export type AbortedStart = Pick<AbortedTransaction, 'producerId' | 'firstOffset'>

/**
 * Gives a link access to the log of a mirror partition that this broker leads. Once the leader epoch has changed, or the
 * topic has become writable, the methods change nothing and the link must obtain a new object.
 */
export interface MirrorLog extends LedLog {
  readonly isCurrent: boolean
  /** The effective configs, including those that the topic inherits from this cluster's brokers. */
  readonly config: LogConfig
  /** The leader epoch of the last batch, as assigned by the source, or -1 if the log is empty. */
  readonly lastEpoch: LeaderEpoch
  /**
   * True after a truncation. Consumers check for truncation only when the leader epoch changes (KIP-320), so the link
   * must raise the epoch before it can append again.
   */
  readonly needsNewEpoch: boolean
  /** True if this leader began without any files, because the mirror is new or its files were removed. */
  readonly isNew: boolean
  /** False while too few replicas are in sync, or the disk is short of space. The link then fetches nothing. */
  readonly acceptsRecords: boolean
  /**
   * Appends the source's batches unchanged, except that a batch without an epoch gets `lastEpoch`. Gaps are allowed.
   * Batches below the log end and an incomplete last batch are skipped. The epoch of every batch must be lower than
   * this leader's epoch. The log takes ownership of the buffer. Returns the new log end offset.
   */
  append(records: Buffer): Result<Offset, AppendRefusal>
  /** Reports an appended batch whose records exceed the limits of the check. `to` is the first offset after it. */
  noteUnverifiable(batch: { readonly from: number; readonly to: number; readonly reason: string }): void
  /** Returns the greatest epoch in the log that is at most `epoch`, and the offset at which that epoch ends. */
  endOfEpoch(epoch: number): { readonly epoch: LeaderEpoch; readonly endOffset: Offset }
  /**
   * Adopts the source's log start offset. If it is beyond the log end, the log is emptied and restarts at that offset.
   */
  setLogStart(offset: Offset): Promise<void>
  /**
   * Truncates all replicas to `offset`, even if this removes committed records. For a tiered log, `aborted` must list
   * the transactions that began before `offset` and that the source has since aborted.
   */
  cut(offset: Offset, aborted?: readonly AbortedStart[]): Promise<void>
  /** Removes all records from all replicas, so that they can be copied again. Consumers keep their positions. */
  clear(): Promise<void>
  /** Whether compaction may have dropped a record in favor of one at or beyond `offset`. */
  isCompactedPast(offset: Offset): boolean
  producers(): readonly ActiveProducer[]
}

export type { ActiveProducer }

export interface MirrorLogs {
  /** Returns an error code unless the partition is a read-only mirror and this broker is its leader. */
  mirrorLog(topicId: TopicId, partition: PartitionIndex): Result<MirrorLog, number>
}

/**
 * Forwards batches that were produced to mirror topics to the source topics. `client` identifies the producer's
 * connection, whose batches stay in order. Resolves once the batches are no longer held back by a promotion. For each
 * entry, the result has a promise of the outcome, or undefined if the entry is not forwarded and the caller must append
 * it.
 */
export type ForwardWrites = (request: {
  readonly client: object
  readonly timeoutMs: number
  readonly entries: readonly AppendEntry[]
}) => Promise<readonly (Promise<AppendOutcome> | undefined)[]>
