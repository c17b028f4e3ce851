import type { GoneTables } from './gone-tables.ts'

/**
 * Schedules reads of captured tables, and remembers what is known about each. Every call takes effect at the stream's
 * current position, and becomes durable in the same commit as that position. Tables that are not captured are ignored.
 */
export interface TableReads {
  readonly gone: Pick<GoneTables, 'add' | 'retain'>
  /**
   * Schedules a read of the whole table. A read that has begun starts again. With `wasUnpublished`, it waits for the open
   * transactions that have written to the table, because the stream may lack their changes.
   */
  request(oid: number, reason: string, wasUnpublished?: boolean): void
  /** Notes that some of the table's inserts may never be written. If it is an outbox, it is then shown as stopped. */
  noteGap(oid: number): void
  /** Sends one row again, so that the table's topic shows its current columns. */
  peek(oid: number): void
  /** Skips the table's changes and shows it as stopped. It is read again after a pause, which grows with each failure. */
  stop(oid: number, reason: string): void
  /** Like `stop`, but the table is not read again before `release`. Repeating the call has no further effect. */
  hold(oid: number, reason: string): void
  /** Schedules a read of a table that is held. It has no effect on other tables. */
  release(oid: number): void
  setFingerprint(oid: number, fingerprint: string): void
}
