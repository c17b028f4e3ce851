import type { SharePartitionKey } from '@gregor/coordinator'

/** Why a record is not delivered, or that it is. Times are milliseconds since 1970. */
export type RecordStatus =
  /** The group has begun after it, or it is accepted, rejected, given up, expired, aborted or deleted. */
  | { readonly state: 'done' }
  /** The leader has not come to it. */
  | { readonly state: 'unread' }
  | { readonly state: 'not-written' }
  /** The next fetch gets it, once earlier ones are out. */
  | { readonly state: 'available' }
  /** What became of its last delivery is being saved. */
  | { readonly state: 'saving' }
  /** It is delivered again when the lock ends, unless this is its last try. */
  | { readonly state: 'acquired'; readonly holder: Holder; readonly sinceMs: number; readonly untilMs: number }
  /** By its header deliver-at. */
  | { readonly state: 'scheduled'; readonly untilMs: number }
  | { readonly state: 'backoff'; readonly untilMs: number }
  /** An earlier record of its key is not done. */
  | { readonly state: 'blocked'; readonly byOffset: number }
  /** On its way to the dead-letter topic. `problem`: why it has not arrived. */
  | { readonly state: 'archiving'; readonly problem: string | undefined }

export interface Holder {
  readonly memberId: string
  readonly clientId: string
  readonly host: string
}

export type RecordReport = RecordStatus & {
  readonly offset: number
  /** How often it was delivered, the present time included; 0 for a record that is done. */
  readonly deliveryCount: number
}

/** What the leader of a partition knows of one share group. */
export interface SharePartitionReport extends SharePartitionKey {
  /** All records below it are done; -1 = the state cannot be loaded. */
  readonly startOffset: number
  /** The first record that the next fetch gets or looks at; `endOffset` if there is none. */
  readonly readyOffset: number
  /** The end of what the group may read. */
  readonly endOffset: number
  /** Members that fetch from this partition. */
  readonly sessions: number
  /** Numbers of records. */
  readonly counts: Readonly<
    Record<'acquired' | 'available' | 'scheduled' | 'backoff' | 'blocked' | 'archiving', number>
  >
  /** Why no more records are delivered, whoever asks. */
  readonly stall: 'locks' | 'waiting-records' | 'memory' | 'open-transaction' | undefined
  /** Why the state cannot be loaded or saved, or dead letters are not written. */
  readonly problem: string | undefined
  readonly deliveryLimit: number
  /** Undefined = what is given up is dropped. */
  readonly deadLetterTopic: string | undefined
  /** The record that was asked for, or else that at the start offset. */
  readonly record: RecordReport
}

/** For the admin port. */
export interface ShareReports {
  /** Undefined = this broker does not lead the partition, or no member of the group has fetched from it lately. */
  report(key: SharePartitionKey, offset?: number): SharePartitionReport | undefined
}
