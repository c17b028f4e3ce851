import type { SharePartitionKey } from '@gregor/coordinator'

/** The delivery status of a record. Times are in milliseconds since 1970. */
export type RecordStatus =
  /** The record is below the start offset, or it was accepted, rejected, abandoned, expired, aborted or deleted. */
  | { readonly state: 'done' }
  /** The leader has not read the record yet. */
  | { readonly state: 'unread' }
  | { readonly state: 'not-written' }
  /** The record can be fetched once the earlier available records have been delivered. */
  | { readonly state: 'available' }
  /** The outcome of the record's last delivery is being saved. */
  | { readonly state: 'saving' }
  /** The record is locked. It is redelivered when the lock expires, unless this is its last attempt. */
  | { readonly state: 'acquired'; readonly holder: Holder; readonly sinceMs: number; readonly untilMs: number }
  /** The record is held until the time given in its deliver-at header. */
  | { readonly state: 'scheduled'; readonly untilMs: number }
  | { readonly state: 'backoff'; readonly untilMs: number }
  /** An earlier record with the same key has not been completed yet. */
  | { readonly state: 'blocked'; readonly byOffset: number }
  /** The record is being written to the dead-letter topic. `problem` says why that has not succeeded yet. */
  | { readonly state: 'archiving'; readonly problem: string | undefined }

export interface Holder {
  readonly memberId: string
  readonly clientId: string
  readonly host: string
}

export type RecordReport = RecordStatus & {
  readonly offset: number
  /** How many times the record has been delivered, including the current delivery. 0 for a completed record. */
  readonly deliveryCount: number
}

/** A partition leader's view of one share group. */
export interface SharePartitionReport extends SharePartitionKey {
  /** All records below this offset are complete. -1 if the state cannot be loaded. */
  readonly startOffset: number
  /** The offset of the first record that the next fetch will acquire or inspect, or `endOffset` if there is none. */
  readonly readyOffset: number
  /** The offset up to which the group may read. */
  readonly endOffset: number
  /** The number of members that fetch from this partition. */
  readonly sessions: number
  readonly counts: Readonly<
    Record<'acquired' | 'available' | 'scheduled' | 'backoff' | 'blocked' | 'archiving', number>
  >
  /** The reason why members cannot get any more records. */
  readonly stall: 'locks' | 'waiting-records' | 'memory' | 'large-batch' | 'open-transaction' | undefined
  /** Whether the group receives records of transactions, although it has not chosen a share.isolation.level. */
  readonly needsIsolationLevel: boolean
  /** Why the state cannot be loaded or saved, or why dead letters cannot be written. */
  readonly problem: string | undefined
  readonly deliveryLimit: number
  /** If undefined, failed records are dropped. */
  readonly deadLetterTopic: string | undefined
  /** The requested record, or by default the record at the start offset. */
  readonly record: RecordReport
}

export interface ShareReports {
  /** Returns undefined if this broker does not lead the partition, or the group has not fetched from it recently. */
  report(key: SharePartitionKey, offset?: number): SharePartitionReport | undefined
}
