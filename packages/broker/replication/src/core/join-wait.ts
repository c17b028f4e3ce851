/** A follower counts as nearly in sync if it lags by no more than this many milliseconds. */
const CLOSE_MS = 1000
/**
 * The time that a nearly in-sync follower is given to catch up on its own before the leader delays writes to help it.
 */
const UNAIDED_MS = 3000
/** Extra time to account for the delay before records are pushed. */
const SLACK_MS = 20
/** If a follower fails to catch up in time, the leader waits this long before it delays writes for it again. */
const RETRY_MS = 5000

export interface FollowerLag {
  readonly lagMs: number
  /** The time between a push and its acknowledgement. */
  readonly pushMs: number
  /** Maximum time that writes may wait for a joining follower. */
  readonly waitMsMax: number
  readonly nowMs: number
}

/**
 * Decides when the high watermark must wait for a follower outside the ISR. Under steady load, a follower that is
 * slower than the in-sync replicas is always behind the high watermark. Without this wait, it could never join the ISR.
 */
export class JoinWait {
  #closeSinceMs: number | undefined
  #untilMs: number | undefined
  #notBeforeMs = -Infinity

  get isActive(): boolean {
    return this.#untilMs !== undefined
  }

  /** Starts waiting for the follower if it cannot catch up on its own. Returns whether a wait started. */
  begin({ lagMs, pushMs, waitMsMax, nowMs }: FollowerLag): boolean {
    if (this.isActive) return false
    this.#closeSinceMs = lagMs <= CLOSE_MS ? (this.#closeSinceMs ?? nowMs) : undefined
    // Even without a backlog, it can take the duration of two pushes for a new record to reach the follower. The record
    // has to wait for the in-flight push to complete, and is then sent in the next push.
    const hasNoBacklog = lagMs <= 2 * pushMs + SLACK_MS
    const staysClose = nowMs - (this.#closeSinceMs ?? nowMs) >= UNAIDED_MS
    if (nowMs < this.#notBeforeMs || lagMs > waitMsMax || !(hasNoBacklog || staysClose)) return false
    this.#untilMs = nowMs + Math.min(waitMsMax, Math.max(CLOSE_MS, 2 * lagMs))
    return true
  }

  /** Ends the wait if its deadline has passed. */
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
