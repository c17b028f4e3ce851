import { asError } from '@gregor/base'
import type { TaskContext } from '../../../kit/index.ts'
import { Catalog, type Database } from '../catalog.ts'
import type { Monitor } from '../monitor.ts'
import type { PublishedTable } from '../plan.ts'
import type { SettledConnection } from '../session-settings.ts'
import type { Progress, Stop, TableEntry } from './entries.ts'
import { awaitedWriter, type Opening, type OpeningPorts, openWindow } from './opening.ts'
import type { Output } from './output.ts'
import { sourceOf } from './queries.ts'
import { ReadRecords } from './read-records.ts'
import type { Schedule } from './schedule.ts'
import { SentRows } from './sent-rows.ts'
import { BEGIN_SNAPSHOT, type SharedSnapshot } from './shared-snapshot.ts'
import { type ReadPorts, TableRead } from './table-read.ts'
import { Watermarks } from './watermarks.ts'
import { Window } from './window.ts'

/** The stream stands still while a read waits for a lock. */
const LOCK_TIMEOUT_MS = 20
const POLL_MS = 100
const BLOCKED_MS = 1000
const RETRY_MS = 5000
const RETRY_MS_MAX = 15 * 60_000
/** A lock timeout, a cancellation, a deadlock, a conflict on a standby, and a name that has just changed. */
const passingErrors = new Set(['55P03', '57014', '40P01', '40001', '42P01', '42703', '3F000'])

export interface ReaderPorts {
  /** A connection that only the reader uses. */
  readonly database: Database & Pick<SettledConnection, 'set'>
  /** A connection from which the first one can be interrupted. */
  readonly control: Database
  readonly monitor: Monitor
  /** Returns a table as it was last listed, once it is published. */
  readonly tableOf: (oid: number) => PublishedTable | undefined
  /** Called when `step` has work again. */
  readonly wake: () => void
  /** Reconnects the stream. It is set for a server that may have missed that a table is now published. */
  readonly renewStream?: (() => Promise<void>) | undefined
  /** Without a stream, nothing corrects rows that move between windows, so all windows share an exported snapshot. */
  readonly sharedSnapshot?: SharedSnapshot | undefined
}

interface OpenWindow extends Opening {
  readonly read: TableRead
  readonly window: Window
  isHungry: boolean
  guardedMs: number
}

/** Reads the scheduled tables, a window at a time, in steps between which the caller reads the stream. */
export class TableReader {
  readonly #context: TaskContext
  readonly #schedule: Schedule
  readonly #ports: ReaderPorts & OpeningPorts & ReadPorts
  readonly #records: ReadRecords
  readonly #reads = new WeakMap<Progress, TableRead>()
  readonly #retriesMs = new WeakMap<Stop, number>()
  readonly #renewals = new WeakMap<TableRead, 'requested' | 'renewed' | 'awaited'>()
  #pid: string | undefined
  #open: OpenWindow | undefined
  #isWaiting = false

  constructor(context: TaskContext, schedule: Schedule, ports: ReaderPorts) {
    const { config } = context
    const { database, monitor } = ports
    this.#context = context
    this.#schedule = schedule
    const marksEnd = !config.list('skipped.operations').includes('d')
    const [catalog, watermarks] = [new Catalog(database), new Watermarks(database)]
    this.#ports = { ...ports, config, schedule, marksEnd, catalog, watermarks, sent: new SentRows() }
    this.#records = new ReadRecords(context, schedule, monitor)
    // The restart may be what has removed the cause.
    for (const { stop } of schedule.unfinished) if (stop) this.#retriesMs.set(stop, 0)
  }

  /** If false, the next step can wait for the stream, for `wake` or for a second. */
  get hasWork(): boolean {
    return !this.#isWaiting && this.#open?.window.busySinceMs === undefined
  }

