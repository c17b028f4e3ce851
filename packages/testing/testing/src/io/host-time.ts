import type { PlannedEvent, SimEvent, SimProcess, WorldTime } from '@gregor/simulator/world'

// Capture the real timers, so that brokers keep running if a test framework installs fake timers later.
const { clearTimeout, performance, setImmediate, setTimeout } = globalThis

const TIMER_MS_MAX = 2 ** 31 - 1

/** The real clock, for brokers that run inside a user's process. The brokers' timers do not keep that process alive. */
export class HostTime implements WorldTime {
  readonly beganAtMs = Date.now()
  readonly #beganMs = performance.now()
  readonly #timers = new Map<SimEvent, NodeJS.Timeout>()

  get nowMs(): number {
    return performance.now() - this.#beganMs
  }

  plan({ delayMs, process, label, run }: PlannedEvent): SimEvent {
    const event = { atMs: this.nowMs + delayMs, order: 0, process, label, run, cancelled: false }
    if (process?.dead !== true) this.#set(event, delayMs)
    return event
  }

  replan(event: SimEvent): void {
    if (!event.cancelled) this.#set(event, 0)
  }

  cancel(event: SimEvent): void {
    event.cancelled = true
    clearTimeout(this.#timers.get(event))
    this.#timers.delete(event)
  }

  /** Cancels the timers of a process, or all timers if `process` is undefined. */
  clear(process?: SimProcess): void {
    for (const event of this.#timers.keys()) {
      if (process === undefined || event.process === process) this.cancel(event)
    }
  }

  #set(event: SimEvent, delayMs: number): void {
    if (delayMs <= 0) {
      // An unref'd immediate would not run until some other event wakes the event loop.
      setImmediate(() => this.#run(event))
      return
    }
    const stepMs = Math.min(delayMs, TIMER_MS_MAX)
    const next = (): void => (delayMs > stepMs ? this.#set(event, delayMs - stepMs) : this.#run(event))
    this.#timers.set(event, setTimeout(next, stepMs).unref())
  }

  #run(event: SimEvent): void {
    this.#timers.delete(event)
    const { process } = event
    if (event.cancelled || process?.dead === true) return
    if (process?.frozen === true) process.held.push(event)
    else event.run()
  }
}
