import type { Clock, Logger } from '@gregor/base'

/** The shortest interval between two lines of one kind, unless another is set. */
const INTERVAL_MS = 1000

/** Kinds that are limited separately within an interval, unless another number is set; all others share one limit. */
const KINDS_MAX = 100

/** The kind of a sentence: those that differ in numbers only are alike. */
export const kindOf = (sentence: string): string => sentence.replaceAll(/\d+/g, '0').slice(0, 60)

type Level = 'info' | 'warn' | 'error'
type LineLogger = Pick<Logger, Level | 'debug'>

/**
 * Logs what clients do, at most one line of each kind in a second, or another interval, however many clients do it. Each line has
 * the number of lines that were suppressed before it.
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

  /** Not limited: whoever wants to see it asks for it. */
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
    let state = this.kinds.get(key)
    if (state === undefined) {
      state = { nextMs: 0, suppressed: 0 }
      this.kinds.set(key, state)
    }
    return state
  }

  /** Otherwise kinds that are long over would keep new ones from being told. */
  private forgetOld(nowMs: number): void {
    if (nowMs < this.forgottenMs + this.intervalMs) return
    this.forgottenMs = nowMs
    for (const [kind, { nextMs }] of this.kinds) if (nextMs <= nowMs) this.kinds.delete(kind)
  }
}
