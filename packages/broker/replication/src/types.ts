import type {
  BrokerId,
  LeaderEpoch,
  Offset,
  PartitionIndex,
  ProducerEpoch,
  ProducerId,
  Result,
  TimestampMs,
  TopicId
} from '@gregor/base'
import type { AbortedTransaction, ActiveProducer, ProducerTransaction } from '@gregor/log'
import type { RecordError } from '@gregor/protocol'

/** The broker that a client should ask instead, and its leader epoch (KIP-951). */
export interface LeaderHint {
  readonly leaderId: BrokerId
  readonly leaderEpoch: LeaderEpoch
}

export interface AppendEntry {
  readonly topicId: TopicId
  readonly partition: PartitionIndex
  /** One or more record batches. The log takes over the buffer and writes offsets and epoch into it. */
  readonly records: Buffer
  /** For a transactional batch: the guard that it was verified with (log `ProducerTransaction`). */
  readonly transactionGuard?: Offset | undefined
  /** For an end marker, and for the first batch of a transaction: its level of transaction.version (KIP-890). Default 0. */
  readonly transactionVersion?: number | undefined
}

export interface AppendRequest {
  /** -1 = all in-sync replicas, 1 = the leader alone, 0 = no answer wanted. */
  readonly acks: -1 | 0 | 1
  readonly timeoutMs: number
  readonly origin: 'client' | 'coordinator'
  readonly entries: readonly AppendEntry[]
}

export interface AppendOutcome {
  /** Kafka error code; 0 = none. */
  readonly errorCode: number
  readonly errorMessage: string | undefined
  /** The records that caused the refusal, where that is known (KIP-467). */
  readonly recordErrors?: readonly RecordError[] | undefined
  readonly baseOffset: Offset
  readonly lastOffset: Offset
  readonly logAppendTimeMs: TimestampMs
  readonly logStartOffset: Offset
  readonly leaderHint: LeaderHint | undefined
}

export interface FetchEntry {
  readonly topicId: TopicId
  readonly partition: PartitionIndex
  readonly fetchOffset: Offset
  readonly maxBytes: number
  /** -1 = the client knows none. Fenced or unknown epochs are refused (KIP-320). */
  readonly currentLeaderEpoch: LeaderEpoch
  /** -1 = unknown; otherwise the leader checks whether the logs diverge (KIP-595). */
  readonly lastFetchedEpoch: LeaderEpoch
}

/** Memory for the records of one fetch. It is requested once, before the first read. */
export interface FetchMemory {
  /** Returns how many bytes may be read now, up to `wantedBytes`; 0 = none. There are `atLeastBytes` to read. */
  tryTake(atLeastBytes: number, wantedBytes: number): number
  /**
   * After `tryTake` returned 0: calls `granted` once there is memory, or with 0 when that takes too long. Does not call it when
   * nobody waits for the answer any more.
   */
  wait(atLeastBytes: number, wantedBytes: number, granted: (bytes: number) => void): void
  /** Requests memory for one batch that needs more than was granted. Calls `granted`, with false when that takes too long. */
  waitForBatch(bytes: number, granted: (has: boolean) => void): void
  /** Reports how many bytes were read. */
  took(bytes: number): void
}

/** A consumer that may read from followers (KIP-392). */
export interface FollowerReads {
  /** Whether a broker is in the rack of the consumer, which can connect to it. */
  readonly isNear: (broker: BrokerId) => boolean
}

export interface FetchRequest {
  readonly maxWaitMs: number
  readonly minBytes: number
  readonly maxBytes: number
  readonly readCommitted: boolean
  readonly entries: readonly FetchEntry[]
  /** Undefined = only leaders answer. */
  readonly followerReads?: FollowerReads | undefined
  /** False = records in the tier are only asked for, and not waited for beyond `maxWaitMs`. */
  readonly waitsForTier?: boolean | undefined
  /** For a reader that decodes the records: a damaged batch in a file fails the log, and another replica takes over. */
  readonly checkCrc?: boolean | undefined
  /** Undefined = there is memory for `maxBytes`. */
  readonly room?: FetchMemory | undefined
}

export interface FetchOutcome {
  readonly errorCode: number
  readonly highWatermark: Offset
  readonly lastStableOffset: Offset
  readonly logStartOffset: Offset
  /** Whole record batches below the high watermark. */
  readonly records: Buffer
  /** The aborted transactions that overlap the records, for read_committed; undefined otherwise. */
  readonly aborted: readonly AbortedTransaction[] | undefined
  readonly divergingEpoch: { readonly epoch: LeaderEpoch; readonly endOffset: Offset } | undefined
  readonly leaderHint: LeaderHint | undefined
  /** The follower to read from instead (KIP-392). There are no records then. */
  readonly preferredReplica?: BrokerId | undefined
}

/** Kafka's special timestamps of ListOffsets (protocol key 2). */
export const OffsetSpec = {
  latest: -1,
  earliest: -2,
  maxTimestamp: -3,
  earliestLocal: -4,
  latestTiered: -5,
  earliestPendingUpload: -6
} as const

export interface ListOffsetEntry {
  readonly topicId: TopicId
  readonly partition: PartitionIndex
  /** Milliseconds, or an OffsetSpec. */
  readonly timestamp: number
  readonly currentLeaderEpoch: LeaderEpoch
}

export interface ListOffsetOutcome {
  readonly errorCode: number
  readonly offset: Offset
  readonly timestampMs: TimestampMs
  readonly leaderEpoch: LeaderEpoch
}

