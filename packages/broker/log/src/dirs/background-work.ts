import { asError, type Logger, type Scheduler, type Timer } from '@gregor/base'
import { LogDirOfflineError } from '../errors.ts'

export class BackgroundWork {
  readonly #scheduler: Scheduler
  readonly #logger: Logger
  readonly #timers = new Set<Timer>()
  readonly #running = new Set<Promise<void>>()
  readonly #postponed = new Set<() => Promise<void>>()
  #stopped = false

  constructor({ scheduler, logger }: { readonly scheduler: Scheduler; readonly logger: Logger }) {
    this.#scheduler = scheduler
    this.#logger = logger
  }

  run(work: () => Promise<void>): void {
    const running = work()
      .catch((error: unknown) => this.#logFailure(error))
      .finally(() => this.#running.delete(running))
    this.#running.add(running)
  }

  runAfter(delayMs: number, work: () => Promise<void>): void {
    const timer = this.#scheduler.after(delayMs, () => {
      this.#timers.delete(timer)
      this.run(work)
    })
    this.#timers.add(timer)
  }

  /** Like `runAfter`, but `runPostponed` can start the work earlier. */
  postpone(delayMs: number, work: () => Promise<void>): void {
    const once = (): Promise<void> => (this.#postponed.delete(once) ? work() : Promise.resolve())
    this.#postponed.add(once)
    this.runAfter(delayMs, once)
  }

  runPostponed(): void {
    for (const work of this.#postponed) this.run(work)
  }

  /** Runs `work` repeatedly, with a pause of `pauseMs` between runs. */
  repeat(pauseMs: number, work: () => Promise<void>): void {
    this.runAfter(pauseMs, async () => {
      await work().catch((error: unknown) => this.#logFailure(error))
      if (!this.#stopped) this.repeat(pauseMs, work)
    })
  }

  get isStopped(): boolean {
    return this.#stopped
  }

  /** Cancels the tasks that have not started. */
  stop(): void {
    this.#stopped = true
    for (const timer of this.#timers) timer.cancel()
    this.#timers.clear()
    this.#postponed.clear()
  }

  /** Resolves when the running tasks have finished. */
  async settled(): Promise<void> {
    await Promise.all(this.#running)
  }

  /** Errors from an offline log dir are ignored here, because the failure was logged when the dir went offline. */
  #logFailure(error: unknown): void {
    if (error instanceof LogDirOfflineError) return
    this.#logger.error({ error: asError(error) }, 'log dir maintenance failed and will be retried later')
  }
}
