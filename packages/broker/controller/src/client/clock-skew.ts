/** A clock skew above this threshold makes timestamps, retention and time lag misleading. */
const WARN_THRESHOLD_MS = 2_000
const WARN_INTERVAL_MS = 10 * 60_000
/** A skew is remembered for at least as long as a transaction can be open by default. */
const REMEMBER_MS = 15 * 60_000

/** How far this host's clock is ahead (negative if it is behind), and the uncertainty of that estimate. */
export interface Skew {
  readonly aheadMs: number
  readonly uncertainMs: number
}

/**
 * Compares this host's clock with the time in the active controller's heartbeat responses. The controller reads its
 * clock at some point between the request and the response, so the uncertainty is half the round-trip time.
 */
export class ClockSkew {
  /** The time at which the outstanding heartbeat was sent, or undefined if unknown. */
  #requestedMs: number | undefined
  #loggedMs: number | undefined
  /** The largest skews in the current and in the previous period of `REMEMBER_MS`. */
  #largest = { sinceMs: -Infinity, currentMs: 0, previousMs: 0 }

  /** The largest recent difference, in either direction, that the round trip and rounding cannot explain. */
  get recentMs(): number {
    return Math.max(this.#largest.currentMs, this.#largest.previousMs)
  }

  /** Notes that a heartbeat was sent. `nowMs` must come from a monotonic clock. */
  asked(nowMs: number): void {
    this.#requestedMs ??= nowMs
  }

  /** Returns the skew if it is large enough for a warning. `controllerMs` is 0 if the controller sent no timestamp. */
  answered(times: {
    readonly nowMs: number
    readonly wallMs: number
    readonly controllerMs: number
  }): Skew | undefined {
    const requestedMs = this.#requestedMs
    this.#requestedMs = undefined
    if (requestedMs === undefined || times.controllerMs === 0) return undefined
    const uncertainMs = (times.nowMs - requestedMs) / 2
    const aheadMs = times.wallMs - uncertainMs - times.controllerMs
    this.#remember(times.nowMs, Math.floor(Math.abs(aheadMs) - uncertainMs - 1))
    if (Math.abs(aheadMs) - uncertainMs < WARN_THRESHOLD_MS) {
      this.#loggedMs = undefined
      return undefined
    }
    if (this.#loggedMs !== undefined && times.nowMs - this.#loggedMs < WARN_INTERVAL_MS) return undefined
    this.#loggedMs = times.nowMs
    return { aheadMs: Math.round(aheadMs), uncertainMs: Math.round(uncertainMs) }
  }

  /** Called when the session has ended and no more responses are expected. */
  forget(): void {
    this.#requestedMs = undefined
  }

  #remember(nowMs: number, skewMs: number): void {
    const { sinceMs, currentMs } = this.#largest
    if (nowMs - sinceMs >= REMEMBER_MS) this.#largest = { sinceMs: nowMs, currentMs: 0, previousMs: currentMs }
    this.#largest.currentMs = Math.max(this.#largest.currentMs, skewMs)
  }
}
