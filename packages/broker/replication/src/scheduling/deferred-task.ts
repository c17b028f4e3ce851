import type { Scheduler } from '@gregor/base'

// Captured up front, so that fake timers installed later by a test cannot stall in-process brokers.
const { queueMicrotask } = globalThis

/** Runs a task once, however many times it was scheduled in the meantime. */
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

  /** Schedules the task for the end of the event-loop iteration, which batches the most work. */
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
   * Schedules the task to run right after the current callback. Data that it writes to a connection is then sent in
   * this event-loop iteration, whereas with `ask` it is sent in the next one.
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
