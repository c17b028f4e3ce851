import type {
  Lease,
  LeaderEpoch,
  Offset,
  PartitionIndex,
  ProducerEpoch,
  ProducerId,
  Result,
  Shortage,
  TimestampMs,
  TopicId
} from '@gregor/base'
import type { BrokerConfigValues } from '@gregor/config'
import type { BatchRules, RecordsFault, RecordError } from '@gregor/protocol'
import type { EpochStart } from './checkpoint.ts'
import type { LogConfig } from './log-config.ts'
import type { MirrorHistory } from './mirror/history.ts'
import type { AbortedTransaction } from './producers/aborted-transaction.ts'
import type { TieredLog } from './tier/types.ts'

export type { AbortedTransaction }

/** 'flushed': flushedOffset has moved, or the log has failed. 'start': savedStartOffset or tierEndOffset has moved. 'room': `room` has changed. */
export type LogProgress = 'flushed' | 'start' | 'room'

/** 'short': produce requests are rejected to leave disk space for other work. 'full': writes have to wait. */
export type DiskSpaceState = 'enough' | 'short' | 'full'

export interface LogIdentity {
  readonly topicId: TopicId
  readonly topic: string
  readonly partition: PartitionIndex
}

/** An expected error that explains why an append was rejected. Its message is meant for the client. */
export interface AppendRefusal {
  /** One of the `ErrorCode` values from the protocol package. */
  readonly code: number
  readonly message: string
  /** The records that caused the error, where known. */
  readonly recordErrors?: readonly RecordError[]
  /** Set to the producer's id if the log already has later batches from that producer. */
  readonly overtakenProducerId?: number
  /**
   * Set when the batch needs to be prepared, but preparing it here would block the event loop for too long. This does
   * not mean that the batch is invalid. Prepare the batch with these rules (see `prepareBatch` in the protocol
   * package), and pass `preparedFor` when you append it.
   */
  readonly rules?: BatchRules
}

export interface AppendedBatch {
  readonly baseOffset: Offset
  readonly lastOffset: Offset
  /** The value is -1 unless the topic uses LogAppendTime. */
  readonly logAppendTimeMs: TimestampMs
  /** True if the batch is a retry of one of the producer's last five batches. In that case, nothing was appended. */
  readonly duplicate: boolean
}

/** Complete record batches. The first batch contains the requested offset. */
export interface LogRead {
  readonly records: Buffer
  /** Offset after the last batch in `records`, or the requested offset if there are no batches. */
  readonly nextOffset: Offset
  /** A reader may release the lease when it is done with `records`, so that the buffer can be reused. */
  readonly lease?: Lease | undefined
  /** The aborted transactions that overlap the records. Only set if the caller asked for them. */
  readonly aborted?: readonly AbortedTransaction[]
  /** Size of the first batch. Only set if that batch exceeds `batchBytesMax`, in which case nothing was read. */
  readonly neededBytes?: number
}

export interface ReadOptions {
  readonly maxBytes: number
  readonly upTo: Offset
  readonly minOneBatch: boolean
  readonly batchBytesMax?: number
  readonly checkCrc?: boolean
  readonly withAborted?: boolean
  /** A cached read may stop after this many bytes if returning more would require a copy. */
  readonly enoughBytes?: number
  /** If true, the returned records may be a placeholder for a `FileSlice`. */
  readonly allowsSlice?: boolean
}

export interface LeaderAppendOptions {
  readonly leaderEpoch: LeaderEpoch
  /** Control batches are rejected if the origin is 'client'. */
  readonly origin: 'client' | 'coordinator'
  /** The log config for which the batch was prepared. */
  readonly preparedFor?: LogConfig | undefined
  /**
   * The `guard` that `transactionOf` returned before the transaction was verified. Undefined if the batch needs no
   * verification.
   */
  readonly transactionGuard?: Offset | undefined
  /** The transaction.version of the end markers, or of the client's transaction (KIP-890). Defaults to 0. */
  readonly transactionVersion?: number | undefined
}

/** The end of an epoch: the offset after its last record (KIP-101, KIP-279). */
export interface EpochEnd {
  readonly epoch: LeaderEpoch
  readonly endOffset: Offset
}

