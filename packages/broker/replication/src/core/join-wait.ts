/** A follower is close when it has what the leader had this long ago. */
const CLOSE_MS = 1000
/** A close follower that is still gaining gets this long to reach the high watermark without help. */
const UNAIDED_MS = 3000
/** Covers the time that records wait for their push. */
const SLACK_MS = 20
/** The pause after a wait that the follower did not use. */
const RETRY_MS = 5000

/** How far a follower outside the ISR is behind. */
export interface FollowerLag {
  /** It has what the leader had this long ago. */
  readonly lagMs: number
  /** How long it takes from a push to its acknowledgement. */
  readonly pushMs: number
  /** The longest that writes may wait for a follower that joins. */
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

  /** Begins the wait if the follower is as close as it can get by itself. Returns whether it began. */
  begin({ lagMs, pushMs, waitMsMax, nowMs }: FollowerLag): boolean {
    if (this.isActive) return false
    this.#closeSinceMs = lagMs <= CLOSE_MS ? (this.#closeSinceMs ?? nowMs) : undefined
    // Records wait for the push before theirs, and then for their own.
    const hasNoBacklog = lagMs <= 2 * pushMs + SLACK_MS
    const staysClose = nowMs - (this.#closeSinceMs ?? nowMs) >= UNAIDED_MS
    if (nowMs < this.#notBeforeMs || lagMs > waitMsMax || !(hasNoBacklog || staysClose)) return false
    this.#untilMs = nowMs + Math.min(waitMsMax, Math.max(CLOSE_MS, 2 * lagMs))
    return true
  }

  /** Ends a wait whose time is over. */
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
