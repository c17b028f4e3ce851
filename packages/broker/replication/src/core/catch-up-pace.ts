/** The initial rate and the minimum rate. The minimum ensures that catch-up makes progress under any producer load. */
const INITIAL_RATE = 32 * 1024 * 1024
const RATE_MIN = 2 * 1024 * 1024

/**
 * The rate at which records are sent to followers that are catching up. The rate is halved whenever produce latency is
 * more than twice its usual value. Otherwise, it grows by 10%, up to `bytesPerSecondMax`.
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

  /** Whether the rate is at its minimum. If so, catch-up is not the cause of high produce latency. */
  get isLeast(): boolean {
    return this.#wanted <= RATE_MIN
  }

  /** Call this once per second with the number of bytes that were sent in that second. */
  adjust(isSlow: boolean, sentBytes: number): void {
    // Base the new limit on the actual rate. If that rate is below the current limit, raising the limit is pointless,
    // and halving it might have no effect.
    const used = Math.min(this.bytesPerSecond, Math.max(sentBytes, RATE_MIN))
    if (isSlow) this.#wanted = Math.max(RATE_MIN, used / 2)
    else if (sentBytes > this.bytesPerSecond / 2) this.#wanted = Math.max(this.#wanted, this.bytesPerSecond * 1.1)
  }

  /** Resets the rate. Called when no follower has been catching up for a while. */
  reset(): void {
    this.#wanted = INITIAL_RATE
  }
}
