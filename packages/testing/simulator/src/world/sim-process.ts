import type { Clock, Scheduler, Timer } from '@gregor/base'
import type { EventOwner, SimEvent } from './event-queue.ts'
import type { WorldTime } from './world-time.ts'

export interface ClockError {
  /** The speed of the monotonic clock. For example, 1.02 means that the clock runs 2% fast. */
  readonly rate: number
  /** The offset of the wall clock. Clock jumps change it. */
  wallOffsetMs: number
}

export const perfectClock = (): ClockError => ({ rate: 1, wallOffsetMs: 0 })

/**
 * A process whose code takes no simulated time. While the process is frozen, its events are delayed. If it is dead,
 * they never run.
 */
export class SimProcess implements Clock, Scheduler, EventOwner {
  readonly name: string
  readonly host: number
  readonly clockError: ClockError
  dead = false
  frozen = false
  readonly held: SimEvent[] = []
  readonly #time: WorldTime
  readonly #startMs: number

  constructor(options: {
    readonly name: string
    readonly host: number
    readonly time: WorldTime
    readonly clockError?: ClockError
  }) {
    this.name = options.name
    this.host = options.host
    this.#time = options.time
    this.#startMs = options.time.nowMs
    this.clockError = options.clockError ?? perfectClock()
  }

  monotonicMs(): number {
    return (this.#time.nowMs - this.#startMs) * this.clockError.rate + 1_000
  }

  wallMs(): number {
    return Math.floor(this.#time.beganAtMs + this.#time.nowMs + this.clockError.wallOffsetMs)
  }

  /** As in Node.js, the delay is a whole number of milliseconds and at least 1. */
  after(delayMs: number, task: () => void): Timer {
    const waitMs = Math.max(Math.trunc(delayMs), 1)
    const event = this.#time.plan({ delayMs: waitMs / this.clockError.rate, process: this, label: 'timer', run: task })
    return { cancel: () => this.#time.cancel(event) }
  }

  defer(task: () => void): void {
    this.#time.plan({ delayMs: 0, process: this, label: 'defer', run: task })
  }

  thaw(): void {
    this.frozen = false
    for (const event of this.held.splice(0)) this.#time.replan(event)
  }
}
