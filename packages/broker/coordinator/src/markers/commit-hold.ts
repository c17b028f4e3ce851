import type { Clock, Scheduler, Timer } from '@gregor/base'

/** A hold ends by itself after this long, so that a broker that dies while it takes a cut stalls no producer. */
const HOLD_MS_MAX = 200
/** However often holds are requested, commits wait for at most a tenth of the time, averaged over a few seconds. */
const BUDGET = { factor: 10, windowMs: 5000 }

interface CommitHoldOptions {
  readonly clock: Clock
  readonly scheduler: Scheduler
  /** Whether the markers of a committed transaction are still being written. */
  readonly hasUnwrittenCommits: () => boolean
}

interface Hold {
  readonly id: number
  readonly sinceMs: number
  readonly timer: Timer
  readonly waiters: (() => void)[]
  /** Set until the earlier commits have all their markers. */
  begun: ((id: number | undefined) => void) | undefined
}

/**
 * Briefly delays the decisions to commit. While all coordinators do so, no partition gets a commit marker, and every
 * committed transaction has its marker in all of its partitions.
 */
export class CommitHold {
  readonly #options: CommitHoldOptions
  #hold: Hold | undefined
  #deciding = 0
  #nextId = 1
  #refusedUntilMs = -Infinity

  constructor(options: CommitHoldOptions) {
    this.#options = options
  }

  /** Runs a request to commit as soon as there is no hold. */
  async decide<Response>(request: () => Promise<Response>): Promise<Response> {
    while (this.#hold !== undefined) await new Promise<void>((resolve) => this.#hold!.waiters.push(resolve))
    this.#deciding++
    try {
      return await request()
    } finally {
      this.#deciding--
      this.onProgress()
    }
  }

  /** Resolves with the id of the hold once the earlier commits are finished, or with undefined if it cannot begin. */
  begin(): Promise<number | undefined> {
    const { clock, scheduler } = this.#options
    const sinceMs = clock.monotonicMs()
    if (this.#hold !== undefined || sinceMs < this.#refusedUntilMs) return Promise.resolve(undefined)
    return new Promise((begun) => {
      const timer = scheduler.after(HOLD_MS_MAX, () => this.end())
      this.#hold = { id: this.#nextId++, sinceMs, timer, waiters: [], begun }
      this.onProgress()
    })
  }

  /** Returns false if the hold has already ended, so that commit markers may have been written. */
  release(id: number): boolean {
    if (this.#hold?.id !== id) return false
    this.end()
    return true
  }

  /** Call this when a transaction has all its markers. */
  onProgress(): void {
    const hold = this.#hold
    if (hold?.begun === undefined || this.#deciding > 0 || this.#options.hasUnwrittenCommits()) return
    hold.begun(hold.id)
    hold.begun = undefined
  }

  /** Call this before commit markers are written. A commit that is loaded from the log does not pass `decide`. */
  onCommit(): void {
    if (this.#hold?.begun === undefined) this.end()
  }

  end(): void {
    const hold = this.#hold
    if (hold === undefined) return
    this.#hold = undefined
    hold.timer.cancel()
    const heldMs = this.#options.clock.monotonicMs() - hold.sinceMs
    this.#refusedUntilMs = Math.max(this.#refusedUntilMs, hold.sinceMs - BUDGET.windowMs) + BUDGET.factor * heldMs
    hold.begun?.(undefined)
    for (const waiter of hold.waiters) waiter()
  }
}
