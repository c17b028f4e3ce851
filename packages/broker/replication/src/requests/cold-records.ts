import type { Offset, TimestampMs } from '@gregor/base'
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

/**
 * Looks up the records in tiered storage that predate a leader epoch of a partition. Returns undefined if there are
 * none. A required lookup is retried until it succeeds or is aborted. An optional lookup returns undefined if tiered
 * storage fails or is slow. The promise never rejects.
 */
export type TierRemainsOf = (
  log: PartitionLog,
  options: { readonly leaderEpoch: number; readonly isRequired: boolean; readonly signal: AbortSignal }
) => Promise<PartitionOrigin | undefined>

export const noTierAdvice =
  'the records are in tiered storage, but this broker does not have remote.log.storage.system.enable=true'
