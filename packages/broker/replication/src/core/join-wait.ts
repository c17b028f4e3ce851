/** A follower is close if it lags by at most this long. */
const CLOSE_MS = 1000
/** How long a close follower may keep catching up on its own before writes start waiting for it. */
const UNAIDED_MS = 3000
/** Allows for the time that records wait before they are pushed. */
const SLACK_MS = 20
/** Backoff before writes wait again for a follower that failed to catch up during the last wait. */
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
 * Decides when the high watermark waits for a follower outside the ISR. Under steady load, a follower that is slower
 * than the in-sync replicas is always behind the high watermark, so it could never join without this wait.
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
    // Even without a backlog, a record takes two pushes to arrive: the one already in flight, and its own.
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
