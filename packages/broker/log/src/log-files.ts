import { asError, type Offset, transientErrorCode } from '@gregor/base'
import { Mutex } from './concurrency.ts'
import { CorruptLogError, LogUnusableError } from './errors.ts'
import { logName, type LogServices, type LogState } from './log-state.ts'
import { markDamaged } from './scrub/damage.ts'
import { findDamage } from './scrub/scrub-log.ts'
import { forgetIndexes } from './segment/remove-segment.ts'
import { indexesOf } from './segment/segment.ts'

interface WorkOptions {
  readonly rethrow?: boolean
  readonly repeatable?: boolean
}

/** Serializes the operations on a log's files. If an operation fails, the log fails permanently. */
export class LogFiles {
  readonly #state: LogState
  readonly #services: LogServices
  readonly #log: { failed(): void }
  /** A flush through the journal needs only this lock. An operation that needs both locks takes this one first. */
  readonly flushLock = new Mutex()
  readonly #fileLock = new Mutex()
  #unwrittenDropped = false

  constructor(state: LogState, services: LogServices, log: { failed(): void }) {
    this.#state = state
    this.#services = services
    this.#log = log
  }

  /**
   * Runs `work` with exclusive access to the files. If `work` throws, the log fails permanently, unless the work is
   * `repeatable` and has run out of a resource. In that case, the call rejects and the caller retries.
   */
  exclusively(work: () => Promise<void>, options: WorkOptions = {}): Promise<void> {
    return this.#withBothLocks(() => this.#attempt(work, options))
  }

  /** Like `exclusively`, but retries if a resource runs out. Disk space may be freed between attempts. */
  repeatedly(work: () => Promise<void>): Promise<void> {
    return this.#retry(() => this.exclusively(work, { repeatable: true }))
  }

  /**
   * Like `repeatedly`, but flushes through the journal continue, so producers do not wait for `work`. The flushed offset
   * and the active segment's `durableBytes` can therefore grow while it runs.
   */
  inBackground(work: () => Promise<void>): Promise<void> {
    return this.#retry(() => this.#fileLock.run(() => this.#attempt(work, { repeatable: true })))
  }

  #withBothLocks(work: () => Promise<void>): Promise<void> {
    return this.flushLock.run(() => this.#fileLock.run(work))
  }

  async #retry(attempt: () => Promise<void>): Promise<void> {
    try {
      await this.#services.repeat(this.#state.directory, attempt)
    } catch (error) {
      this.fail(asError(error))
    }
  }

  async #attempt(work: () => Promise<void>, options: WorkOptions): Promise<void> {
    const { impatient } = this.#services
    if (this.#state.failure !== undefined) {
      if (options.rethrow === true) throw this.#state.failure
      return
    }
    if (options.repeatable === true) impatient.add(this.#state.directory)
    try {
      await work()
    } catch (error) {
      if (options.repeatable === true && transientErrorCode(error) !== undefined) throw error
      if (error instanceof CorruptLogError) await markDamaged(this.#services, this.#state.directory, error)
      this.fail(asError(error))
      if (options.rethrow === true) throw error
    } finally {
      impatient.delete(this.#state.directory)
    }
  }

  /** Checks the files after an unexpected error, and fails the log if they are damaged. */
  async verify(what: { readonly from: Offset; readonly segments: number }): Promise<void> {
    const damage = await findDamage(this.#state, this.#services, what)
    if (damage !== undefined) await this.exclusively(() => Promise.reject(damage))
  }

  /** Closes the files of a failed or closed log, and frees its memory. */
  release(): Promise<void> {
    return this.#withBothLocks(async () => {
      const state = this.#state
      this.#dropUnwritten()
      state.tail.clear()
      this.#services.cacheBudget.account(state)
      for (const segment of state.segments) {
        for (const { path } of [segment, ...indexesOf(segment)]) await this.#services.files.forget(path)
        forgetIndexes(this.#services, segment)
      }
    })
  }

  /** Removes the unwritten data of a failed or closed log from the backlog. */
  #dropUnwritten(): void {
    if (this.#unwrittenDropped) return
    this.#unwrittenDropped = true
    for (const segment of this.#state.segments) {
      this.#state.diskSpace.wrote(segment.sizeBytes - segment.writtenBytes)
    }
  }

  fail(cause: Error): void {
    const { logger } = this.#services
    if (this.#state.failure !== undefined) return
    const fields = { log: logName(this.#state), error: cause }
    this.#dropUnwritten()
    if (cause instanceof CorruptLogError) {
      this.#state.failure = cause
      logger.error(fields, 'the log is damaged and is no longer served')
    } else {
      const message = `disk failure in ${logName(this.#state)}: ${cause.message}`
      this.#state.failure = new LogUnusableError(message, { cause })
      logger.error(fields, 'the log failed and rejects appends until the broker restarts')
    }
    this.#log.failed()
  }
}