export interface TimestampedOffset {
  readonly offset: Offset
  readonly timestampMs: TimestampMs
  readonly epoch: LeaderEpoch
}

/** The end of a log that was copied to a stray directory. */
export interface SavedTail {
  readonly path: string
  readonly firstOffset: Offset
  readonly lastOffset: Offset
  /** True if the disk had room only for the newest of the requested records. */
  readonly isPartial: boolean
}

/** A directory with records that the broker no longer serves. Only an operator removes it. */
export interface StrayLog {
  /** `topic-partition` */
  readonly partition: string
  readonly path: string
  /** Absent if the files have not been read yet, or cannot be read. */
  readonly offsets?: { readonly first: number; readonly last: number }
}

export interface ActiveProducer {
  readonly producerId: ProducerId
  readonly producerEpoch: ProducerEpoch
  readonly lastSequence: number
  readonly lastTimestampMs: TimestampMs
  /** Epoch of the coordinator that wrote the last end marker, or -1 if there is none. */
  readonly coordinatorEpoch: number
  /** First offset of the open transaction, or -1 if none is open. */
  readonly currentTransactionStartOffset: Offset
}

export interface ProducerTransaction {
  /** True if a transaction with the given epoch is open. Its remaining batches then need no verification. */
  readonly open: boolean
  /**
   * The verification guard, which changes when one of the producer's transactions ends or when the log is truncated.
   * Read the guard before querying the transaction coordinator, and pass it along with the batch that opens the
   * transaction. The batch is rejected if an end marker was appended in between.
   */
  readonly guard: Offset
}

/**
 * The log of a partition on this broker (Kafka's UnifiedLog).
 *
 * Appends are synchronous: they assign offsets, and the records are readable immediately. The bytes are written to
 * files later, in order. Everything below `flushedOffset` survives a power failure.
 *
 * Invariants: logStartOffset <= flushedOffset <= logEndOffset, and logStartOffset <= highWatermark <= logEndOffset.
 */
export interface PartitionLog {
  readonly identity: LogIdentity
  readonly dir: string
  readonly config: LogConfig
  readonly logStartOffset: Offset
  /** The first offset in this broker's files. Earlier records exist only in tiered storage (KIP-405). */
  readonly localStartOffset: Offset
  /** All records from `logStartOffset` up to this offset are in tiered storage. -1 if unknown or not tiered. */
  readonly tierEndOffset: Offset
  readonly tier: TieredLog
  readonly mirror: MirroredLog
  /** The start offset that would survive a crash. It lags `logStartOffset` until the checkpoint is written. */
  readonly savedStartOffset: Offset
  readonly logEndOffset: Offset
  /** Whether the log dir uses more than half of its memory for unwritten records. Appends fail once it uses all. */
  readonly hasWriteBacklog: boolean
  /** All records below this offset are durable. */
  readonly flushedOffset: Offset
  /** Set by replication and saved in a checkpoint. Retention and compaction never go past the high watermark. */
  readonly highWatermark: Offset
  /**
   * The first offset of the oldest undecided transaction. A transaction is undecided until its end marker is below the
   * high watermark. If all transactions are decided, the last stable offset equals the high watermark. The last stable
   * offset decreases only when the high watermark decreases. It is never below the log start offset.
   */
  readonly lastStableOffset: Offset
  /** Leader epoch of the last batch. For an empty log, the latest known epoch, or -1 if there is none. */
  readonly lastEpoch: LeaderEpoch
  readonly sizeBytes: number
  /** Whether the log's disk has space for more records. */
  readonly room: DiskSpaceState
  /** Set if the disk has failed, or if the log is damaged (CorruptLogError) or closed. Appends are then rejected. */
  readonly failure: Error | undefined

  /**
   * Appends one client batch, or several coordinator batches, as the leader. Validates the size, magic, CRC, count,
   * timestamps, producer epoch and sequence. Then assigns offsets, and writes the base offset and leader epoch into
   * `records`. The log takes ownership of `records`.
   */
  appendAsLeader(records: Buffer, options: LeaderAppendOptions): Result<AppendedBatch, AppendRefusal>

