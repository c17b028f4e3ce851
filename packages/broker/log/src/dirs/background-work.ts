import { asError, type Logger, type Scheduler, type Timer } from '@gregor/base'
import { LogDirOfflineError } from '../errors.ts'

/** Work on the log dirs that nobody waits for. Failures are logged. */
export class BackgroundWork {
  readonly #scheduler: Scheduler
  readonly #logger: Logger
  readonly #timers = new Set<Timer>()
  readonly #running = new Set<Promise<void>>()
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

  /** Runs `work` repeatedly, each time `pauseMs` after the last run ended. */
  repeat(pauseMs: number, work: () => Promise<void>): void {
    this.runAfter(pauseMs, async () => {
      await work().catch((error: unknown) => this.#logFailure(error))
      if (!this.#stopped) this.repeat(pauseMs, work)
    })
  }

  /** Whether long work should end early. */
  get isStopped(): boolean {
    return this.#stopped
  }

  /** Cancels the work that has not begun. */
  stop(): void {
    this.#stopped = true
    for (const timer of this.#timers) timer.cancel()
    this.#timers.clear()
  }

  /** Resolves when the work that is under way has ended. */
  async settled(): Promise<void> {
    await Promise.all(this.#running)
  }

  /** The failure of a log dir is logged once, when it goes offline. */
  #logFailure(error: unknown): void {
    if (error instanceof LogDirOfflineError) return
    this.#logger.error({ error: asError(error) }, 'log dir maintenance failed and will be retried later')
  }
}
