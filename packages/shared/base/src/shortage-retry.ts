import type { Clock, Logger, Scheduler } from './ports.ts'
import { type TransientErrorCode, transientErrorCode, shortageAdvice } from './shortage.ts'
import { backoffMs } from './waiting.ts'

export interface Shortage {
  readonly code: TransientErrorCode
  readonly where: string
  readonly advice: string
}

export interface ShortageRetryOptions {
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
}

const backoff = { minMs: 10, maxMs: 1000 }
/** The shortest interval between two log lines about the same shortage. */
const QUIET_MS = 60_000

interface Waiting extends Shortage {
  works: number
}

interface Repeated<Value> {
  readonly where: string
  readonly work: () => Promise<Value>
  readonly mayRepeat: (code: TransientErrorCode) => boolean
}

/** Retries work that failed because of a resource shortage, until it succeeds or fails for another reason. */
export class ShortageRetry {
  readonly #options: ShortageRetryOptions
  readonly #waiting = new Map<string, Waiting>()
  readonly #loggedMs = new Map<string, number>()
  /** The monotonic time at which to stop waiting. */
  #untilMs = -Infinity

  constructor(options: ShortageRetryOptions) {
    this.#options = options
  }

  /** Sets a deadline `ms` from now. Work that is still waiting at the deadline fails with its original error. */
  waitUpTo(ms: number): void {
    this.#untilMs = this.#options.clock.monotonicMs() + ms
  }

  /** The shortages that are currently blocking work. Includes only those that an operator can resolve. */
  get shortages(): readonly Shortage[] {
    return [...this.#waiting.values()].map(({ code, where, advice }) => ({ code, where, advice }))
  }

  /**
   * Whether any operation on the location `where` is waiting to be retried because of one of the errors in `codes`.
   * This lookup is cheap.
   */
  isWaiting(where: string, codes: readonly TransientErrorCode[]): boolean {
    return this.#waiting.size > 0 && codes.some((code) => this.#waiting.has(keyOf({ code, where })))
  }

  /** `work` must be safe to retry after a partial failure. `mayRepeat` selects the error codes that are retried. */
  run<Value>(
    where: string,
    work: () => Promise<Value>,
    mayRepeat: (code: TransientErrorCode) => boolean = () => true
  ): Promise<Value> {
    return work().catch((error: unknown) => this.#retry({ where, work, mayRepeat }, error))
  }

  async #retry<Value>({ where, work, mayRepeat }: Repeated<Value>, first: unknown): Promise<Value> {
    let error = first
    let waiting: Waiting | undefined
    try {
      for (let retry = 0; ; retry++) {
        const code = transientErrorCode(error)
        if (code === undefined || !mayRepeat(code) || this.#isOver) throw error
        if (waiting?.code !== code) {
          this.#leave(waiting)
          waiting = this.#enter(code, where)
        }
        await new Promise<void>((resolve) => {
          this.#options.scheduler.after(backoffMs(retry, backoff), resolve)
        })
        try {
          return await work()
        } catch (next) {
          error = next
        }
      }
    } finally {
      this.#leave(waiting)
    }
  }

  get #isOver(): boolean {
    return this.#options.clock.monotonicMs() >= this.#untilMs
  }

  /** Returns undefined if an operator cannot do anything about the error. */
  #enter(code: TransientErrorCode, where: string): Waiting | undefined {
    const advice = shortageAdvice(code)
    if (advice === undefined) return undefined
    const key = keyOf({ code, where })
    const waiting = this.#waiting.get(key) ?? { code, where, advice, works: 0 }
    waiting.works++
    this.#waiting.set(key, waiting)
    this.#logShortage(waiting)
    return waiting
  }

  #leave(waiting: Waiting | undefined): void {
    if (waiting !== undefined && --waiting.works === 0) this.#waiting.delete(keyOf(waiting))
  }

  #logShortage({ code, where, advice }: Shortage): void {
    const { clock, logger } = this.#options
    const key = keyOf({ code, where })
    const nowMs = clock.monotonicMs()
    if (nowMs - (this.#loggedMs.get(key) ?? -Infinity) < QUIET_MS) return
    this.#loggedMs.set(key, nowMs)
    logger.warn({ code, where }, `file operations are paused and will resume as soon as possible: ${advice}`)
  }
}

function keyOf({ code, where }: Pick<Shortage, 'code' | 'where'>): string {
  return `${code} ${where}`
}
