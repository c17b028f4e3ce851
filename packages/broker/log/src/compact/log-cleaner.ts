import { asError, type Clock, type Gauge, type Logger, type Metrics, type Scheduler, type Timer } from '@gregor/base'
import { logMetrics } from '../metrics.ts'
import type { CleanerSettings } from '../types.ts'
import type { CompactionResources, CompactionResult } from './compact-log.ts'
import type { CompactionPlan } from './compaction-plan.ts'
import { Throttler } from './throttler.ts'

export interface CleanableLog {
  /** Returns undefined unless the log is currently configured for compaction. */
  planCompaction(): Promise<CompactionPlan | undefined>
  /** Runs a pass if one is due. Returns undefined if the pass failed. */
  compact(means: CompactionResources): Promise<CompactionResult | undefined>
}

export interface LogCleanerOptions extends CleanerSettings {
  /** Number of log dirs that share the configured dedupe buffer and I/O rate. */
  readonly dirs: number
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly metrics: Metrics
  readonly 'log.cleaner.enable': boolean
}

/** Minimum interval between two checks of the same log, regardless of the configured backoff. */
const BACKOFF_MS_MIN = 100

/** The backoff after the compaction of a log has failed. */
const FAILURE_BACKOFF_MS = 300_000

/**
 * Compacts the logs in a log dir one at a time, dirtiest first. A log is checked only if it has changed or is due for a
 * check.
 */
export class LogCleaner {
  readonly #options: LogCleanerOptions
  readonly #throttler: Throttler
  /** When to check each log next, on the monotonic clock. */
  readonly #dueMs = new Map<CleanableLog, number>()
  readonly #recopied: Gauge
  #settings: CleanerSettings
  #timer: { readonly timer: Timer; readonly atMs: number } | undefined
  #working: Promise<void> | undefined
  #checkedMs: number
  #closed = false

  constructor(options: LogCleanerOptions) {
    const { clock, metrics } = options
    this.#options = options
    this.#settings = options
    this.#throttler = new Throttler(options, options['log.cleaner.io.max.bytes.per.second'] / options.dirs)
    this.#checkedMs = clock.monotonicMs()
    this.#recopied = metrics.gauge(logMetrics.cleanerRecopied)
  }

  /** Time since the cleaner last looked for work, or 0 if no log is waiting to be checked. */
  get idleMs(): number {
    return this.#dueMs.size === 0 ? 0 : this.#options.clock.monotonicMs() - this.#checkedMs
  }

  /** Called when there may be something to compact, because a segment was closed or the log config changed. */
  note(log: CleanableLog): void {
    if (!this.#options['log.cleaner.enable'] || this.#closed) return
    this.#scheduleCheck(0, log)
    if (this.#working === undefined) this.#wait()
  }

  forget(log: CleanableLog): void {
    this.#dueMs.delete(log)
  }

  configure(settings: CleanerSettings): void {
    this.#settings = settings
    this.#throttler.bytesPerSecond = settings['log.cleaner.io.max.bytes.per.second'] / this.#options.dirs
    this.#timer?.timer.cancel()
    this.#timer = undefined
    if (this.#working === undefined) this.#wait()
  }

  /** Stops the running pass, if any, and resolves when it has ended. */
  async close(): Promise<void> {
    this.#closed = true
    this.#timer?.timer.cancel()
    this.#throttler.stop()
    await this.#working
  }

  get #backoffMs(): number {
    return Math.max(this.#settings['log.cleaner.backoff.ms'], BACKOFF_MS_MIN)
  }

  #scheduleCheck(delayMs: number, log: CleanableLog): void {
    const atMs = this.#options.clock.monotonicMs() + delayMs
    this.#dueMs.set(log, Math.min(atMs, this.#dueMs.get(log) ?? Infinity))
  }

  /** Maintains a single timer, which is set for the log that is due first. */
  #wait(): void {
    const { clock, scheduler, logger } = this.#options
    let firstMs = Infinity
    for (const dueMs of this.#dueMs.values()) firstMs = Math.min(firstMs, dueMs)
    if (firstMs === Infinity || this.#closed) return
    const nowMs = clock.monotonicMs()
    const atMs = Math.max(firstMs, nowMs + this.#backoffMs)
    if (this.#timer !== undefined && this.#timer.atMs <= atMs) return
    this.#timer?.timer.cancel()
    const timer = scheduler.after(atMs - nowMs, () => {
      this.#timer = undefined
      this.#working = this.#work()
        .catch((error: unknown) => {
          logger.error({ error: asError(error) }, 'compaction failed and will be retried later')
        })
        .finally(() => {
          this.#working = undefined
          this.#wait()
        })
    })
    this.#timer = { timer, atMs }
  }

  async #work(): Promise<void> {
    for (let next = await this.#dirtiest(); next !== undefined; next = await this.#dirtiest()) {
      const keyBytesMax = Math.floor(this.#settings['log.cleaner.dedupe.buffer.size'] / this.#options.dirs)
      const result = await next.compact({ throttler: this.#throttler, keyBytesMax })
      if (this.#closed) return
      // There may be more to do, because a pass ends when its offset map is full.
      this.#scheduleCheck(result === undefined ? FAILURE_BACKOFF_MS : 0, next)
      if (result !== undefined)
        this.#recopied.set(Math.round((100 * result.writtenBytes) / Math.max(result.readBytes, 1)))
    }
  }

  async #dirtiest(): Promise<CleanableLog | undefined> {
    const nowMs = (this.#checkedMs = this.#options.clock.monotonicMs())
    let dirtiest: CleanableLog | undefined
    let dirtyRatio = -1
    const due = [...this.#dueMs].filter(([, dueMs]) => dueMs <= nowMs)
    for (const [log] of due) {
      if (this.#closed) return undefined
      // Any change that is reported after this point schedules another check.
      this.#dueMs.delete(log)
      const plan = await log.planCompaction()
      if (plan === undefined) continue
      if (!plan.isDue) {
        if (plan.waitMs < Infinity) this.#scheduleCheck(Math.max(plan.waitMs, this.#backoffMs), log)
        continue
      }
      const later = plan.dirtyRatio > dirtyRatio ? dirtiest : log
      if (later !== undefined) this.#scheduleCheck(0, later)
      if (later === log) continue
      dirtiest = log
      dirtyRatio = plan.dirtyRatio
    }
    return dirtiest
  }
}
