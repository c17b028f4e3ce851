import type { NodeId } from 'raft-ts'
import type { LeaderTracker } from '../client/leader-tracker.ts'

/** How long a leader that is shutting down waits for its successor. */
const HAND_OVER_WAIT_MS = 1_000

/** Transfers the leadership of a controller that is shutting down, and tries another voter if the successor stops. */
export class Resignation {
  readonly #handOver: () => NodeId | undefined
  readonly #change: ReturnType<LeaderTracker['change']>
  #successor: NodeId | undefined

  /** `handOver` starts a transfer and returns its target, or undefined if no voter can take over. */
  constructor(tracker: LeaderTracker, handOver: () => NodeId | undefined) {
    this.#handOver = handOver
    this.#change = tracker.change(HAND_OVER_WAIT_MS)
  }

  /** Resolves when the leader has changed, no voter can take over, or the timeout has passed. */
  run(): Promise<void> {
    this.#attempt()
    return this.#change.happened
  }

  peerLost(peer: NodeId): void {
    if (peer === this.#successor) this.#attempt()
  }

  #attempt(): void {
    this.#successor = this.#handOver()
    if (this.#successor === undefined) this.#change.cancel()
  }
}
