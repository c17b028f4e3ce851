import { ByteRate, type Clock, NO_LIMIT, type Scheduler, type Timer } from '@gregor/base'

/** How long background work may run before it yields to the event loop. */
const SLICE_MS = 5

/** Thrown when a shutdown stops background work. */
export class StoppedError extends Error {}

/** Limits the I/O rate of long-running background work and makes the work yield every few milliseconds. */
export class Throttler {
  readonly #clock: Clock
  readonly #scheduler: Scheduler
  readonly #rate: ByteRate
  #sliceStartMs: number
  #stopped = false
  #wake: (() => void) | undefined

  constructor(ports: { readonly clock: Clock; readonly scheduler: Scheduler }, bytesPerSecond = NO_LIMIT) {
    this.#clock = ports.clock
    this.#scheduler = ports.scheduler
    this.#sliceStartMs = ports.clock.monotonicMs()
    this.#rate = new ByteRate(bytesPerSecond, this.#sliceStartMs)
  }

  /** Wakes any caller whose sleep was based on the old rate, because a sleep at a low rate could last for days. */
  set bytesPerSecond(bytes: number) {
    if (bytes === this.#rate.bytesPerSecond) return
    this.#rate.setRate(bytes, this.#clock.monotonicMs())
    this.#wake?.()
  }

  /** Adds to the number of bytes that were read or written. Returns true if the caller should call `rest` now. */
  spend(bytes: number): boolean {
    const nowMs = this.#clock.monotonicMs()
    this.#rate.spend(bytes, nowMs)
    return this.#stopped || this.#rate.waitMs(nowMs) > 0 || nowMs - this.#sliceStartMs >= SLICE_MS
  }

  /** Resolves when the work may continue. Rejects if the throttler was stopped. */
  async rest(): Promise<void> {
    const waitMs = this.#rate.waitMs(this.#clock.monotonicMs())
    let timer: Timer | undefined
    if (!this.#stopped) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve
        if (waitMs > 0) timer = this.#scheduler.after(waitMs, resolve)
        else this.#scheduler.defer(resolve)
      })
    }
    timer?.cancel()
    if (this.#stopped) throw new StoppedError('the work was stopped before it finished')
    this.#sliceStartMs = this.#clock.monotonicMs()
  }

  stop(): void {
    this.#stopped = true
    this.#wake?.()
  }
}
