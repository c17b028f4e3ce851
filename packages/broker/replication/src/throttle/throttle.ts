import { ByteRate, type Clock, NO_LIMIT, type Scheduler, type Timer } from '@gregor/base'
import { RecentRate } from '../core/recent-rate.ts'

/** Limits a byte rate, and notifies waiting callers when more bytes may be sent. */
export class Throttle {
  readonly #clock: Clock
  readonly #scheduler: Scheduler
  readonly #rate: ByteRate
  readonly #spent: RecentRate
  /** Waiting callers in FIFO order. */
  readonly #waiting = new Set<() => void>()
  #timer: Timer | undefined
  #closed = false

  constructor(clock: Clock, scheduler: Scheduler, bytesPerSecond = NO_LIMIT) {
    this.#clock = clock
    this.#scheduler = scheduler
    this.#rate = new ByteRate(bytesPerSecond, clock.monotonicMs())
    this.#spent = new RecentRate(clock.monotonicMs())
  }

  get bytesPerSecond(): number {
    return this.#rate.bytesPerSecond
  }

  get spentPerSecond(): number {
    return this.#spent.read(this.#clock.monotonicMs())
  }

  get isOpen(): boolean {
    return this.#rate.waitMs(this.#clock.monotonicMs()) === 0
  }

  setRate(bytesPerSecond: number): void {
    if (bytesPerSecond === this.bytesPerSecond) return
    this.#rate.setRate(bytesPerSecond, this.#clock.monotonicMs())
    this.#timer?.cancel()
    this.#timer = undefined
    this.#arm()
  }

  /** A negative value refunds bytes that were counted but not sent. */
  spend(bytes: number): void {
    const nowMs = this.#clock.monotonicMs()
    this.#rate.spend(bytes, nowMs)
    this.#spent.add(bytes, nowMs)
  }

  /** Calls `resume` when more bytes may be sent. A caller that has more to send goes to the back of the queue. */
  wait(resume: () => void): void {
    this.#waiting.add(resume)
    this.#arm()
  }

  close(): void {
    this.#closed = true
    this.#waiting.clear()
    this.#timer?.cancel()
  }

  #arm(): void {
    if (this.#closed || this.#timer !== undefined || this.#waiting.size === 0) return
    this.#timer = this.#scheduler.after(this.#rate.waitMs(this.#clock.monotonicMs()), () => {
      this.#timer = undefined
      for (const resume of this.#waiting) {
        if (!this.isOpen) break
        this.#waiting.delete(resume)
        resume()
      }
      this.#arm()
    })
  }
}