  /**
   * Whether the log may have offset gaps. This applies if it has ever been compacted or mirrored, or if it was
   * replicated from such a log.
   */
  readonly mayHaveGaps: boolean
  /** True if records were found to be missing or unreadable, and retention has not removed their offsets since. */
  readonly hasMissingRecords: boolean
  /** The batches from `offset` up to the returned offset are known to be valid, and to have correct headers. */
  checkedEndFrom(offset: number): number
  /** A follower calls this right after an append if its leader does not vouch for the batches from `from` on. */
  noteUnchecked(from: number): void
  /**
   * Tombstones and transaction markers below this offset may have been *purged*, which means that compaction removed them
   * from this log or from the log that it was copied from. A replica that ends below this offset may never receive them.
   */
  readonly purgedBefore: Offset
  /** Increases whenever compaction purges something from this log. */
  readonly purges: number
  /** Raises `purgedBefore`. It must be durable before a follower appends records that the leader has purged. */
  notePurged(offset: Offset): Promise<void>
  /** Each compaction pass calls `limit`, and purges nothing at or above the returned offset. */
  limitPurges(limit: () => number): void
  /** Compaction treats the records at or above the returned offset as not yet stable. */
  limitCompaction(limit: (highWatermark: number, stableOffset: number) => number): void

  /**
   * Appends batches exactly as the leader stamped them. They must start at logEndOffset. Batches that are entirely
   * below that offset are skipped. A batch is rejected if it follows a gap, has a bad CRC or has an older epoch.
   *
   * Gaps are accepted if `mayHaveGaps` is true. If the leader's own log may have gaps, the leader passes `gapsFrom`,
   * the offset from which it read the records. If this log has reached that offset, the records are accepted with their
   * gaps. Otherwise, they are rejected. A non-compacted log must persist the fact that it has gaps before it accepts a
   * gap. It therefore rejects its first gap, and the caller must retry.
   */
  appendAsFollower(records: Buffer, gapsFrom?: number): Result<{ readonly nextOffset: Offset }, AppendRefusal>

  /**
   * Reads up to `maxBytes` of complete batches, starting with the one that contains `from` and ending before `upTo`.
   * With `minOneBatch`, at least one batch is returned regardless of its size. Resolves with no records if `from`
   * equals `upTo`. Rejects with OffsetOutOfRangeError if `from` is not between localStartOffset and logEndOffset.
   *
   * Data from files is verified, and the log fails if it is damaged. `checkCrc` does this even if the scrubber is off,
   * and also checks offset gaps. `withAborted` adds the aborted transactions. If the first batch is in a file and
   * exceeds `batchBytesMax`, nothing is read, so that the caller can reserve memory first.
   */
  read(from: Offset, options: ReadOptions): Promise<LogRead>

  /** Like `read`, but only from memory. Returns undefined if a file would have to be read. */
  readCached(from: Offset, options: Omit<ReadOptions, 'batchBytesMax' | 'checkCrc'>): LogRead | undefined

  /** Estimates the number of bytes between two offsets without doing any I/O. Used for fetch.min.bytes. */
  bytesBetween(from: Offset, to: Offset): number

  /**
   * Returns the largest known epoch that is less than or equal to `epoch`, together with the end offset of the returned
   * epoch. Returns undefined if there is no such epoch.
   */
  endOffsetForEpoch(epoch: LeaderEpoch): EpochEnd | undefined
  /** Returns the first known epoch above `epoch`, together with the start offset of the returned epoch. */
  nextEpoch(epoch: LeaderEpoch): { readonly epoch: LeaderEpoch; readonly startOffset: Offset } | undefined
  epochForOffset(offset: Offset): LeaderEpoch
  /** Stores logEndOffset as the start of `epoch`, so that even an epoch with no records is known (KIP-279). */
  startEpoch(epoch: LeaderEpoch): void

  /** Finds the first local record at or after the timestamp. Returns undefined if there is none below `upTo`. */
  offsetForTimestamp(timestampMs: TimestampMs, upTo: Offset): Promise<TimestampedOffset | undefined>
  /** Finds the local record with the largest timestamp (KIP-734). */
  maxTimestampOffset(upTo: Offset): Promise<TimestampedOffset | undefined>

  activeProducers(): ActiveProducer[]
  /** Returns the state of a producer's transaction in this partition. The lookup is cheap. */
  transactionOf(producer: {
    readonly producerId: ProducerId
    readonly producerEpoch: ProducerEpoch
  }): ProducerTransaction

