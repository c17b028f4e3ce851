import type {
  Lease,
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

/** The broker that a client should use instead, and its leader epoch (KIP-951). */
export interface LeaderHint {
  readonly leaderId: BrokerId
  readonly leaderEpoch: LeaderEpoch
}

export interface AppendEntry {
  readonly topicId: TopicId
  readonly partition: PartitionIndex
  /** One or more record batches. The log takes ownership of the buffer and writes the offsets and epoch into it. */
  readonly records: Buffer
  /** The guard that was used to verify a transactional batch (see `ProducerTransaction` in the log package). */
  readonly transactionGuard?: Offset | undefined
  /**
   * The transaction.version that applies to this append (KIP-890). It is set for an end marker or for a transaction's
   * first batch. Defaults to 0.
   */
  readonly transactionVersion?: number | undefined
}

export interface AppendRequest {
  /** Use -1 to wait for all in-sync replicas, 1 to wait only for the leader, or 0 for no response. */
  readonly acks: -1 | 0 | 1
  readonly timeoutMs: number
  readonly origin: 'client' | 'coordinator'
  readonly entries: readonly AppendEntry[]
}

export interface AppendOutcome {
  /** Kafka error code, or 0 if there is none. */
  readonly errorCode: number
  readonly errorMessage: string | undefined
  /** The records that caused the rejection, if known (KIP-467). */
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
  /** The value is -1 if the client does not know the epoch. Fenced or unknown epochs are rejected (KIP-320). */
  readonly currentLeaderEpoch: LeaderEpoch
  /** The leader uses this epoch to detect divergence (KIP-595). A value of -1 skips the check. */
  readonly lastFetchedEpoch: LeaderEpoch
}

/** Memory for the records of one fetch. It is requested once, before the first read. */
export interface FetchMemory {
  /** Returns how many bytes may be read now, from 0 to `wantedBytes`. The log has at least `atLeastBytes` available. */
  tryTake(atLeastBytes: number, wantedBytes: number): number
  /**
   * Waits for memory after `tryTake` has returned 0. Calls `granted` once memory is available, or calls it with 0 on
   * timeout. The callback is skipped if the client is no longer waiting for the response.
   */
  wait(atLeastBytes: number, wantedBytes: number, granted: (bytes: number) => void): void
  /**
   * Asks for extra memory for a batch that exceeds the memory granted so far. Calls `granted` with true on success, or
   * with false on timeout.
   */
  waitForBatch(bytes: number, granted: (has: boolean) => void): void
  took(bytes: number): void
}

/** A consumer that may read from followers (KIP-392). */
export interface FollowerReads {
  /** Whether a broker is in the consumer's rack and reachable by the consumer. */
  readonly isNear: (broker: BrokerId) => boolean
  /**
   * Whether a broker is in the consumer's site. This is the fallback if no nearby follower can serve the read. Omitted
   * if the leader is in that site.
   */
  readonly isInSite?: (broker: BrokerId) => boolean
}

export interface FetchRequest {
  readonly maxWaitMs: number
  readonly minBytes: number
  readonly maxBytes: number
  readonly readCommitted: boolean
  readonly entries: readonly FetchEntry[]
  /** If undefined, only leaders serve the fetch. */
  readonly followerReads?: FollowerReads | undefined
  /** If false, the fetch still asks for tiered records, but it waits at most `maxWaitMs` for them. */
  readonly waitsForTier?: boolean | undefined
  /** Set by readers that decode records. If a batch is damaged, the log fails and another replica takes over. */
  readonly checkCrc?: boolean | undefined
  /** If true, the returned records may be placeholders for a `FileSlice`. Cannot be combined with `checkCrc`. */
  readonly allowsSlices?: boolean | undefined
  /** If undefined, memory for `maxBytes` is assumed to be available. */
  readonly room?: FetchMemory | undefined
}

export interface FetchOutcome {
  readonly errorCode: number
  readonly highWatermark: Offset
  readonly lastStableOffset: Offset
  readonly logStartOffset: Offset
  /** Complete record batches below the high watermark. */
  readonly records: Buffer
  /** The caller may release this lease when it is done with `records`. */
  readonly lease?: Lease | undefined
  /** The aborted transactions that overlap the records. Only set for read_committed fetches. */
  readonly aborted: readonly AbortedTransaction[] | undefined
  readonly divergingEpoch: { readonly epoch: LeaderEpoch; readonly endOffset: Offset } | undefined
  readonly leaderHint: LeaderHint | undefined
  /** The follower to fetch from instead (KIP-392). If set, the response has no records. */
  readonly preferredReplica?: BrokerId | undefined
}

/** The special timestamp values in Kafka's ListOffsets request (API key 2). */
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
  /** Records below this offset are deleted. The value -1 means the high watermark. */
  readonly offset: number
}

export interface DeleteRecordsOutcome {
  readonly errorCode: number
  /** No live replica has records below this offset. The value is -1 if unknown. */
  readonly lowWatermark: Offset
}

export interface EpochEndOutcome {
  readonly errorCode: number
  readonly leaderEpoch: LeaderEpoch
  readonly endOffset: Offset
}

/**
 * Describes how a leader lost contact with both the controller and a replica that is eligible for election. Such a
 * leader may have been replaced without knowing it.
 *
 * - 'cut-off': messages are being dropped, so the other nodes are probably running.
 * - 'alone': connections were reset or closed, so the other nodes have probably stopped. A firewall or proxy can have
 *   the same effect.
 */
