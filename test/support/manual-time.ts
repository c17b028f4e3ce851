import type { Clock, Scheduler, Timer } from '@gregor/base'

interface SetTimer {
  readonly atMs: number
  readonly order: number
  readonly task: () => void
}

/** A clock that advances only when the test advances it. Deferred work runs on the real event loop. */
export class ManualTime implements Clock, Scheduler {
  nowMs = 1_700_000_000_000
  readonly #timers = new Set<SetTimer>()
  #order = 0

  monotonicMs(): number {
    return this.nowMs
  }

  wallMs(): number {
    return this.nowMs
  }

  /** The number of active timers. */
  get timerCount(): number {
    return this.#timers.size
  }

  after(delayMs: number, task: () => void): Timer {
    const timer = { atMs: this.nowMs + Math.max(delayMs, 0), order: this.#order++, task }
    this.#timers.add(timer)
    return { cancel: () => this.#timers.delete(timer) }
  }

  defer(task: () => void): void {
    setImmediate(task)
  }

  /** Advances the clock by `durationMs`, running due timers in order. */
  advance(durationMs: number): void {
    const endMs = this.nowMs + durationMs
    while (this.runNext(endMs));
    this.nowMs = endMs
  }

  /** If a timer is due by `endMs`, advances the clock to the timer's due time and runs the timer. */
  protected runNext(endMs: number): boolean {
    let next: SetTimer | undefined
    for (const timer of this.#timers) {
      const isEarlier = next === undefined || timer.atMs < next.atMs
      if (timer.atMs <= endMs && (isEarlier || (timer.atMs === next!.atMs && timer.order < next!.order))) next = timer
    }
    if (next === undefined) return false
    this.#timers.delete(next)
    this.nowMs = Math.max(this.nowMs, next.atMs)
    next.task()
    return true
  }
}
