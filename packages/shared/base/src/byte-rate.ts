/** Kafka's Long.MAX_VALUE, rounded to the nearest double. */
export const NO_LIMIT = 2 ** 63

/** The size of the burst that is allowed after an idle period. Without a burst, late timers would lower the rate. */
const BURST_MS = 50

/**
 * A token bucket for bytes. A transfer may exceed the current allowance. Later transfers then wait until the debt is
 * repaid, so the rate is enforced for transfers of any size.
 */
export class ByteRate {
  #bytesPerSecond: number
  /** The number of bytes that may be sent now. A negative value is a debt. */
  #allowed: number
  #atMs: number

  constructor(bytesPerSecond: number, nowMs: number) {
    this.#bytesPerSecond = bytesPerSecond
    this.#allowed = this.#burst
    this.#atMs = nowMs
  }

  get bytesPerSecond(): number {
    return this.#bytesPerSecond
  }

  /** Also caps the debt at one second's worth of bytes. Otherwise, repaying it at a low rate could take hours. */
  setRate(bytesPerSecond: number, nowMs: number): void {
    this.#refill(nowMs)
    this.#bytesPerSecond = bytesPerSecond
    this.#allowed = Math.min(Math.max(this.#allowed, -bytesPerSecond), this.#burst)
  }

  /** Pass a negative number to refund bytes that were counted but not sent. */
  spend(bytes: number, nowMs: number): void {
    this.#refill(nowMs)
    this.#allowed = Math.min(this.#allowed - bytes, this.#burst)
  }

  /** Returns 0 if more bytes may be sent now. Otherwise, returns the time to wait, which is at least 1 ms. */
  waitMs(nowMs: number): number {
    this.#refill(nowMs)
    if (this.#allowed > 0) return 0
    return this.#bytesPerSecond === 0 ? Infinity : Math.max(1, (1000 * (1 - this.#allowed)) / this.#bytesPerSecond)
  }

  get #burst(): number {
    return (this.#bytesPerSecond * BURST_MS) / 1000
  }

  #refill(nowMs: number): void {
    this.#allowed = Math.min(this.#allowed + (this.#bytesPerSecond * (nowMs - this.#atMs)) / 1000, this.#burst)
    this.#atMs = nowMs
  }
}
