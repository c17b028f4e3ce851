import type { Scheduler, Timer } from '@gregor/base'
import type { Journal } from '../journal/journal.ts'

/** `flush` resolves once everything appended before the call is durable, and never rejects. */
export interface Flushable {
  readonly isJournalable: boolean
  flush(journal?: Journal): Promise<void>
}

export interface FlushSchedulerOptions {
  readonly scheduler: Scheduler
  /** Maximum number of logs that are written and synced concurrently. */
  readonly concurrencyMax: number
  /** How long a flush waits for other logs to join, unless it is urgent. The default is one event-loop iteration. */
  readonly delay?: { readonly ms: number; readonly isUrgent: () => boolean }
  /** The journal is used when at least `logsMin` logs are waiting or being flushed. */
  readonly journal?: { readonly journal: Journal; readonly logsMin: number }
}

/**
 * Group commit for one log dir. Appends are flushed together if they arrive while their log is waiting for a flush or
 * being flushed. If only a few logs need a flush, each log is written and synced separately. If many logs need one,
 * their data goes into the journal with a single sync. Groups therefore get larger as the load increases.
 */
export class FlushScheduler {
  readonly #options: FlushSchedulerOptions
  readonly #waiting = new Set<Flushable>()
  /** Logs that are waiting for a flush to their own files. */
  readonly #waitingForFiles = new Set<Flushable>()
  readonly #running = new Set<Flushable>()
  /** Logs that received appends during their current flush. */
  readonly #again = new Set<Flushable>()
  #filesRunning = 0
  /** True if flushes are scheduled for the end of the current event-loop iteration. */
  #deferred = false
  #delay: Timer | undefined
  #stopped = false

  constructor(options: FlushSchedulerOptions) {
    this.#options = options
  }

  /** Schedules a flush for the end of the current event-loop iteration, or after the delay. */
  enqueue(log: Flushable): void {
    if (this.#stopped) return
    if (this.#running.has(log)) {
      this.#again.add(log)
      return
    }
    this.#waiting.add(log)
    const { scheduler, delay } = this.#options
    if (this.#deferred) return
    if (delay === undefined || delay.isUrgent()) {
      this.#deferred = true
      scheduler.defer(() => this.#assign())
    } else this.#delay ??= scheduler.after(delay.ms, () => this.#assign())
  }

  /** Drops pending flushes after the logs have been closed. */
  stop(): void {
    this.#stopped = true
    this.#delay?.cancel()
  }

  #assign(): void {
    this.#deferred = false
    this.#delay?.cancel()
    this.#delay = undefined
    const { journal } = this.#options
    const active = this.#waiting.size + this.#waitingForFiles.size + this.#running.size
    const isCrowd = journal !== undefined && active >= journal.logsMin && journal.journal.isOpen
    for (const log of this.#waiting) {
      this.#waiting.delete(log)
      if (isCrowd && log.isJournalable) {
        this.#waitingForFiles.delete(log)
        void this.#run(log, journal.journal)
      } else this.#waitingForFiles.add(log)
    }
    this.#startOnFiles()
  }

  #startOnFiles(): void {
    for (const log of this.#waitingForFiles) {
      if (this.#filesRunning >= this.#options.concurrencyMax) return
      this.#waitingForFiles.delete(log)
      this.#filesRunning++
      void this.#run(log).then(() => {
        this.#filesRunning--
        this.#startOnFiles()
      })
    }
  }

  async #run(log: Flushable, journal?: Journal): Promise<void> {
    this.#running.add(log)
    // This flush includes everything that was appended up to now.
    this.#waiting.delete(log)
    await log.flush(journal)
    this.#running.delete(log)
    if (this.#again.delete(log)) this.enqueue(log)
  }
}
