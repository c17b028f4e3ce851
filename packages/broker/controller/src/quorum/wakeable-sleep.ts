import type { Scheduler } from '@gregor/base'

export class WakeableSleep {
  readonly #scheduler: Scheduler
  #waiting = new Set<() => void>()
  #stopped = false

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** Resolves after `delayMs`, or earlier if `wake` or `stop` is called. */
  async wait(delayMs: number): Promise<void> {
    if (this.#stopped) return
    await new Promise<void>((resolve) => {
      const resume = (): void => {
        timer.cancel()
        this.#waiting.delete(resume)
        resolve()
      }
      const timer = this.#scheduler.after(delayMs, resume)
      this.#waiting.add(resume)
    })
  }

  wake(): void {
    for (const resume of this.#waiting) resume()
  }

  /** Ends all current and future sleeps. */
  stop(): void {
    this.#stopped = true
    this.wake()
  }
}
