import type { Database } from '../catalog.ts'
import { Visibility } from './visibility.ts'

/** A snapshot, and a position that the stream passes only after every transaction that the snapshot sees. */
export interface Watermark {
  readonly visibility: Visibility
  readonly lsn: number
  /** Counts the ended transactions, other than the connector's own. */
  readonly ended: number
  isFlushed: boolean
}

/** An asynchronous commit is visible before it is flushed, so this takes the position at which WAL is inserted. */
const NOW = `SELECT pg_current_snapshot(), pg_is_in_recovery(),
  CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_insert_lsn() END - '0/0',
  CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END - '0/0'`

/** Relates snapshots to the stream, without writing to any table. */
export class Watermarks {
  readonly #database: Database
  #ownTransactions = 0
  #passed: Watermark | undefined

  constructor(database: Database) {
    this.#database = database
  }

  async take(): Promise<Watermark> {
    const [snapshot, isStandby, lsn, flushedLsn] = (await this.#database.rows(NOW))[0]!
    const visibility = new Visibility(snapshot!, isStandby === 't')
    const ended = visibility.ended - this.#ownTransactions
    return { visibility, lsn: Number(lsn), ended, isFlushed: Number(flushedLsn) >= Number(lsn) }
  }

  /** Whether a stream at `lsn` has delivered every transaction that the watermark's snapshot sees. */
  async isPassed(mark: Watermark, lsn: number): Promise<boolean> {
    if (lsn >= mark.lsn || mark.ended === this.#passed?.ended) {
      this.#passed = mark
      return true
    }
    if (mark.isFlushed) return false
    // Only flushed WAL is streamed. A quiet server flushes it when a transaction with an ID ends, even an empty one.
    await this.#database.rows('SELECT pg_current_xact_id()')
    this.#ownTransactions++
    mark.isFlushed = true
    return false
  }
}
