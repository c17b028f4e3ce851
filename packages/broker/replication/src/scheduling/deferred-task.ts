import type { Scheduler } from '@gregor/base'

// Fake timers of a test that has brokers in its process replace it later: they must not stop the brokers.
const { queueMicrotask } = globalThis

/** Runs a task once, however often it was asked for meanwhile. */
export class DeferredTask {
  readonly #scheduler: Scheduler
  readonly #task: () => void
  #asked = false
  #endsTurn = false
  #endsCallback = false

  constructor(scheduler: Scheduler, task: () => void) {
    this.#scheduler = scheduler
    this.#task = task
  }

  /** At the end of the turn of the event loop, after all that has arrived together: combines the most work. */
  ask(): void {
    this.#asked = true
    if (this.#endsTurn) return
    this.#endsTurn = true
    this.#scheduler.defer(() => {
      this.#endsTurn = false
      this.#run()
    })
  }

  /**
   * As soon as the present callback is over. What is written to a connection then leaves in this turn of the event loop; after `ask`
   * it leaves in the next one.
   */
  scheduleNow(): void {
    this.#asked = true
    if (this.#endsCallback) return
    this.#endsCallback = true
    queueMicrotask(() => {
      this.#endsCallback = false
      this.#run()
    })
  }

  #run(): void {
    if (!this.#asked) return
    this.#asked = false
    this.#task()
  }
}
