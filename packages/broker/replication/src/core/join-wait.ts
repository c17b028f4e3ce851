/** A follower is close if it lags by at most this long. */
const CLOSE_MS = 1000
/** How long a close follower that is still gaining gets to reach the high watermark before writes wait for it. */
const UNAIDED_MS = 3000
/** Allows for the time that records wait before they are pushed. */
const SLACK_MS = 20
/** Backoff after a wait during which the follower failed to catch up. */
const RETRY_MS = 5000

export interface FollowerLag {
  readonly lagMs: number
  /** How long it takes from a push to its acknowledgement. */
  readonly pushMs: number
  /** Maximum time that writes may wait for a joining follower. */
  readonly waitMsMax: number
  readonly nowMs: number
}

/**
 * Decides when the high watermark waits for a follower outside the ISR. Under steady load, a follower that is slower than the
 * in-sync replicas is always behind the high watermark, and could otherwise never join.
 */
export class JoinWait {
  #closeSinceMs: number | undefined
  #untilMs: number | undefined
  #notBeforeMs = -Infinity

  get isActive(): boolean {
    return this.#untilMs !== undefined
  }

  /** Starts the wait if the follower is as close as it can get on its own. Returns whether the wait started. */
  begin({ lagMs, pushMs, waitMsMax, nowMs }: FollowerLag): boolean {
    if (this.isActive) return false
    this.#closeSinceMs = lagMs <= CLOSE_MS ? (this.#closeSinceMs ?? nowMs) : undefined
    // Even without a backlog, records wait for the previous push and then for their own.
    const hasNoBacklog = lagMs <= 2 * pushMs + SLACK_MS
    const staysClose = nowMs - (this.#closeSinceMs ?? nowMs) >= UNAIDED_MS
    if (nowMs < this.#notBeforeMs || lagMs > waitMsMax || !(hasNoBacklog || staysClose)) return false
    this.#untilMs = nowMs + Math.min(waitMsMax, Math.max(CLOSE_MS, 2 * lagMs))
    return true
  }

  /** Ends the wait if it has timed out. */
  expire(nowMs: number): void {
    if (this.#untilMs === undefined || nowMs < this.#untilMs) return
    this.end()
    this.#notBeforeMs = nowMs + RETRY_MS
  }

  end(): void {
    this.#untilMs = undefined
    this.#closeSinceMs = undefined
  }
}
