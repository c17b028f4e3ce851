/** The first rate, and the least: a copy goes on whatever producers do. */
const INITIAL_RATE = 32 * 1024 * 1024
const RATE_MIN = 2 * 1024 * 1024

/**
 * How fast records are sent to followers that catch up: half as fast while producers wait over twice as long as usual, else a tenth
 * faster, up to `bytesPerSecondMax`.
 */
export class CatchUpPace {
  bytesPerSecondMax: number
  #wanted = INITIAL_RATE

  constructor(bytesPerSecondMax: number) {
    this.bytesPerSecondMax = bytesPerSecondMax
  }

  get bytesPerSecond(): number {
    return Math.min(this.#wanted, this.bytesPerSecondMax)
  }

  /** What producers see at this rate has other reasons. */
  get isLeast(): boolean {
    return this.#wanted <= RATE_MIN
  }

  /** To be called once a second with the bytes that went in it. */
  adjust(isSlow: boolean, sentBytes: number): void {
    // A rate that was not used says nothing about a higher one, and half of it would change nothing.
    const used = Math.min(this.bytesPerSecond, Math.max(sentBytes, RATE_MIN))
    if (isSlow) this.#wanted = Math.max(RATE_MIN, used / 2)
    else if (sentBytes > this.bytesPerSecond / 2) this.#wanted = Math.max(this.#wanted, this.bytesPerSecond * 1.1)
  }

  /** Nobody has caught up for a while. */
  reset(): void {
    this.#wanted = INITIAL_RATE
  }
}
