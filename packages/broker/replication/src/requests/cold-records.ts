import type { Offset, TimestampMs } from '@gregor/base'
import type { LogRead, PartitionLog, TimestampedOffset } from '@gregor/log'
import type { PartitionOrigin } from '@gregor/metadata'

/** The records of a led partition from its log start up to its local start, which only the tier has (KIP-405). */
export interface ColdRecords {
  /** `remote.fetch.max.wait.ms`: how long a fetch that has nothing else waits for them, even if it asks for less. */
  readonly waitMs: number
  /**
   * Undefined = `read` would not wait for the tier. Otherwise it begins to fetch what is missing, and resolves when that is there.
   * While the tier fails or a limit is reached it resolves later, or never. It does not reject. Callers share the promise.
   */
  prepare(from: Offset): Promise<void> | undefined
  /** As `PartitionLog.read`, but only from one object. Rejects when the records are missing or damaged. */
  read(from: Offset, options: Parameters<PartitionLog['read']>[1]): Promise<LogRead>
  /** The first record at or after a timestamp. Rejects when the tier does not answer in time. */
  offsetForTimestamp(timestampMs: TimestampMs): Promise<TimestampedOffset | undefined>
  /** The first record with the largest timestamp. Rejects likewise. */
  maxTimestampOffset(): Promise<TimestampedOffset | undefined>
}

/** Undefined = this broker has no tier. */
export type ColdRecordsOf = (log: PartitionLog) => ColdRecords | undefined

/**
 * What the tier has of a partition from before a leader epoch; undefined = nothing. A required lookup is repeated until it works or is
 * aborted. Any other gives undefined when the tier fails or is slow. It never rejects.
 */
export type TierRemainsOf = (
  log: PartitionLog,
  options: { readonly leaderEpoch: number; readonly isRequired: boolean; readonly signal: AbortSignal }
) => Promise<PartitionOrigin | undefined>

export const noTierAdvice =
  'the records are in tiered storage, but this broker does not have remote.log.storage.system.enable=true'
