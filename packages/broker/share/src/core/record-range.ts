import type { Holder } from '../reports.ts'

/**
 * - available: the next fetch may acquire it
 * - acquired: a member holds its lock
 * - saving: its last delivery has ended, and nothing else happens to it until that is saved
 * - scheduled, backoff: it waits for its `deliver-at`, or for its next try
 * - blocked: it waits for an earlier record of its key
 * - archiving: it waits for the dead-letter topic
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

/** What one fetch acquired in one partition. */
export interface Lock {
  readonly holder: Holder
  readonly sinceWallMs: number
  /** By the monotonic clock. */
  readonly endMs: number
  /** How many records were delivered together. */
  records: number
}

export interface OffsetRange {
  readonly firstOffset: number
  readonly lastOffset: number
}

export const sizeOf = ({ firstOffset, lastOffset }: OffsetRange): number => lastOffset - firstOffset + 1

/** Neighboring records that are alike. There can be 100,000 in a partition, so each field counts. */
export class RecordRange implements OffsetRange {
  firstOffset: number
  lastOffset: number
  deliveryCount: number
  state: RangeState = 'done'
  /** That of its present or last delivery by this leader. */
  lock: Lock | undefined = undefined
  /** Its `expires-at`. */
  expiresWallMs: number | undefined = undefined
  /** While it is scheduled: the time from which retention counts its age. */
  writtenWallMs: number | undefined = undefined
  /** The hash of its key while it has a place in the order of that key. Such a range is one record. */
  key: number | undefined = undefined
  /** See `KeyOrder`. */
  nextOfKey: RecordRange | undefined = undefined

  constructor(firstOffset: number, lastOffset: number, deliveryCount: number) {
    this.firstOffset = firstOffset
    this.lastOffset = lastOffset
    this.deliveryCount = deliveryCount
  }
}
