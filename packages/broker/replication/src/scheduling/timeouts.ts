import type { Clock, Scheduler, Timer } from '@gregor/base'
import { DeadlineWheel } from '../core/deadline-wheel.ts'

export interface Expiring {
  expire(): void
}

/** Uses a single timer to track the timeouts of all waiting requests of one kind. */
export class Timeouts {
  readonly #clock: Clock
  readonly #scheduler: Scheduler
  readonly #wheel = new DeadlineWheel<Expiring>()
  #timer: Timer | undefined
  #timerMs = Number.POSITIVE_INFINITY
  #size = 0

  constructor(clock: Clock, scheduler: Scheduler) {
    this.#clock = clock
    this.#scheduler = scheduler
  }

  get size(): number {
    return this.#size
  }

  /** Returns a function that cancels the timeout. */
  add(request: Expiring, delayMs: number): () => void {
    const ticket = this.#wheel.add(request, this.#clock.monotonicMs() + delayMs)
    this.#size++
    this.#arm()
    return () => {
      if (this.#wheel.remove(request, ticket)) this.#size--
    }
  }

  close(): void {
    this.#timer?.cancel()
  }

  /** The timer is not canceled if its request finishes early. Letting it fire is cheaper than resetting it. */
  #arm(): void {
    const next = this.#wheel.nextDeadlineMs()
    if (next === undefined || next >= this.#timerMs) return
    this.#timer?.cancel()
    this.#timerMs = next
    this.#timer = this.#scheduler.after(Math.max(0, next - this.#clock.monotonicMs()), () => {
      this.#timerMs = Number.POSITIVE_INFINITY
      this.#expire()
      this.#arm()
    })
  }

  #expire(): void {
    for (const request of this.#wheel.expire(this.#clock.monotonicMs())) {
      this.#size--
      request.expire()
    }
  }
}
