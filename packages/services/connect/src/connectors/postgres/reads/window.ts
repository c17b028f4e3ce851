import type { Database } from '../catalog.ts'
import type { Tuple } from '../pgoutput.ts'
import { type End, sizeOf } from './merge.ts'
import type { RowQuery } from './queries.ts'

const PAGE_ROWS_MAX = 1000
const PAGE_SIZE = 512 * 1024
const WINDOW_ROWS_MAX = 128 * 1024
/** How long a window should keep its table locked. */
const WINDOW_MS = 150

/** The numbers of rows to ask for. They begin small, because a table's rows may be huge. */
export class Pace {
  windowRows = 1024
  pageRows = 16
}

export interface Page {
  readonly rows: readonly Tuple[]
  readonly end: End
}

export interface WindowPorts {
  readonly database: Database
  readonly monotonicMs: () => number
  /** Called when the window is no longer busy. */
  readonly wake: () => void
}

/**
 * Rows as of one snapshot. PostgreSQL copies them aside when their transaction commits, so they can be fetched at any
 * speed while no lock or snapshot is held. The work is done in the background, a page ahead.
 */
export class Window {
  /** While this is set, the connection is in use. */
  busySinceMs: number | undefined
  readonly #ports: WindowPorts
  readonly #pace: Pace
  readonly #limit: number
  #page: Page | undefined
  #failure: { error: unknown } | undefined
  /** One row is held back, so that the last page is known to be the last. */
  #held: Tuple[] = []
  #fetched = 0

  /** Commits the open transaction. */
  constructor(ports: WindowPorts, pace: Pace, { sql, values, limit }: RowQuery) {
    this.#ports = ports
    this.#pace = pace
    this.#limit = limit ?? Infinity
    this.#begin(async () => {
      const startMs = ports.monotonicMs()
      // Without statistics, the planner may prefer sorting the whole table for each window to using the key's index.
      if (limit !== undefined) await ports.database.rows('SET LOCAL enable_sort = off')
      await ports.database.rows(`DECLARE rows NO SCROLL CURSOR WITH HOLD FOR ${sql}`, values)
      await ports.database.rows('COMMIT')
      const factor = Math.min(8, WINDOW_MS / Math.max(1, ports.monotonicMs() - startMs))
      if (limit !== undefined) pace.windowRows = Math.min(WINDOW_ROWS_MAX, Math.max(16, Math.ceil(limit * factor)))
      await this.#fetch()
    })
  }

  #begin(work: () => Promise<void>): void {
    this.busySinceMs = this.#ports.monotonicMs()
    void work()
      .catch((error: unknown) => (this.#failure = { error }))
      .then(() => {
        this.busySinceMs = undefined
        this.#ports.wake()
      })
  }

  async #fetch(): Promise<void> {
    const count = this.#pace.pageRows + 1 - this.#held.length
    const fetched = await this.#ports.database.rows(`FETCH ${count} FROM rows`)
    this.#fetched += fetched.length
    const rows = this.#held.concat(fetched)
    const end = this.#fetched > this.#limit ? 'window' : fetched.length < count ? 'table' : undefined
    this.#held = end === 'table' ? [] : rows.splice(-1)
    this.#page = { rows, end }
    const size = fetched.reduce((sum, row) => sum + sizeOf(row), 0)
    if (size > 0)
      this.#pace.pageRows = Math.min(PAGE_ROWS_MAX, 4 * count, Math.ceil((fetched.length * PAGE_SIZE) / size))
  }

  /** Throws the error of the work in the background. */
  check(): void {
    if (this.#failure) throw this.#failure.error
  }

  /** Returns the next page and begins to fetch the one after it. The window must not be busy. */
  next(): Page {
    const page = this.#page!
    if (!page.end) this.#begin(() => this.#fetch())
    return page
  }
}
