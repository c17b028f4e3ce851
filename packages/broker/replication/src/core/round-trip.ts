/** The estimate is the shortest round trip seen in the current and the previous period of this length. */
const PERIOD_MS = 1500
/** Queueing under load can delay all messages in a period by this much. */
const QUEUEING_MS = 20

/** Estimates the network round-trip time to a peer from samples that also include queueing time. */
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

  /** The shortest sample seen, or 0 if unknown. The value only rises if the route has become clearly slower. */
  get ms(): number {
    if (this.#shortestMs === Infinity) return 0
    const recentMs = Math.min(this.#currentMs, this.#previousMs)
    return recentMs - this.#shortestMs > QUEUEING_MS ? recentMs : this.#shortestMs
  }
}
