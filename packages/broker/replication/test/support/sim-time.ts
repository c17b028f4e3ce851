import type { Clock, Scheduler, Timer } from '@gregor/base'

interface Task {
  readonly owner: SimScheduler
  readonly run: () => void
}

/** A simulated clock that all nodes share. Nothing runs automatically. The test decides which task runs next. */
export class SimTime implements Clock {
  nowMs = 1_000_000
  readonly deferred: Task[] = []
  readonly timers = new Set<Task & { readonly atMs: number }>()

  monotonicMs(): number {
    return this.nowMs
  }

  wallMs(): number {
    return 1_700_000_000_000 + this.nowMs
  }

  scheduler(): SimScheduler {
    return new SimScheduler(this)
  }

  runDeferred(index: number): void {
    const [task] = this.deferred.splice(index, 1)
    if (task?.owner.stopped === false) task.run()
  }

  /** Advances the time to the next timer, or by at most `maxMs`. */
  step(maxMs: number): void {
    let next: (Task & { readonly atMs: number }) | undefined
    for (const timer of this.timers) if (next === undefined || timer.atMs < next.atMs) next = timer
    if (next === undefined || next.atMs > this.nowMs + maxMs) {
      this.nowMs += maxMs
      return
    }
    this.timers.delete(next)
    this.nowMs = Math.max(this.nowMs, next.atMs)
    if (!next.owner.stopped) next.run()
  }
}

/** The scheduler of one process. Once it is stopped, none of its tasks run. */
export class SimScheduler implements Scheduler {
  stopped = false
  readonly #time: SimTime

  constructor(time: SimTime) {
    this.#time = time
  }

  after(delayMs: number, run: () => void): Timer {
    const timer = { owner: this, run, atMs: this.#time.nowMs + delayMs }
    this.#time.timers.add(timer)
    return { cancel: () => this.#time.timers.delete(timer) }
  }

  defer(run: () => void): void {
    this.#time.deferred.push({ owner: this, run })
  }
}
