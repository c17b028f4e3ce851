import type { Holder } from '../reports.ts'

/**
 * - available: the next fetch may acquire the record
 * - acquired: a member holds the record's lock
 * - saving: a delivery has ended, and the record is frozen until the outcome is saved
 * - scheduled, backoff: the record is waiting for its `deliver-at` time, or for its next attempt
 * - blocked: the record is waiting for an earlier record with the same key
 * - archiving: the record is waiting to be written to the dead-letter topic
 */
export type RangeState =
  | 'available'
  | 'acquired'
  | 'saving'
  | 'scheduled'
  | 'backoff'
  | 'blocked'
  | 'archiving'
  | 'done'

/** The lock on the records that one fetch acquired in one partition. */
export interface Lock {
  readonly holder: Holder
  readonly sinceWallMs: number
  /** The expiry time on the monotonic clock. */
  readonly endMs: number
  /** How many records were delivered together. */
  records: number
}

export interface OffsetRange {
  readonly firstOffset: number
  readonly lastOffset: number
}

export const sizeOf = ({ firstOffset, lastOffset }: OffsetRange): number => lastOffset - firstOffset + 1

/** Adjacent records with identical state. A partition can have 100,000 ranges, so instances must stay small. */
export class RecordRange implements OffsetRange {
  firstOffset: number
  lastOffset: number
  deliveryCount: number
  state: RangeState = 'done'
  /** The lock of the current or most recent delivery by this leader. */
  lock: Lock | undefined = undefined
  /** The value of the `expires-at` header. */
  expiresWallMs: number | undefined = undefined
  /** For a scheduled record, the timestamp that retention uses to determine the record's age. */
  writtenWallMs: number | undefined = undefined
  /** The hash of the record's key. It is set only while a single-record range is queued under that key. */
  key: number | undefined = undefined
  nextOfKey: RecordRange | undefined = undefined

  constructor(firstOffset: number, lastOffset: number, deliveryCount: number) {
    this.firstOffset = firstOffset
    this.lastOffset = lastOffset
    this.deliveryCount = deliveryCount
  }
}
