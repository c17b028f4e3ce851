import type { Scheduler, Timer } from '@gregor/base'
import type { Journal } from '../journal/journal.ts'

/**
 * A log that can be flushed. `flush` resolves when all that was appended before the call is durable, and never rejects.
 */
export interface Flushable {
  /** Whether it can be flushed through the journal now. */
  readonly isJournalable: boolean
  flush(journal?: Journal): Promise<void>
}

export interface FlushSchedulerOptions {
  readonly scheduler: Scheduler
  /** Logs that are written and synced at the same time. */
  readonly concurrencyMax: number
  /**
   * How long a flush waits for other logs, unless `isUrgent`. Default: until the end of this turn of the event loop.
   */
  readonly delay?: { readonly ms: number; readonly isUrgent: () => boolean }
  /** Used from `logsMin` logs on that wait or are being flushed. */
  readonly journal?: { readonly journal: Journal; readonly logsMin: number }
}

/**
 * Group commit for one log dir. Appends that come while a log waits for its flush, or is being flushed, are flushed
 * together. A few logs are written and synced one by one. When there are many, their data goes into the journal with a
 * single sync. So the groups grow with the load.
 */
export class FlushScheduler {
  readonly #options: FlushSchedulerOptions
  readonly #waiting = new Set<Flushable>()
  /** Logs that wait for a flush to their own files. */
  readonly #waitingForFiles = new Set<Flushable>()
  readonly #running = new Set<Flushable>()
  /** Logs that were appended to while they are being flushed. */
  readonly #again = new Set<Flushable>()
  #filesRunning = 0
  /** The flushes begin at the end of this turn of the event loop. */
  #deferred = false
  #delay: Timer | undefined
  #stopped = false

  constructor(options: FlushSchedulerOptions) {
    this.#options = options
  }

  /** Asks for a flush at the end of this turn of the event loop, or after the delay. */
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

  /** Forgets what waits, after the logs were closed. */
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
