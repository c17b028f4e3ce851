/** With a larger difference, timestamps, retention and lags in time are misleading. */
const WARN_THRESHOLD_MS = 2_000
/** The interval between two warnings. */
const WARN_INTERVAL_MS = 10 * 60_000

/** How far the clock of this host is ahead (negative: behind), and the uncertainty. */
export interface Skew {
  readonly aheadMs: number
  readonly uncertainMs: number
}

/**
 * Compares the clock of this host with that of the active controller, using the time in its heartbeat responses. The controller
 * read its clock between request and response, so the uncertainty is half of the round trip.
 */
export class ClockSkew {
  /** When the heartbeat was sent whose response is expected next; undefined = unknown. */
  #requestedMs: number | undefined
  #loggedMs: number | undefined

  /** A heartbeat is sent. `nowMs` must not go back. */
  asked(nowMs: number): void {
    this.#requestedMs ??= nowMs
  }

  /**
   * A response arrived. Returns a difference that is worth a warning, or undefined. `controllerMs` 0 = the controller sent no
   * time.
   */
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
    if (Math.abs(aheadMs) - uncertainMs < WARN_THRESHOLD_MS) {
      this.#loggedMs = undefined
      return undefined
    }
    if (this.#loggedMs !== undefined && times.nowMs - this.#loggedMs < WARN_INTERVAL_MS) return undefined
    this.#loggedMs = times.nowMs
    return { aheadMs: Math.round(aheadMs), uncertainMs: Math.round(uncertainMs) }
  }

  /** The session ended, and there will be no response. */
  forget(): void {
    this.#requestedMs = undefined
  }
}