export interface DeleteRecordsEntry {
  readonly topicId: TopicId
  readonly partition: PartitionIndex
  /** Records below this offset are deleted; -1 = the high watermark. */
  readonly offset: number
}

export interface DeleteRecordsOutcome {
  readonly errorCode: number
  /** No live replica has records below this offset; -1 = unknown. */
  readonly lowWatermark: Offset
}

export interface EpochEndOutcome {
  readonly errorCode: number
  readonly leaderEpoch: LeaderEpoch
  readonly endOffset: Offset
}

/**
 * Why a leader may have been replaced without knowing. It has lost the controller and a replica that could lead. 'cut-off':
 * messages are dropped on the way, so the others probably run. 'alone': connections were reset or closed, so the others have
 * probably ended, but a firewall or proxy may also do that.
 */
export type Isolation = 'cut-off' | 'alone'

/**
 * All partitions that this broker hosts, as the Kafka handlers and the coordinators use them. A request has one callback,
 * not a promise for each partition. Outcomes are in the order of the entries.
 */
export interface Replicas {
  /** Appends as leader. With acks=-1, `done` is called when the high watermark has passed the records, or at the timeout. */
  append(request: AppendRequest, done: (outcomes: readonly AppendOutcome[]) => void): void
  /** Reads as leader, or as follower for `followerReads`, and waits up to maxWaitMs for minBytes. Returns a function that cancels the wait. */
  fetch(request: FetchRequest, done: (outcomes: readonly FetchOutcome[]) => void): () => void
  /** Reads this broker's replicas, whether or not it leads, without waiting. For tools that compare replicas. */
  readCopies(entries: readonly FetchEntry[], maxBytes: number): Promise<readonly FetchOutcome[]>
  listOffset(entry: ListOffsetEntry, options: { readonly readCommitted: boolean }): Promise<ListOffsetOutcome>
  endOffsetForEpoch(
    topicId: TopicId,
    partition: PartitionIndex,
    options: { readonly leaderEpoch: LeaderEpoch; readonly currentLeaderEpoch: LeaderEpoch }
  ): EpochEndOutcome
  /**
   * Deletes the records below an offset, as leader. Resolves when all live replicas have deleted them, or with REQUEST_TIMED_OUT
   * when that takes too long. This broker has deleted them then, and the others will.
   */
  deleteRecords(entry: DeleteRecordsEntry, options: { readonly timeoutMs: number }): Promise<DeleteRecordsOutcome>
  /** The log of a partition that this broker leads, or an error code. */
  ledLog(topicId: TopicId, partition: PartitionIndex): Result<LedLog, number>
  /** The producers that this broker's log knows, whether it leads or follows. */
  activeProducers(
    topicId: TopicId,
    partition: PartitionIndex
  ): { readonly errorCode: number; readonly producers: readonly ActiveProducer[] }
  /**
   * The state of a producer's transaction in a partition that this broker leads. It costs one map look-up, since it is called for
   * each transactional batch.
   */
  transactionOf(
    topicId: TopicId,
    partition: PartitionIndex,
    producer: { readonly producerId: ProducerId; readonly producerEpoch: ProducerEpoch }
  ): ProducerTransaction & { readonly errorCode: number }
  /** A client's batch was refused before `append`, and the client will send it again (log `postpone`). */
  postpone(entry: AppendEntry): void
  /**
   * Reads everything from the log start up to the present high watermark, for a coordinator that loads its state. `onRecords` gets
   * whole batches in order. Rejects when the leadership is lost.
   */
  scan(topicId: TopicId, partition: PartitionIndex, onRecords: (records: Buffer) => void): Promise<void>
  /** Whether this broker, or a leader that it follows, may have been replaced without knowing. Cheap enough for every request. */
  isolation(): Isolation | undefined
  /** Calls the listener when this broker has become, or is no longer, the leader of a partition. */
  onLeadership(listener: (event: LeadershipEvent) => void): void
}

/** The log of a led partition, for a reader that stays: a share group. It is valid until its watchers are told that it is lost. */
export interface LedLog {
  readonly topic: string
  /** That in which it was found. The leadership may go on in later epochs, if nobody else has led in between. */
  readonly leaderEpoch: LeaderEpoch
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  /** The age at which retention may delete a record; Infinity = never. */
  readonly retentionMs: number
  readableEnd(readCommitted: boolean): Offset
  bytesBetween(fromOffset: number, toOffset: number): number
  /**
   * The leader of `epoch` served the records below `endOffset`. If some of them were lost before this broker began to lead, as in an
   * unclean election, returns the offset from which this log may have other records.
   */
  divergedAt(epoch: number, endOffset: number): Offset | undefined
  watch(watcher: LogWatcher): void
  unwatch(watcher: LogWatcher): void
}

export interface LogWatcher {
  /** There may be more to read. */
  moved(): void
  /** This broker no longer leads the partition. */
  lost(): void
}

/** This broker has become, or is no longer, the leader of a partition. */
export interface LeadershipEvent {
  readonly topicId: TopicId
  readonly topic: string
  readonly partition: PartitionIndex
  readonly leading: boolean
  readonly leaderEpoch: LeaderEpoch
}

/** A partition as its leader sees it. */
export interface LedPartition {
  readonly leaderEpoch: LeaderEpoch
  /** The ISR that the leader last heard from the controller. */
  readonly isr: readonly BrokerId[]
  /** The same, with the replicas that the leader has proposed since. */
  readonly maximalIsr: readonly BrokerId[]
  readonly minInsyncReplicas: number
  /** How many replicas count for it. */
  readonly requiredReplicas: number
}
