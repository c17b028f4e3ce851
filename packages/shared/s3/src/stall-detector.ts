/** A store is reported as stalled once it has been silent for this long, even if no request has failed yet. */
const STALL_MS = 5000

export interface PendingRequest {
  readonly origin: string
  /**
   * When the request last sent or received data. Undefined while the request is waiting for the next chunk of its body.
   */
  readonly progressMs: number | undefined
}

/**
 * Detects an object store that accepts connections but does not respond. Requests to such a store fail only after
 * several timeouts.
 */
export class StallDetector {
  readonly #pending = new Set<PendingRequest>()
  #respondedMs = -Infinity
  #hasTimedOut = false

  started(request: PendingRequest): void {
    this.#pending.add(request)
  }

  ended(request: PendingRequest, outcome: 'responded' | 'timed-out' | 'failed', nowMs: number): void {
    this.#pending.delete(request)
    if (outcome === 'responded') this.#respondedMs = nowMs
    if (outcome !== 'failed') this.#hasTimedOut = outcome === 'timed-out'
  }

  /**
   * Returns a description of the stall and what to do about it, or undefined if the store is responding or is not in
   * use.
   */
  problem(nowMs: number): string | undefined {
    const waiting = [...this.#pending].filter(({ progressMs }) => progressMs !== undefined)
    if (waiting.length === 0 || nowMs - this.#respondedMs < STALL_MS) return undefined
    // A retry seems to make progress at first, because the socket's buffer accepts data.
    if (!this.#hasTimedOut && waiting.some(({ progressMs }) => nowMs - progressMs! < STALL_MS)) return undefined
    return `${waiting[0]!.origin} has not responded for more than ${STALL_MS / 1000} s. Check its health and the network`
  }
}
