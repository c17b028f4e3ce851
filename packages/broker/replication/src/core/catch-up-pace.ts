/** The initial and the minimum rate. Catch-up always makes progress, whatever the producer load. */
const INITIAL_RATE = 32 * 1024 * 1024
const RATE_MIN = 2 * 1024 * 1024

/**
 * The rate at which records are sent to followers that are catching up. It is halved while produce latency is more than
 * twice its usual value, and otherwise grows by 10 %, up to `bytesPerSecondMax`.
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

  /** Whether the rate is at its minimum, in which case high produce latency has other causes. */
  get isLeast(): boolean {
    return this.#wanted <= RATE_MIN
  }

  /** Call this once a second with the bytes sent in that second. */
  adjust(isSlow: boolean, sentBytes: number): void {
    // Adjust from the rate actually used. Unused capacity is no reason to raise the limit, and halving it would have no
    // effect.
    const used = Math.min(this.bytesPerSecond, Math.max(sentBytes, RATE_MIN))
    if (isSlow) this.#wanted = Math.max(RATE_MIN, used / 2)
    else if (sentBytes > this.bytesPerSecond / 2) this.#wanted = Math.max(this.#wanted, this.bytesPerSecond * 1.1)
  }

  /** Resets the rate after no follower has been catching up for a while. */
  reset(): void {
    this.#wanted = INITIAL_RATE
  }
}
