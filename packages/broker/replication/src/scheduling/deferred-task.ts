import type { Scheduler } from '@gregor/base'

/** Node's `queueMicrotask` costs more than a promise callback, and a test's fake timers can replace it. */
const resolved = Promise.resolve()

/** Coalesces requests to run a task. The task runs once, no matter how often it was scheduled since its last run. */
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

  /** Schedules the task for the end of the event-loop iteration, to batch as much work as possible. */
  ask(): void {
    this.#asked = true
    if (this.#endsTurn) return
    this.#endsTurn = true
    this.#scheduler.defer(this.#afterTurn)
  }

  /**
   * Schedules the task to run right after the current callback. Data that the task writes to a connection is then sent
   * in this event-loop iteration. With `ask`, the data would be sent in the next iteration.
   */
  scheduleNow(): void {
    this.#asked = true
    if (this.#endsCallback) return
    this.#endsCallback = true
    void resolved.then(this.#afterCallback)
  }

  readonly #afterTurn = (): void => {
    this.#endsTurn = false
    this.#run()
  }

  readonly #afterCallback = (): void => {
    this.#endsCallback = false
    this.#run()
  }

  #run(): void {
    if (!this.#asked) return
    this.#asked = false
    this.#task()
  }
}
