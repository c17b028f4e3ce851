import { ErrorCode } from '@gregor/protocol'
import type { PartitionData } from '@gregor/protocol/messages/fetch'

/** Real clients ask the leader again after five minutes, which is longer than a run. */
const LEASE_MS = 500

/** Where a reader with a rack reads one partition: at its leader, or at the follower that the leader has named (KIP-392). */
export class ReadReplica {
  #follower: number | undefined
  #untilMs = 0

  /** The follower to ask; undefined = the leader. */
  follower(nowMs: number): number | undefined {
    if (nowMs >= this.#untilMs) this.#follower = undefined
    return this.#follower
  }

  /** Takes over what was answered; undefined = nothing was. */
  answered(data: Pick<PartitionData, 'errorCode' | 'preferredReadReplica'> | undefined, nowMs: number): void {
    if (data?.errorCode !== ErrorCode.NONE) this.#follower = undefined
    else if (data.preferredReadReplica >= 0) {
      this.#follower = data.preferredReadReplica
      this.#untilMs = nowMs + LEASE_MS
    }
  }
}