  readOf(entry: TableEntry): TableRead | undefined {
    if (!entry.read) return undefined
    if (!this.#reads.has(entry.read)) this.#reads.set(entry.read, new TableRead(entry, this.#ports))
    return this.#reads.get(entry.read)
  }

  /** `lsn` is the position of the stream, whose records up to there are already in `output`. */
  async step(lsn: number, output: Output): Promise<void> {
    const open = this.#open
    if (open?.window.busySinceMs !== undefined) return this.#guard(open)
    const read = open?.read ?? this.#nextRead()
    this.#isWaiting = !read
    if (!read) return this.#ports.sharedSnapshot?.release()
    try {
      await (open ? this.#continue(open, lsn, output) : this.#begin(read, lsn))
    } catch (error) {
      await this.#fail(read, asError(error))
    }
  }

  #nextRead(): TableRead | undefined {
    const { unfinished } = this.#schedule
    if (unfinished.size === 0) {
      this.#ports.sent.clear()
      return undefined
    }
    const nowMs = this.#context.clock.monotonicMs()
    let next: TableRead | undefined
    for (const entry of unfinished) {
      const { stop, oid } = entry
      if (stop?.isHeld || !this.#ports.tableOf(oid)) continue
      if (stop && !entry.read) {
        // An attempt that fails before it writes a row costs almost nothing.
        const pauseMs =
          stop.suspect || stop.rows === 0 ? RETRY_MS : Math.min(RETRY_MS_MAX, RETRY_MS * 2 ** stop.failures)
        if (!this.#retriesMs.has(stop)) this.#retriesMs.set(stop, nowMs + pauseMs)
        if (nowMs < this.#retriesMs.get(stop)!) continue
        const stage = stop.suspect ? 'probe' : 'rows'
        entry.read = { stage, reason: 'The table was stopped.', failures: stop.failures, rows: 0 }
      }
      const read = this.readOf(entry)!
      // A read that has been waiting is looked at again only when no other can go on, or it would delay them all.
      if (read.dueMs <= nowMs && read.dueMs < (next?.dueMs ?? Infinity)) next = read
      if (next?.dueMs === 0) break
    }
    return next
  }

  async #begin(read: TableRead, lsn: number): Promise<void> {
    const { database, watermarks, tableOf, sharedSnapshot, wake } = this.#ports
    const { entry } = read
    if (this.#pid === undefined) {
      await database.set({ lock_timeout: String(LOCK_TIMEOUT_MS) })
      this.#pid = (await database.rows('SELECT pg_backend_pid()'))[0]![0]!
    }
    if (!sharedSnapshot) {
      const writer = await awaitedWriter(database, read)
      if (writer) return this.#postpone(read, POLL_MS, writer)
      if (!read.isBegun && !(await watermarks.isPassed((read.start ??= await watermarks.take()), lsn)))
        return void (this.#isWaiting = true)
      if (entry.isNew && !this.#isRenewedFor(read)) return this.#postpone(read, POLL_MS, undefined)
      entry.isNew = false
    }
    read.isBegun = true
    await database.rows((await sharedSnapshot?.beginning()) ?? BEGIN_SNAPSHOT)
    const opening = await openWindow(this.#ports, read, tableOf(entry.oid)!)
    if (typeof opening === 'string') {
      await database.rows('ROLLBACK')
      if (opening === 'changed') await sharedSnapshot?.release()
      return this.#postpone(
        read,
        POLL_MS,
        opening === 'unseen' ? 'It waits for a commit to become visible.' : undefined
      )
    }
    this.#schedule.setWait(entry, undefined)
    read.dueMs = 0
    const monotonicMs = () => this.#context.clock.monotonicMs()
    const window = new Window({ database, monotonicMs, wake }, read.pace, opening.query)
    this.#open = { ...opening, read, window, isHungry: true, guardedMs: 0 }
  }

  /**
   * The stream has passed the transactions that can make the server's cache stale, so a new connection has a true one.
   * The read must then see everything that the old connection has passed, so it waits once more.
   */
  #isRenewedFor(read: TableRead): boolean {
    const { renewStream } = this.#ports
    if (!renewStream) return true
    const state = this.#renewals.get(read)
    if (state === undefined) {
      this.#renewals.set(read, 'requested')
      void renewStream().then(() => this.#renewals.set(read, 'renewed'))
    } else if (state === 'renewed') {
      this.#renewals.set(read, 'awaited')
      read.writers = read.start = undefined
    }
    return state === 'awaited'
  }

  async #continue(open: OpenWindow, lsn: number, output: Output): Promise<void> {
    const { read, window, merge, table } = open
    const { watermarks, sharedSnapshot } = this.#ports
    window.check()
    if (!read.isCurrent || !read.visibility) return this.#close()
    if (!sharedSnapshot && !(await watermarks.isPassed(open.watermark, lsn))) return void (this.#isWaiting = true)
    if (!merge) {
      await this.#records.addSingle({ read, table, rows: window.next().rows, lsn }, open.isKeyed, output)
      return this.#close()
    }
    if (open.isHungry) {
      const page = window.next()
      merge.load(page.rows, page.end)
    }
    const { rows, end, isHungry } = merge.take()
    open.isHungry = isHungry
    // The merge may end a window whose next page is still being fetched.
    if (end) read.closeWindow()
    const lastMark = end === 'table' ? ((await this.#haveRows(read)) ? 'last_in_data_collection' : 'last') : undefined
    read.save()
    await this.#records.addRows({ read, table, rows: read.withoutSent(rows), lsn, lastMark }, output)
    // If the table is being written to, a change will mark the end, and no row needs to be repeated.
    if (read.progress.stage === 'last') this.#postpone(read, POLL_MS, undefined)
  }

  /** Whether any other table that is waiting to be read has rows. */
  async #haveRows(read: TableRead): Promise<boolean> {
    for (const entry of this.#schedule.unfinished) {
      const table = this.#ports.tableOf(entry.oid)
      if (entry === read.entry || entry.stop || entry.read?.stage !== 'rows' || !table) continue
      const rows = await this.#ports.database.rows(`SELECT FROM ${sourceOf(table)} LIMIT 1`).catch(() => [[]])
      if (rows.length > 0) return true
    }
    return false
  }

  /** Interrupts a long scan that is no longer needed, or that makes the application's DDL wait. */
  async #guard(open: OpenWindow): Promise<void> {
    const nowMs = this.#context.clock.monotonicMs()
    if (nowMs - Math.max(open.window.busySinceMs!, open.guardedMs) < BLOCKED_MS / 2) return
    open.guardedMs = nowMs
    await this.#ports.control.rows(
      `SELECT pg_cancel_backend($1) WHERE $2 OR EXISTS (
         SELECT FROM pg_locks WHERE CASE WHEN NOT granted THEN $1 = ANY (pg_blocking_pids(pid)) END)`,
      [this.#pid, !open.read.isCurrent]
    )
  }

  async #close(): Promise<void> {
    this.#open?.read.closeWindow()
    this.#open = undefined
    await this.#ports.database.rows('CLOSE ALL')
  }

  #postpone(read: TableRead, pauseMs: number, reason: string | undefined): void {
    read.dueMs = this.#context.clock.monotonicMs() + pauseMs
    if (read.isCurrent) this.#schedule.setWait(read.entry, reason)
  }

  async #fail(read: TableRead, error: Error & { code?: unknown }): Promise<void> {
    // If the connection is lost, the fault is not the table's.
    await this.#ports.database.rows('ROLLBACK').catch(() => Promise.reject(error))
    read.closeWindow()
    await this.#close()
    if (!read.isCurrent) return
    if (passingErrors.has(String(error.code))) {
      const isLocked = error.code === '55P03' || error.code === '57014'
      return this.#postpone(
        read,
        BLOCKED_MS,
        isLocked ? 'It waits for a lock on the table.' : `It waits: ${error.message}.`
      )
    }
    const advice =
      error.code === '42501' ? " Give the connector's user SELECT on the table, and BYPASSRLS if it has policies." : ''
    this.#schedule.stop(
      read.entry.oid,
      `${read.entry.name} cannot be read: ${error.message.replace(/\.?$/, '.')}${advice}`
    )
  }
}