  /**
   * Called when a client's batch was rejected and will be retried. Until the retry arrives, no later batch is accepted
   * as the producer's first batch in this partition. The caller does not have to validate `records`.
   */
  postpone(records: Buffer): void

  /** Raises the high watermark. Only truncation lowers it. */
  setHighWatermark(offset: Offset): void
  /**
   * Durably copies the local batches from `offset` onward to a stray directory, and leaves the log unchanged. Resolves
   * with undefined if there are none. Rejects if the disk has no room even for the last segment.
   */
  saveTail(offset: Offset): Promise<SavedTail | undefined>
  /** Whether compaction may have removed earlier records because of records at or above `offset`. */
  isCompactedPast(offset: Offset): boolean
  /** Removes everything at and above `offset`. Resolves when that is durable. */
  truncateTo(offset: Offset): Promise<void>
  /** Removes all records and restarts the log at `offset`. Used when the leader has no records before that offset. */
  resetTo(offset: Offset): Promise<void>
  /**
   * Advances the log start offset, either in response to DeleteRecords or to match the leader's log start offset.
   * Resolves when the change is durable.
   */
  setLogStartOffset(offset: Offset): Promise<void>
  setConfig(config: LogConfig): void

  /** Sets the log's only listener, which is used by replication. See `LogProgress` for the events. */
  onProgress(listener: (log: PartitionLog, progress: LogProgress) => void): void
  /** Applies retention once. Resolves with the number of bytes removed. */
  applyRetention(): Promise<number>
}

/** The operations on the log of a partition that is, or was, copied from another cluster. */
export interface MirroredLog {
  readonly history: MirrorHistory
  /** The leader epochs of the batches. */
  readonly epochs: readonly EpochStart[]
  /** Resolves when the mirror history is durable. From then on, the log may have offset gaps. */
  saveHistory(history: MirrorHistory): Promise<void>
  /**
   * Appends the source's batches with their offsets, gaps and epochs. Their CRCs are checked, but their sizes,
   * timestamps and sequences are not. Their epochs must be below `leaderEpoch`.
   */
  append(records: Buffer, leaderEpoch: LeaderEpoch): Result<{ readonly nextOffset: Offset }, AppendRefusal>
  /** Reports an appended batch whose records exceed the limits of the check. `to` is the first offset after it. */
  noteUnverifiable(batch: { readonly from: number; readonly to: number; readonly reason: string }): void
  /**
   * Appends the few small batches that complete the promotion of a mirror, even if the disk is low on space. Throws on
   * failure.
   */
  appendFinal(batches: Buffer): void
}

/** The compaction settings that can change at runtime. */
export type CleanerSettings = Pick<
  BrokerConfigValues,
  'log.cleaner.backoff.ms' | 'log.cleaner.io.max.bytes.per.second' | 'log.cleaner.dedupe.buffer.size'
>

export interface LogDirDescription {
  readonly path: string
  /** The reason why the dir is offline, or undefined if it is online. */
  readonly failure: Error | undefined
  /** Undefined if the disk does not respond or the dir is offline. */
  readonly freeBytes: number | undefined
  readonly usedBytes: number | undefined
  readonly totalBytes: number | undefined
  /** True if produce requests are rejected for lack of disk space. */
  readonly isShort: boolean
  readonly logs: readonly PartitionLog[]
  /** The logs that are being moved here from other log dirs. */
  readonly futures: readonly FutureLog[]
  /** True if no new logs are placed in the dir (KIP-1066). */
  readonly isCordoned: boolean
}

/** The destination copy of a log that is being moved to another log dir. */
export interface FutureLog {
  readonly identity: LogIdentity
  readonly sizeBytes: number
  readonly offsetLag: number
}

export interface LogDirSettings {
  /** `cordoned.log.dirs`: absolute paths, or `*` for all. */
  readonly cordoned: readonly string[]
  /** `replica.alter.log.dirs.io.max.bytes.per.second` */
  readonly moveBytesPerSecond: number
}

