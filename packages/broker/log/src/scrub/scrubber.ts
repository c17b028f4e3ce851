import type { Counter, Logger, Offset, Random, Scheduler, Timer } from '@gregor/base'
import { CorruptLogError } from '../errors.ts'
import type { LogScrub } from './scrub-log.ts'

export interface ScrubbedLog {
  readonly logEndOffset: Offset
  /** Returns a check of the records below `upTo`. */
  scrub(upTo: Offset): LogScrub
  /** Checks the records of a few batches that were stored unchecked. Resolves with their size, or undefined if done. */
  checkUnchecked(upTo: Offset): Promise<number | undefined>
  /** Marks the log as failed. */
  reportDamage(damage: CorruptLogError): Promise<void>
}

export interface ScrubberOptions {
  readonly logs: () => readonly ScrubbedLog[]
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  /** `log.scrub.bytes.per.second` */
  readonly bytesPerSecond: number
  /**
   * The delay before the first scrub round. If no log is open when the delay expires, the scrubber waits that long
   * again. `pauseMs` is the time between rounds.
   */
  readonly delayMs: number
  readonly pauseMs: number
  readonly scrubbedBytes: Counter
}

interface Visit {
  readonly log: ScrubbedLog
  readonly upTo: Offset
  readonly scrub: LogScrub
}

/** The maximum size of one read. It is small enough that other disk I/O is not delayed. */
const PIECE_BYTES_MAX = 256 * 1024

/** Reads all logs of a log dir at a limited rate, in order to find damage while other replicas are still intact. */
export class Scrubber {
  readonly #options: ScrubberOptions
  #timer: Timer | undefined
  /** The logs that remain to be checked in this round, with their end offsets at the start of the round. */
  #rest: Iterator<{ readonly log: ScrubbedLog; readonly upTo: Offset }> = [].values()
  #current: Visit | undefined
  #working: Promise<void> | undefined
  #closed = false

  constructor(options: ScrubberOptions) {
    this.#options = options
    if (options.bytesPerSecond > 0) this.#after(options.delayMs, () => this.#beginRound())
  }

  /** Stops scrubbing. Resolves when all file reads have finished. */
  async close(): Promise<void> {
    this.#closed = true
    this.#timer?.cancel()
    await this.#working
  }

  async #beginRound(): Promise<void> {
    const { delayMs, random } = this.#options
    // Later records are left for the next round. Otherwise, the scrubber would never get past a log that is written
    // faster than the rate limit.
    const logs = this.#options.logs().map((log) => ({ log, upTo: log.logEndOffset }))
    // The replicas may not be open yet right after startup. Retry soon instead of waiting for the next round.
    if (logs.length === 0) return this.#after(delayMs, () => this.#beginRound())
    // Start with a randomly chosen log. Otherwise, a broker that restarts often would never reach the last logs in the
    // list.
    const first = random.int(logs.length)
    this.#rest = [...logs.slice(first), ...logs.slice(0, first)].values()
    return this.#goOn()
  }

  /** Checks one chunk of the current log, and schedules the next chunk according to the rate limit. */
  async #goOn(): Promise<void> {
    const { bytesPerSecond, pauseMs, scrubbedBytes } = this.#options
    const current = this.#current ?? this.#nextLog()
    if (current === undefined) return this.#after(pauseMs, () => this.#beginRound())
    const bytes = await this.#check(current, Math.min(bytesPerSecond, PIECE_BYTES_MAX))
    this.#current = bytes === undefined ? undefined : current
    scrubbedBytes.inc(bytes ?? 0)
    this.#after(((bytes ?? 0) / bytesPerSecond) * 1000, () => this.#goOn())
  }

  #nextLog(): Visit | undefined {
    const next = this.#rest.next()
    return next.done === true ? undefined : { ...next.value, scrub: next.value.log.scrub(next.value.upTo) }
  }

  /** Checks one chunk of a log. Returns undefined if the whole log has been checked or if the log is damaged. */
  async #check({ log, upTo, scrub }: Visit, piece: number): Promise<number | undefined> {
    try {
      return (await scrub.next(piece)) ?? (await log.checkUnchecked(upTo))
    } catch (error) {
      if (!(error instanceof CorruptLogError)) throw error
      await log.reportDamage(error)
      return undefined
    }
  }

  #after(delayMs: number, work: () => Promise<void>): void {
    if (this.#closed) return
    this.#timer = this.#options.scheduler.after(delayMs, () => {
      this.#working = work().catch((error: unknown) => {
        this.#options.logger.error({ error }, 'scrubbing failed and will be retried later')
        this.#after(this.#options.pauseMs, () => this.#beginRound())
      })
    })
  }
}
