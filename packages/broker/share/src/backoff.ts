import { backoffMs, type Scheduler, type Timer } from '@gregor/base'

const range = { minMs: 50, maxMs: 2000 }

export class Backoff {
  readonly #scheduler: Scheduler
  readonly #ends = new Map<Timer, () => void>()
  #isClosed = false

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** Waits for the backoff, then returns whether the work should continue. */
  async after(failures: number): Promise<boolean> {
    if (this.#isClosed) return false
    await new Promise<void>((resolve) => {
      const timer = this.#scheduler.after(backoffMs(failures - 1, range), () => {
        this.#ends.delete(timer)
        resolve()
      })
      this.#ends.set(timer, resolve)
    })
    return !this.#isClosed
  }

  close(): void {
    this.#isClosed = true
    for (const [timer, end] of this.#ends) {
      timer.cancel()
      end()
    }
    this.#ends.clear()
  }
}
