/** Kafka's Long.MAX_VALUE, by its nearest double. */
export const NO_LIMIT = 2 ** 63

/** As much as may go at once after a pause: so much that timers, which are late by milliseconds, do not lower the rate. */
const BURST_MS = 50

/**
 * Whether more bytes may go at a rate. What goes may exceed what is allowed at that moment; the next ones wait for the debt. So the
 * rate holds whatever their sizes are.
 */
export class ByteRate {
  #bytesPerSecond: number
  /** Bytes that may go now; negative = a debt. */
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

  /** A debt of before is limited to one second: at a very low rate it would last for hours. */
  setRate(bytesPerSecond: number, nowMs: number): void {
    this.#refill(nowMs)
    this.#bytesPerSecond = bytesPerSecond
    this.#allowed = Math.min(Math.max(this.#allowed, -bytesPerSecond), this.#burst)
  }

  /** Negative bytes were counted before and have not gone. */
  spend(bytes: number, nowMs: number): void {
    this.#refill(nowMs)
    this.#allowed = Math.min(this.#allowed - bytes, this.#burst)
  }

  /** How long to wait until more may go, a millisecond at least; 0 = it may go now. */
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
