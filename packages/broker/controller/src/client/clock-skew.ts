/** With a larger difference, timestamps, retention and lags in time are misleading. */
const TELL_MS = 2_000
/** The interval between two warnings. */
const AGAIN_MS = 10 * 60_000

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
  #askedMs: number | undefined
  #loggedMs: number | undefined

  /** A heartbeat is sent. `nowMs` must not go back. */
  asked(nowMs: number): void {
    this.#askedMs ??= nowMs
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
    const askedMs = this.#askedMs
    this.#askedMs = undefined
    if (askedMs === undefined || times.controllerMs === 0) return undefined
    const uncertainMs = (times.nowMs - askedMs) / 2
    const aheadMs = times.wallMs - uncertainMs - times.controllerMs
    if (Math.abs(aheadMs) - uncertainMs < TELL_MS) {
      this.#loggedMs = undefined
      return undefined
    }
    if (this.#loggedMs !== undefined && times.nowMs - this.#loggedMs < AGAIN_MS) return undefined
    this.#loggedMs = times.nowMs
    return { aheadMs: Math.round(aheadMs), uncertainMs: Math.round(uncertainMs) }
  }

  /** The session ended, and there will be no response. */
  forget(): void {
    this.#askedMs = undefined
  }
}
