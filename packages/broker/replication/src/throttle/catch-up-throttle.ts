import { type Clock, NO_LIMIT, type Scheduler, type Timer } from '@gregor/base'
import { CatchUpPace } from '../core/catch-up-pace.ts'
import { UsualLatency } from '../core/usual-latency.ts'
import { Throttle } from './throttle.ts'

const INTERVAL_MS = 1000
/** Catch-up is considered finished after this many intervals without traffic. */
const IDLE_INTERVALS = 10
/** How often the latency baseline is rebuilt, so that an old spike cannot mask the impact of catch-up traffic. */
const USUAL_MS = 15_000

/** Protects producers by limiting the rate at which this broker sends records to followers that are catching up. */
export class CatchUpThrottle extends Throttle {
  readonly #clock: Clock
  readonly #scheduler: Scheduler
  readonly #pace = new CatchUpPace(NO_LIMIT)
  readonly #latency = new UsualLatency()
  #interval: Timer | undefined
  #sentBytes = 0
  #idleIntervals = 0
  #renewedMs = -Infinity

  constructor(clock: Clock, scheduler: Scheduler) {
    super(clock, scheduler)
    this.#clock = clock
    this.#scheduler = scheduler
    this.setRate(this.#pace.bytesPerSecond)
  }

  produced(latencyMs: number): void {
    this.#latency.observe(latencyMs)
    if (this.#interval !== undefined) return
    const nowMs = this.#clock.monotonicMs()
    if (nowMs - this.#renewedMs >= USUAL_MS && this.#latency.renew()) this.#renewedMs = nowMs
  }

  /** `replica.catchup.max.bytes.per.second`. */
  setMax(bytesPerSecondMax: number): void {
    this.#pace.bytesPerSecondMax = bytesPerSecondMax
    this.setRate(this.#pace.bytesPerSecond)
  }

  override spend(bytes: number): void {
    super.spend(bytes)
    this.#sentBytes += bytes
    if (this.#interval !== undefined) return
    // Use the latency of the requests before this catch-up as the baseline.
    this.#latency.judge({ learn: true })
    this.#idleIntervals = 0
    this.#measure()
  }

  override close(): void {
    super.close()
    this.#interval?.cancel()
  }

  #measure(): void {
    this.#interval = this.#scheduler.after(INTERVAL_MS, () => {
      this.#interval = undefined
      this.#idleIntervals = this.#sentBytes > 0 ? 0 : this.#idleIntervals + 1
      const isOver = this.#idleIntervals >= IDLE_INTERVALS
      const isSlow = this.#latency.judge({ learn: this.#pace.isLeast || isOver })
      if (isOver) this.#pace.reset()
      else this.#pace.adjust(isSlow, this.#sentBytes)
      this.#sentBytes = 0
      this.setRate(this.#pace.bytesPerSecond)
      if (!isOver) this.#measure()
    })
  }
}
