import { ErrorCode } from '@gregor/protocol'
import type { PartitionData } from '@gregor/protocol/messages/fetch'

/** Real clients return to the leader after five minutes. No run lasts that long, so simulated clients return sooner. */
const LEASE_MS = 500

/** Tracks whether a rack-aware consumer reads a partition from the leader or from a preferred replica (KIP-392). */
export class ReadReplica {
  #follower: number | undefined
  #untilMs = 0

  /** Returns the follower to fetch from, or undefined to fetch from the leader. */
  follower(nowMs: number): number | undefined {
    if (nowMs >= this.#untilMs) this.#follower = undefined
    return this.#follower
  }

  /** Updates the state from a fetch response. `data` is undefined if there was no response. */
  answered(data: Pick<PartitionData, 'errorCode' | 'preferredReadReplica'> | undefined, nowMs: number): void {
    if (data?.errorCode !== ErrorCode.NONE) this.#follower = undefined
    else if (data.preferredReadReplica >= 0) {
      this.#follower = data.preferredReadReplica
      this.#untilMs = nowMs + LEASE_MS
    }
  }
}
