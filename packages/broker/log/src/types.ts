import type {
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
import type { BatchRules, RecordError } from '@gregor/protocol'
import type { LogConfig } from './log-config.ts'
import type { AbortedTransaction } from './producers/aborted-transaction.ts'
import type { TieredLog } from './tier/types.ts'

export type { AbortedTransaction }

/** 'flushed': flushedOffset has moved, or the log has failed. 'start': savedStartOffset or tierEndOffset has moved. 'room': `room` has changed. */
export type LogProgress = 'flushed' | 'start' | 'room'

/**
 * Whether a disk takes records. 'short': those of producers are refused, to keep some room for everything else. 'full': writes
 * are waiting for room.
 */
export type DiskSpaceState = 'enough' | 'short' | 'full'

/** The partition that a log belongs to. */
export interface LogIdentity {
  readonly topicId: TopicId
  readonly topic: string
  readonly partition: PartitionIndex
}

/** Why an append was refused: an expected error, with a message for the client. */
export interface AppendRefusal {
  /** One of `ErrorCode` in the protocol package. */
  readonly code: number
  readonly message: string
  /** The records that caused the error, where known. */
  readonly recordErrors?: readonly RecordError[]
  /**
   * Set when the batch is not wrong, but must be prepared by these rules first (`prepareBatch` in the protocol package),
   * which takes too long for the event loop. The result is to be appended with `preparedFor`.
   */
  readonly rules?: BatchRules
}

/** A successful append, or a repeat of one. */
export interface AppendedBatch {
  readonly baseOffset: Offset
  readonly lastOffset: Offset
  /** -1 unless the topic stamps LogAppendTime. */
  readonly logAppendTimeMs: TimestampMs
  /** The producer resent one of its last five batches: nothing was appended. */
  readonly duplicate: boolean
}

/** Complete record batches. The first one holds the requested offset. */
export interface LogRead {
  readonly records: Buffer
  /** Offset after the last batch in `records`; the requested offset when there is none. */
  readonly nextOffset: Offset
  /** The aborted transactions that overlap the records, when they were requested. */
  readonly aborted?: readonly AbortedTransaction[]
  /** Size of the first batch, when nothing was read because it is larger than `batchBytesMax`. */
  readonly neededBytes?: number
}

/** Options of an append as leader. */
export interface LeaderAppendOptions {
  readonly leaderEpoch: LeaderEpoch
  /** 'client' refuses control batches. */
  readonly origin: 'client' | 'coordinator'
  /** The config of the log for which the batch was prepared. */
  readonly preparedFor?: LogConfig | undefined
  /**
   * The `guard` with which a batch was verified that may open a transaction; undefined = no verification is needed.
   */
  readonly transactionGuard?: Offset | undefined
  /**
   * The transaction.version of the end markers, or of the transaction that the client's batch belongs to (KIP-890).
   * Default 0.
   */
  readonly transactionVersion?: number | undefined
}

/** The end of an epoch: the offset after its last record. (KIP-101, KIP-279.) */
export interface EpochEnd {
  readonly epoch: LeaderEpoch
  readonly endOffset: Offset
}

export interface TimestampedOffset {
  readonly offset: Offset
  readonly timestampMs: TimestampMs
  readonly epoch: LeaderEpoch
}

/** The state of a producer in a partition, as in DescribeProducers. */
export interface ActiveProducer {
  readonly producerId: ProducerId
  readonly producerEpoch: ProducerEpoch
  readonly lastSequence: number
  readonly lastTimestampMs: TimestampMs
  /** Epoch of the coordinator that wrote the last end marker; -1 = none. */
  readonly coordinatorEpoch: number
  /** -1 = no transaction is open. */
  readonly currentTransactionStartOffset: Offset
}

/** The state of a producer's transaction in a partition. */
export interface ProducerTransaction {
  /** A transaction of the given epoch is open. Its next batches need no verification. */
  readonly open: boolean
  /**
   * Changes when a transaction of the producer ends or the log is truncated. Read it before the transaction coordinator
   * is asked, and pass it with the batch that opens the transaction: the batch is refused when an end marker came in
   * between.
   */
  readonly guard: Offset
}

/**
 * The log of a partition on this broker (Kafka's UnifiedLog).
 *
 * Appends are synchronous: they assign offsets, and the records can be read at once. The bytes are written to files
 * later, in order; `flushedOffset` tells what would survive a power cut.
 *
 * Invariants: logStartOffset <= flushedOffset <= logEndOffset, and logStartOffset <= highWatermark <= logEndOffset.
 */
export interface PartitionLog {
  readonly identity: LogIdentity
  /** The log dir that it is in. */
  readonly dir: string
  readonly config: LogConfig
  readonly logStartOffset: Offset
  /** The first record in this broker's files. Those from `logStartOffset` up to here are only in the tier (KIP-405). */
  readonly localStartOffset: Offset
  /** All records from `logStartOffset` up to here are in the tier; -1 = unknown, or there is none. */
  readonly tierEndOffset: Offset
  readonly tier: TieredLog
  /** The start offset after a crash: below `logStartOffset` only until the checkpoint is written. */
  readonly savedStartOffset: Offset
  /** The offset of the next record. */
  readonly logEndOffset: Offset
  /** All records below it are durable. */
  readonly flushedOffset: Offset
  /** Set by replication and saved in a checkpoint. Retention and compaction stop there. */
  readonly highWatermark: Offset
  /**
   * The first offset of the oldest transaction that is open, or whose end marker is not below the high watermark; without
   * one the high watermark. It only moves back together with the high watermark, and is never below the start of the log.
   */
  readonly lastStableOffset: Offset
  /** Leader epoch of the last batch; -1 when the log is empty and has none. */
  readonly lastEpoch: LeaderEpoch
  readonly sizeBytes: number
  /** Whether its disk takes records. */
  readonly room: DiskSpaceState
  /** Set when the disk failed, the log is damaged (a CorruptLogError) or was closed. Appends are refused then. */
  readonly failure: Error | undefined

  /**
   * Appends a batch of a client, or several ones of a coordinator, as leader: checks it (size, magic, CRC, count,
   * timestamps, producer epoch and sequence), assigns offsets, and writes base offset and leader epoch into `records`,
   * which belongs to the log from then on.
   */
  appendAsLeader(records: Buffer, options: LeaderAppendOptions): Result<AppendedBatch, AppendRefusal>

  /** Whether offsets may be missing: the log is compacted, was compacted, or has copied such a log. */
  readonly mayHaveGaps: boolean

  /**
   * Appends batches as the leader stamped them. They must start at logEndOffset; batches wholly below it are skipped. A
   * batch with a gap before it, a bad CRC or an older epoch is refused, and nothing of it is appended.
   *
   * Gaps are accepted where `mayHaveGaps` holds. A leader whose own log may have gaps passes `gapsFrom`, the offset at which
   * it read the records: they are accepted with their gaps if this log has reached that offset, and refused otherwise. The
   * first gap of a log that is not compacted is refused until the log has saved that it has gaps; the caller tries again.
   */
  appendAsFollower(records: Buffer, gapsFrom?: number): Result<{ readonly nextOffset: Offset }, AppendRefusal>

  /**
   * Reads whole batches from the one that holds `from`, ending before `upTo`, of at most `maxBytes`; with `minOneBatch`
   * at least one, however large. Resolves with no records when `from` = `upTo`. Rejects with OffsetOutOfRangeError
   * outside localStartOffset … logEndOffset.
   *
   * `checkCrc` checks data from files. When it is damaged the log fails. `withAborted` adds the aborted transactions. A
   * first batch that is larger than `batchBytesMax` is not read from a file, so that the caller can reserve memory for
   * it.
   */
  read(
    from: Offset,
    options: {
      readonly maxBytes: number
      readonly upTo: Offset
      readonly minOneBatch: boolean
      readonly batchBytesMax?: number
      readonly checkCrc?: boolean
      readonly withAborted?: boolean
    }
  ): Promise<LogRead>

  /** Does the same from memory. Undefined when a file must be read. */
  readCached(
    from: Offset,
    options: {
      readonly maxBytes: number
      readonly upTo: Offset
      readonly minOneBatch: boolean
      readonly withAborted?: boolean
    }
  ): LogRead | undefined

  /** Estimates the bytes between two offsets without I/O, for fetch.min.bytes. */
  bytesBetween(from: Offset, to: Offset): number

  /** The largest known epoch <= `epoch`, and its end offset; undefined when there is none. */
  endOffsetForEpoch(epoch: LeaderEpoch): EpochEnd | undefined
  /** The first known epoch above `epoch`, and its start offset. */
  nextEpoch(epoch: LeaderEpoch): { readonly epoch: LeaderEpoch; readonly startOffset: Offset } | undefined
  /** Leader epoch of the record at `offset`. */
  epochForOffset(offset: Offset): LeaderEpoch
  /** Records that `epoch` starts at logEndOffset, so that an epoch without records is known too (KIP-279). */
  startEpoch(epoch: LeaderEpoch): void

  /** Finds the first local record at or after the timestamp; undefined when there is none below `upTo`. */
  offsetForTimestamp(timestampMs: TimestampMs, upTo: Offset): Promise<TimestampedOffset | undefined>
  /** Finds the local record with the largest timestamp (KIP-734). */
  maxTimestampOffset(upTo: Offset): Promise<TimestampedOffset | undefined>

  activeProducers(): ActiveProducer[]
  /** The state of a producer's transaction here. A cheap look-up. */
  transactionOf(producer: {
    readonly producerId: ProducerId
    readonly producerEpoch: ProducerEpoch
  }): ProducerTransaction

  /**
   * To be called when a client's batch was refused and will be sent again. Until then no later batch counts as the first
   * one of its producer here. `records` are unchecked.
   */
  postpone(records: Buffer): void

  /** Raises the high watermark. Only truncation lowers it. */
  setHighWatermark(offset: Offset): void
  /** Removes everything at and above `offset`. Resolves when that is durable. */
  truncateTo(offset: Offset): Promise<void>
  /** Removes all records and restarts the log at `offset`, since the leader has nothing older. */
  resetTo(offset: Offset): Promise<void>
  /** Raises the start of the log, for DeleteRecords or as the leader does. Resolves when that is durable. */
  setLogStartOffset(offset: Offset): Promise<void>
  setConfig(config: LogConfig): void

  /**
   * Sets the listener for changes of flushedOffset, savedStartOffset and room, and for failures. There is one: replication.
   */
  onProgress(listener: (log: PartitionLog, progress: LogProgress) => void): void
  /** Applies retention once. Resolves with the number of bytes removed. */
  applyRetention(): Promise<number>
}

/**
 * The settings of compaction that may change at any time. `log.cleaner.dedupe.buffer.size` is the memory for the keys of one pass:
 * a pass with more keys ends early, and the next one goes on from there.
 */
export type CleanerSettings = Pick<
  BrokerConfigValues,
  'log.cleaner.backoff.ms' | 'log.cleaner.io.max.bytes.per.second' | 'log.cleaner.dedupe.buffer.size'
>

/** The state of a log dir. */
export interface LogDirDescription {
  readonly path: string
  /** Why it is not used; undefined = it is. */
  readonly failure: Error | undefined
  /** Undefined when the disk does not answer, or the dir is offline. */
  readonly freeBytes: number | undefined
  readonly totalBytes: number | undefined
  /** The open logs in it. */
  readonly logs: readonly PartitionLog[]
  /** Logs of other log dirs that are being moved to it. */
  readonly futures: readonly FutureLog[]
  /** No new log is placed there (KIP-1066). */
  readonly isCordoned: boolean
}

/** The copy of a log that moves to another log dir. */
export interface FutureLog {
  readonly identity: LogIdentity
  /** Size of what is copied. */
  readonly sizeBytes: number
  /** Number of offsets that are not copied yet. */
  readonly offsetLag: number
}

/** The settings of the log dirs that may change at any time. */
export interface LogDirSettings {
  /** `cordoned.log.dirs`: absolute paths, or `*` for all. */
  readonly cordoned: readonly string[]
  /** `replica.alter.log.dirs.io.max.bytes.per.second` */
  readonly moveBytesPerSecond: number
}

/** Manages all logs of a broker, in all its log dirs. */
export interface LogManager {
  /** The logs that were found at the start. None of them has been read yet. */
  readonly found: readonly LogIdentity[]
  /** Names of the folders of partitions that do not tell their topic. Most are empty, since nothing was ever written to them. */
  readonly foundUnwritten: readonly string[]
  /** Whether the last shutdown was clean. */
  readonly cleanShutdown: boolean
  /** The broker epoch at that shutdown (KIP-966); -1 = unknown, or not clean. */
  readonly cleanShutdownEpoch: number
  /** Bytes that were appended and are not in files yet. When there are many, less is read from clients. */
  readonly unwrittenBytes: number
  /** `log.dirs` */
  readonly paths: readonly string[]
  /** Log dirs whose disks failed. They are not used until a restart. */
  readonly offlineDirs: readonly string[]
  /** What the logs are waiting for, such as disk space. */
  readonly shortages: readonly Shortage[]
  /** Whether a log dir has no room for records of producers. */
  readonly isShort: boolean
  /** Whether a log dir is left for new logs. */
  readonly usable: boolean
  /**
   * Opens a log, or creates it. After an unclean shutdown it is recovered. Rejects with a LogDirOfflineError while a log
   * dir is offline that may hold the log, or a newer copy of it. `isNew` skips that check: nobody relies on an earlier
   * log of the partition here.
   */
  open(identity: LogIdentity, config: LogConfig, options?: { readonly isNew?: boolean }): Promise<PartitionLog>
  get(topicId: TopicId, partition: PartitionIndex): PartitionLog | undefined
  /** Deletes a log. Its folder is renamed at once, and removed after file.delete.delay.ms. */
  delete(topicId: TopicId, partition: PartitionIndex): Promise<void>
  /** Removes one of `foundUnwritten`, unless there is a file in it. It must not be opened meanwhile. */
  removeUnwritten(name: string): Promise<void>
  /**
   * Sets a damaged log aside: its folder is renamed and kept for an operator, and `open` creates an empty log. Resolves
   * with the new path; undefined when there is no such log.
   */
  setAsideDamaged(topicId: TopicId, partition: PartitionIndex): Promise<string | undefined>
  /** As `setAsideDamaged`, for an intact log that belongs to no partition of this broker. */
  setAsideStray(topicId: TopicId, partition: PartitionIndex): Promise<string | undefined>
  /** Describes every log dir, in the order of `log.dirs`. */
  describeDirs(): Promise<LogDirDescription[]>
  /**
   * Moves a log to another log dir while it is in use. Resolves with an error code when the move has begun, or cannot begin: 0, or
   * one that Kafka has for AlterReplicaLogDirs. A move to the present log dir ends the one under way. When the partition has no log
   * yet, it is created there later.
   */
  moveReplica(place: Pick<LogIdentity, 'topic' | 'partition'>, dir: string): Promise<number>
  /** Whether no log dir takes new logs, since all are cordoned. */
  readonly isCordoned: boolean
  configureDirs(settings: LogDirSettings): void
  /** Takes a log dir offline, with all its logs, after others failed to use it. */
  failDir(path: string, cause: Error): void
  /** Changes the settings of compaction. */
  configureCleaner(settings: CleanerSettings): void
  /** Flushes and closes all logs, and writes the checkpoints and the clean-shutdown marker with the broker epoch. */
  close(options?: { readonly brokerEpoch?: number }): Promise<void>
}
