/** The length of a measurement period. The estimate is the shortest round trip in the current or previous period. */
const PERIOD_MS = 1500
/** Under load, queueing can add this much delay to every message in a sampling period. */
const QUEUEING_MS = 20
const CURRENT_MS = 10_000

/** Estimates the network round-trip time to a peer. The samples also include time spent in queues. */
export class RoundTrip {
  #shortestMs = Infinity
  #currentMs = Infinity
  #previousMs = Infinity
  #periodStartMs = -Infinity

  note(sampleMs: number, nowMs: number): void {
    if (nowMs - this.#periodStartMs >= PERIOD_MS) {
      this.#previousMs = this.#currentMs
      this.#currentMs = Infinity
      this.#periodStartMs = nowMs
    }
    this.#currentMs = Math.min(this.#currentMs, Math.max(0, sampleMs))
    this.#shortestMs = Math.min(this.#shortestMs, this.#currentMs)
  }

  /** Whether the estimate is still being updated. The nodes may have stopped exchanging messages. */
  isCurrent(nowMs: number): boolean {
    return nowMs - this.#periodStartMs < CURRENT_MS
  }

  /**
   * The shortest round-trip time so far, or 0 if none is known. If the network has clearly slowed down, the recent
   * minimum is returned instead.
   */
  get ms(): number {
    if (this.#shortestMs === Infinity) return 0
    const recentMs = Math.min(this.#currentMs, this.#previousMs)
    return recentMs - this.#shortestMs > QUEUEING_MS ? recentMs : this.#shortestMs
  }
}