export interface LogManager {
  /** The logs that were found at startup. None of them has been read yet. */
  readonly found: readonly LogIdentity[]
  /** The names of partition directories that have no topic id. Most are empty because they were never used. */
  readonly foundUnwritten: readonly string[]
  readonly cleanShutdown: boolean
  /** The broker epoch at the last shutdown (KIP-966), or -1 if it is unknown or the shutdown was unclean. */
  readonly cleanShutdownEpoch: number
  /** The number of appended bytes that are not in files yet. If it is high, reads from clients are throttled. */
  readonly unwrittenBytes: number
  /** `log.dirs` */
  readonly paths: readonly string[]
  /** Log dirs whose disks failed. They are not used until a restart. */
  readonly offlineDirs: readonly string[]
  /** The resources that the logs are waiting for, such as disk space. */
  readonly shortages: readonly Shortage[]
  /** Whether any log dir has so little free space that it rejects produce requests. */
  readonly isShort: boolean
  /** Whether any log dir is still online. */
  readonly usable: boolean
  /**
   * Opens or creates a log. Recovers it after an unclean shutdown. Rejects with a LogDirOfflineError if an offline log
   * dir may hold the log or a newer copy of it.
   */
  open(identity: LogIdentity, config: LogConfig, options?: OpenLogOptions): Promise<PartitionLog>
  get(topicId: TopicId, partition: PartitionIndex): PartitionLog | undefined
  /** Deletes a log. Its directory is renamed immediately, and removed after file.delete.delay.ms. */
  delete(topicId: TopicId, partition: PartitionIndex): Promise<void>
  /** Removes a directory in `foundUnwritten`, provided that it is empty. Do not open the log concurrently. */
  removeUnwritten(name: string): Promise<void>
  /** Removes the checkpoint entries of logs that have no directory, unless their names are in `hosted`. */
  forgetMissingExcept(hosted: ReadonlySet<string>): void
  /**
   * Renames a damaged log's directory, so that an operator can inspect it. The next `open` creates an empty log.
   * Resolves with the new path, or with undefined if there is no such log.
   */
  setAsideDamaged(topicId: TopicId, partition: PartitionIndex): Promise<string | undefined>
  /** Like `setAsideDamaged`, but for an intact log whose partition is not assigned to this broker. */
  setAsideStray(topicId: TopicId, partition: PartitionIndex): Promise<string | undefined>
  /** Lists the stray directories that contain records. */
  strayLogs(): Promise<StrayLog[]>
  /** Describes every log dir, in the order of `log.dirs`. */
  describeDirs(): Promise<LogDirDescription[]>
  /**
   * Moves a log to another log dir while the log is in use. Resolves with 0 once the move has started, or with one of
   * Kafka's AlterReplicaLogDirs error codes if the move cannot start. Passing the current log dir cancels a move in
   * progress. If the partition has no log yet, the log will be created in `dir`.
   */
  moveReplica(place: Pick<LogIdentity, 'topic' | 'partition'>, dir: string): Promise<number>
  /** Whether all log dirs are cordoned, which leaves no dir for new logs. */
  readonly isCordoned: boolean
  configureDirs(settings: LogDirSettings): void
  /** Makes the cache of the newest records smaller by `bytes` in total, because that memory is in use elsewhere. */
  lendCacheMemory(bytes: number): void
  /** Sets the function that checks large stored batches. Until then, they are checked on the current thread. */
  prepareBatchesWith(prepare: (batch: Buffer, rules: BatchRules) => Promise<Result<Buffer, RecordsFault>>): void
  /** Takes a log dir and all its logs offline. Called when another component gets an error in that dir. */
  failDir(path: string, cause: Error): void
  configureCleaner(settings: CleanerSettings): void
  /** Flushes and closes all logs. Writes the checkpoints and a clean-shutdown marker that contains the broker epoch. */
  close(options?: { readonly brokerEpoch?: number }): Promise<void>
}

export interface OpenLogOptions {
  /**
   * Opens the log even if an offline log dir may hold another copy. Set it only if nothing relies on records that this
   * broker may previously have stored for the partition.
   */
  readonly isNew?: boolean
  /** Rejects with an IncompleteLogError if the log has lost files. A later attempt, even after a restart, does so too. */
  readonly mustBeComplete?: boolean
  /** If true, a log without a manifest is rejected as damaged if it only appears to have lost segments. */
  readonly hasOtherReplicas?: boolean
}