export type Isolation = 'cut-off' | 'alone'

/**
 * The interface through which Kafka handlers and coordinators use the partitions on this broker. Each request has a
 * single callback rather than one promise per partition. The outcomes are in the same order as the entries.
 */
export interface Replicas {
  /** Appends as leader. With acks=-1, `done` is called once the records are committed, or on timeout. */
  append(request: AppendRequest, done: (outcomes: readonly AppendOutcome[]) => void): void
  /** Reads records. Waits up to `maxWaitMs` for `minBytes` to arrive. Returns a function that cancels the wait. */
  fetch(request: FetchRequest, done: (outcomes: readonly FetchOutcome[]) => void): () => void
  /** Reads local replicas (leader or follower) immediately. Used by tools that compare replicas. */
  readCopies(entries: readonly FetchEntry[], maxBytes: number): Promise<readonly FetchOutcome[]>
  listOffset(entry: ListOffsetEntry, options: { readonly readCommitted: boolean }): Promise<ListOffsetOutcome>
  endOffsetForEpoch(
    topicId: TopicId,
    partition: PartitionIndex,
    options: { readonly leaderEpoch: LeaderEpoch; readonly currentLeaderEpoch: LeaderEpoch }
  ): EpochEndOutcome
  /**
   * Deletes the records below an offset. Must be called on the leader. Resolves when all live replicas have deleted the
   * records, or with REQUEST_TIMED_OUT if that takes too long. After a timeout, the records are gone from this broker,
   * and the other replicas will delete them eventually. Unless `isRetention` is set, a read-only mirror rejects the
   * call, and a tiered log also waits until the bucket has the new start offset.
   */
  deleteRecords(
    entry: DeleteRecordsEntry,
    options: { readonly timeoutMs: number; readonly isRetention?: boolean }
  ): Promise<DeleteRecordsOutcome>
  /** Returns the log of a partition that this broker leads, or an error code. */
  ledLog(topicId: TopicId, partition: PartitionIndex): Result<LedLog, number>
  /** Returns the producers that are known to the local log. Works on both leaders and followers. */
  activeProducers(
    topicId: TopicId,
    partition: PartitionIndex
  ): { readonly errorCode: number; readonly producers: readonly ActiveProducer[] }
  /** Returns a producer's transaction state in a partition that this broker leads. Costs one map lookup per batch. */
  transactionOf(
    topicId: TopicId,
    partition: PartitionIndex,
    producer: { readonly producerId: ProducerId; readonly producerEpoch: ProducerEpoch }
  ): ProducerTransaction & { readonly errorCode: number }
  /** Waits for a limited time while these partitions have a write backlog. Returns undefined if there is no wait. */
  waitForDisk(entries: readonly AppendEntry[]): Promise<void> | undefined
  /** Reports that a batch was rejected before it reached `append` and will be retried. See `PartitionLog.postpone`. */
  postpone(entry: AppendEntry): void
  /**
   * Reads everything from the log start offset up to the current high watermark. A coordinator uses this to load its
   * state. `onRecords` receives complete batches in order. Rejects if this broker loses leadership.
   */
  scan(topicId: TopicId, partition: PartitionIndex, onRecords: (records: Buffer) => void): Promise<void>
  /** Cheaply checks whether this broker, or a leader that it follows, may have lost leadership without knowing it. */
  isolation(): Isolation | undefined
  onLeadership(listener: (event: LeadershipEvent) => void): void
}

/** Gives a long-lived reader, such as a share group, access to a leader's log until `lost` is called. */
export interface LedLog {
  readonly topic: string
  /** The epoch in which this object was obtained. The object stays valid as long as the leader does not change. */
  readonly leaderEpoch: LeaderEpoch
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  /** The age at which retention may delete a record, or Infinity if it never does. */
  readonly retentionMs: number
  readableEnd(readCommitted: boolean): Offset
  bytesBetween(fromOffset: number, toOffset: number): number
  /** The offset at which each leader of the retained log began, oldest first. */
  epochs(): readonly { readonly epoch: number; readonly startOffset: Offset }[]
  /**
   * Checks whether records were lost before this broker became the leader, for example in an unclean election. The
   * check covers the records below `endOffset` that were served by the leader of `epoch`. If records were lost, returns
   * the first offset at which this log may differ.
   */
  divergedAt(epoch: number, endOffset: number): Offset | undefined
  watch(watcher: LogWatcher): void
  unwatch(watcher: LogWatcher): void
}

export interface LogWatcher {
  moved(): void
  lost(): void
}

/** Signals that this broker has gained or lost the leadership of a partition. */
export interface LeadershipEvent {
  readonly topicId: TopicId
  readonly topic: string
  readonly partition: PartitionIndex
  readonly leading: boolean
  readonly leaderEpoch: LeaderEpoch
}

export interface LedPartition {
  readonly leaderEpoch: LeaderEpoch
  /** The last ISR that the leader received from the controller. */
  readonly isr: readonly BrokerId[]
  /** The ISR plus any replicas that the leader has proposed to add since that ISR was committed. */
  readonly maximalIsr: readonly BrokerId[]
  readonly minInsyncReplicas: number
  /** The effective replication factor, which caps `min.insync.replicas`. */
  readonly requiredReplicas: number
}
