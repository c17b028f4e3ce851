import { type Clock, entryOf, type Logger } from '@gregor/base'

/** The default minimum interval between two lines of the same kind. */
const INTERVAL_MS = 1000

/** The default number of message kinds that get their own rate limit in each interval. The rest share one limit. */
const KINDS_MAX = 100

/** Returns the kind of a message. Messages that differ only in their numbers have the same kind. */
export const kindOf = (sentence: string): string => sentence.replaceAll(/\d+/g, '0').slice(0, 60)

type Level = 'info' | 'warn' | 'error'
type LineLogger = Pick<Logger, Level | 'debug'>

/**
 * Limits the rate of log lines that are triggered by clients. One line of each kind is logged per interval (one second
 * by default), no matter how many clients are involved. Each line says how many lines were suppressed before it.
 */
export class LogLimiter {
  private readonly logger: LineLogger
  private readonly clock: Clock
  private readonly kindsMax: number
  private readonly intervalMs: number
  private readonly kinds = new Map<string, { nextMs: number; suppressed: number }>()
  private forgottenMs = 0

  constructor(logger: LineLogger, clock: Clock, { kindsMax = KINDS_MAX, intervalMs = INTERVAL_MS } = {}) {
    this.logger = logger
    this.clock = clock
    this.kindsMax = kindsMax
    this.intervalMs = intervalMs
  }

  info(kind: string, fields: object, message: string): void {
    this.write('info', kind, fields, message)
  }

  warn(kind: string, fields: object, message: string): void {
    this.write('warn', kind, fields, message)
  }

  error(kind: string, fields: object, message: string): void {
    this.write('error', kind, fields, message)
  }

  /** Debug lines are not rate limited, because they appear only if an operator enables them. */
  debug(fields: object, message: string): void {
    this.logger.debug(fields, message)
  }

  private write(level: Level, kind: string, fields: object, message: string): void {
    const nowMs = this.clock.monotonicMs()
    const state = this.state(kind, nowMs)
    if (nowMs < state.nextMs) {
      state.suppressed++
      return
    }
    const { suppressed } = state
    state.nextMs = nowMs + this.intervalMs
    state.suppressed = 0
    this.logger[level](suppressed === 0 ? fields : { ...fields, suppressed }, message)
  }

  private state(kind: string, nowMs: number): { nextMs: number; suppressed: number } {
    const known = this.kinds.get(kind)
    if (known !== undefined) return known
    if (this.kinds.size >= this.kindsMax) this.forgetOld(nowMs)
    const key = this.kinds.size < this.kindsMax ? kind : 'other'
    return entryOf(this.kinds, key, () => ({ nextMs: 0, suppressed: 0 }))
  }

  /** Removes old message kinds, which would otherwise prevent new kinds from being logged. */
  private forgetOld(nowMs: number): void {
    if (nowMs < this.forgottenMs + this.intervalMs) return
    this.forgottenMs = nowMs
    for (const [kind, { nextMs }] of this.kinds) if (nextMs <= nowMs) this.kinds.delete(kind)
  }
}
