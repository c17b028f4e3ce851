import type { Scheduler, Timer } from '@gregor/base'

export interface Flushable {
  /** Resolves once everything appended before the call is durable in the log's own files. Never rejects. */
  flush(): Promise<void>
  readonly isJournalable?: boolean
  /** Starts a flush through the journal. If `done` receives false, the scheduler falls back to `flush`. */
  flushToJournal?(done: (isDurable: boolean) => void): void
}

/** A log's entry in a flush scheduler. The log keeps its entry to avoid a costly lookup on every append. */
export class FlushTicket {
  readonly scheduler: FlushScheduler
  readonly log: Flushable
  state: 'idle' | 'waiting' | 'waiting-for-files' | 'running' = 'idle'
  /** True if there was an append to the log during the current flush. */
  isDueAgain = false

  constructor(scheduler: FlushScheduler, log: Flushable) {
    this.scheduler = scheduler
    this.log = log
  }
}

export interface FlushSchedulerOptions {
  readonly scheduler: Scheduler
  /** Maximum number of logs that are written and synced concurrently. */
  readonly concurrencyMax: number
  /**
   * How long to delay a log's flush so that other logs can be flushed at the same time. The default is one event-loop
   * iteration. `ms` and `isUrgent` both receive the number of logs that are waiting or being flushed.
   */
  readonly delay?: { readonly ms: (logs: number) => number; readonly isUrgent: (logs: number) => boolean }
  /** The journal is used when at least this many logs are being flushed or are waiting to be flushed. */
  readonly journalLogsMin?: number
}

/**
 * Implements group commit for one log dir. Appends are flushed together if they arrive while their log is waiting for a
 * flush or is being flushed. If only a few logs need a flush, each log is written and synced separately. If many logs
 * need one, their data goes into the journal with a single sync. As a result, each flush covers more appends as the
 * load increases.
 */
export class FlushScheduler {
  readonly #options: FlushSchedulerOptions
  #waiting: FlushTicket[] = []
  /** The logs that are waiting to be flushed to their own files. */
  readonly #waitingForFiles = new Set<FlushTicket>()
  /** The number of logs that are being flushed or are waiting to be flushed. */
  #active = 0
  #filesRunning = 0
  /** True if flushes are scheduled for the end of the current event-loop iteration. */
  #deferred = false
  #delay: Timer | undefined
  #stopped = false

  constructor(options: FlushSchedulerOptions) {
    this.#options = options
  }

  /** Schedules a flush. The flush runs either at the end of the current event-loop iteration or after the delay. */
  enqueue(ticket: FlushTicket): void {
    if (this.#stopped) return
    if (ticket.state === 'running') return void (ticket.isDueAgain = true)
    if (ticket.state === 'idle') this.#active++
    if (ticket.state !== 'waiting') this.#waiting.push(ticket)
    // If the log is already queued for a flush to its own files, it keeps its position in that queue. The log is also
    // reconsidered for a flush through the journal.
    ticket.state = 'waiting'
    const { scheduler, delay } = this.#options
    if (this.#deferred) return
    if (delay === undefined || delay.isUrgent(this.#active)) {
      this.#deferred = true
      scheduler.defer(() => this.#assign())
    } else if (this.#delay === undefined) this.#wait(0, delay.ms)
  }

  /** Extends the wait if more logs have joined the flush and the delay has grown as a result. */
  #wait(waitedMs: number, delayMs: (logs: number) => number): void {
    const totalMs = delayMs(this.#active)
    if (totalMs <= waitedMs) return this.#assign()
    this.#delay = this.#options.scheduler.after(totalMs - waitedMs, () => this.#wait(totalMs, delayMs))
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
    const usesJournal = this.#active >= (this.#options.journalLogsMin ?? Infinity)
    const waiting = this.#waiting
    this.#waiting = []
    for (const ticket of waiting) {
      if (ticket.state !== 'waiting') continue
      if (usesJournal && ticket.log.isJournalable === true) this.#flushToJournal(ticket)
      else this.#waitForFiles(ticket)
    }
    this.#startOnFiles()
  }

  #flushToJournal(ticket: FlushTicket): void {
    if (this.#waitingForFiles.size > 0) this.#waitingForFiles.delete(ticket)
    ticket.state = 'running'
    ticket.log.flushToJournal!((isDurable) => {
      if (isDurable) return this.#finish(ticket)
      this.#waitForFiles(ticket)
      this.#startOnFiles()
    })
  }

  #waitForFiles(ticket: FlushTicket): void {
    ticket.state = 'waiting-for-files'
    this.#waitingForFiles.add(ticket)
  }

  #startOnFiles(): void {
    for (const ticket of this.#waitingForFiles) {
      if (this.#filesRunning >= this.#options.concurrencyMax) return
      this.#waitingForFiles.delete(ticket)
      this.#filesRunning++
      ticket.state = 'running'
      ticket.isDueAgain = false
      void ticket.log.flush().then(() => {
        this.#filesRunning--
        this.#finish(ticket)
        this.#startOnFiles()
      })
    }
  }

  #finish(ticket: FlushTicket): void {
    const { isDueAgain } = ticket
    ticket.state = 'idle'
    ticket.isDueAgain = false
    this.#active--
    if (isDueAgain) this.enqueue(ticket)
  }
}
