import { asError, Offset } from '@gregor/base'
import { mayBeDamage } from '../errors.ts'
import { isCompacted } from '../log-config.ts'
import { logName, type LogServices, type LogState } from '../log-state.ts'
import { compactLog, type CompactionResources, type CompactionResult, planLog } from './compact-log.ts'
import type { CompactionPlan } from './compaction-plan.ts'
import type { CleanableLog } from './log-cleaner.ts'
import { StoppedError } from './throttler.ts'

export interface CompactedLog {
  /** Persists the offset up to which the log is compacted. */
  saveCleanedOffset(offset: Offset): Promise<void>
  /** Runs `work` with exclusive access to the log's files. */
  exclusively(work: () => Promise<void>): Promise<void>
  /** Checks the files after an unexpected error, and fails the log if they are damaged. */
  verify(): Promise<void>
}

/** The compaction state of one log: its progress and the outcome of the last pass. */
export class LogCompaction implements CleanableLog {
  readonly #state: LogState
  readonly #services: LogServices
  readonly #log: CompactedLog
  #cleanedOffset: Offset
  /** True if the last pass ended early because its offset map was full. */
  #isUnfinished = false
  #dirtyRatio = 0
  #failed = false
  #running: Promise<unknown> | undefined

  /** `cleanedOffset` comes from the checkpoint that was saved before the broker restarted. */
  constructor(state: LogState, services: LogServices, log: CompactedLog, cleanedOffset: Offset) {
    this.#state = state
    this.#services = services
    this.#log = log
    this.#cleanedOffset = Offset(Math.min(cleanedOffset, state.logEndOffset))
  }

  /** Fraction of the log that was cleanable at the last check. */
  get dirtyRatio(): number {
    return this.#dirtyRatio
  }

  get failed(): boolean {
    return this.#failed
  }

  /** Resolves when no pass is running. */
  async settled(): Promise<void> {
    await this.#running
  }

  async planCompaction(): Promise<CompactionPlan | undefined> {
    if (!isCompacted(this.#state.config)) return undefined
    return this.#attempt(async () => {
      const plan = await planLog(this.#state, this.#services, this.#progress)
      this.#dirtyRatio = plan.dirtyRatio
      return plan
    })
  }

  compact(means: CompactionResources): Promise<CompactionResult | undefined> {
    return this.#attempt(async () => {
      const result = await compactLog(this.#state, this.#services, {
        ...this.#progress,
        ...means,
        saveProgress: (cleanedOffset) => this.#saveCleanedOffset(cleanedOffset),
        exclusively: (work) => this.#log.exclusively(work)
      })
      this.#isUnfinished = result.endedEarly
      return result
    })
  }

  isPast(offset: Offset): boolean {
    return Math.max(this.#cleanedOffset, this.#state.compactedBefore) > offset
  }

  /** Called after the log was truncated to `offset`. */
  async truncateTo(offset: Offset): Promise<void> {
    if (this.#cleanedOffset > offset) await this.#saveCleanedOffset(offset)
  }

  /** Saves the offset even if it has not advanced. The checkpoint entry tells recovery that the log may have gaps. */
  saveProgress(): Promise<void> {
    return this.#saveCleanedOffset(this.#cleanedOffset)
  }

  get #progress(): { readonly cleanedOffset: Offset; readonly isUnfinished: boolean } {
    return { cleanedOffset: this.#cleanedOffset, isUnfinished: this.#isUnfinished }
  }

  #saveCleanedOffset(offset: Offset): Promise<void> {
    this.#cleanedOffset = offset
    return this.#log.saveCleanedOffset(offset)
  }

  /** Returns undefined if the work failed. The cleaner retries later. */
  async #attempt<Value>(work: () => Promise<Value>): Promise<Value | undefined> {
    if (this.#state.failure !== undefined || this.#state.moving) return undefined
    const running = work()
    this.#running = running.catch(() => undefined)
    try {
      const value = await running
      this.#failed = false
      return value
    } catch (error) {
      if (error instanceof StoppedError || this.#state.failure !== undefined) return undefined
      this.#failed = true
      const fields = { log: logName(this.#state), error: asError(error) }
      this.#services.logger.warn(
        fields,
        'the compaction of a log failed and will be retried later; no records were lost'
      )
      if (mayBeDamage(error)) await this.#log.verify()
      return undefined
    }
  }
}
