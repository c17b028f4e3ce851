import type { BrokerId, Scheduler } from '@gregor/base'

/** Tracks the quorum leader as seen by this node. Callers can wait for the leader to change. */
export class LeaderTracker {
  readonly #scheduler: Scheduler
  readonly #current: () => BrokerId
  readonly #waiting = new Set<() => void>()

  constructor(scheduler: Scheduler, current: () => BrokerId) {
    this.#scheduler = scheduler
    this.#current = current
  }

  get leader(): BrokerId {
    return this.#current()
  }

  changed(): void {
    for (const resume of this.#waiting) resume()
  }

  /** Resolves at the next change, or after `timeoutMs`. */
  change(timeoutMs: number): { readonly happened: Promise<void>; readonly cancel: () => void } {
    let cancel!: () => void
    const happened = new Promise<void>((resolve) => {
      cancel = () => {
        timer.cancel()
        this.#waiting.delete(cancel)
        resolve()
      }
      const timer = this.#scheduler.after(timeoutMs, cancel)
      this.#waiting.add(cancel)
    })
    return { happened, cancel }
  }

  async wait(timeoutMs: number): Promise<void> {
    await this.change(timeoutMs).happened
  }
}
