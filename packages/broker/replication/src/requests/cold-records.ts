import type { Offset, ProducerEpoch, ProducerId, TimestampMs } from '@gregor/base'
import type { LogRead, PartitionLog, TimestampedOffset } from '@gregor/log'
import type { PartitionOrigin } from '@gregor/metadata'

/** The records that exist only in tiered storage: from the log start offset up to the local start offset (KIP-405). */
export interface ColdRecords {
  /**
   * `remote.fetch.max.wait.ms`: how long a fetch that has no data yet waits for these records. It applies even if the
   * fetch request specifies a shorter max wait.
   */
  readonly waitMs: number
  /**
   * Returns undefined if `read` would not have to wait for tiered storage. Otherwise starts fetching the missing data,
   * and returns a shared promise that resolves when the data is available. If tiered storage is failing or a limit has
   * been reached, the promise may resolve late or not at all. It never rejects.
   */
  prepare(from: Offset): Promise<void> | undefined
  /** Like `PartitionLog.read`, but reads from one remote object. Rejects if the records are missing or damaged. */
  read(from: Offset, options: Parameters<PartitionLog['read']>[1]): Promise<LogRead>
  /** Finds the first record at or after a timestamp. Rejects if tiered storage does not respond in time. */
  offsetForTimestamp(timestampMs: TimestampMs): Promise<TimestampedOffset | undefined>
  /** Finds the first record with the largest timestamp. Rejects if tiered storage does not respond in time. */
  maxTimestampOffset(): Promise<TimestampedOffset | undefined>
}

/** Returns undefined if this broker has no tiered storage. */
export type ColdRecordsOf = (log: PartitionLog) => ColdRecords | undefined

/** A transaction that has records in tiered storage, but whose end marker was not uploaded. */
export interface CutTransaction {
  readonly producerId: ProducerId
  readonly producerEpoch: ProducerEpoch
  readonly firstOffset: Offset
  readonly isCommitted: boolean
}

/** What tiered storage has of a partition. If all records were deleted, it ends where it starts. */
export interface TierRemains extends PartitionOrigin {
  /** An earlier leader has deleted the records below this offset. */
  readonly deletedBefore: number
  readonly cutTransactions: readonly CutTransaction[]
}

export interface RemainsLookup {
  readonly leaderEpoch: number
  /** A required lookup is retried until it succeeds or is aborted. An optional one gives up if it fails or is slow. */
  readonly isRequired: boolean
  /** Whether to ignore objects that may have been uploaded after the backup that this cluster was restored from. */
  readonly isOwnOnly: boolean
  readonly signal: AbortSignal
}

/** Looks up what earlier leaders left in tiered storage. Returns undefined if that is unknown. Never rejects. */
export type TierRemainsOf = (log: PartitionLog, lookup: RemainsLookup) => Promise<TierRemains | undefined>

/** Stores a leader's log start offset in tiered storage, so that no restore brings back earlier records. */
export type SaveTierStart = (log: PartitionLog, offset: Offset) => Promise<void>

export const noTierAdvice =
  'the records are in tiered storage, but this broker does not have remote.log.storage.system.enable=true'
