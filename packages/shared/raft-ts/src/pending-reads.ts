import type { NodeId } from './types.ts'

/**
 * A read that is waiting for this member to confirm that it was still the leader at the time the read arrived (thesis
 * §6.4).
 */
export interface PendingRead {
  readonly from: NodeId
  readonly context: number
  /** The log must be applied up to this index before the read can be served. */
  readonly index: number
  /** The read is confirmed once a quorum has responded to this heartbeat round. */
  readonly round: number
}

/**
 * A leader's pending reads, in arrival order. The next heartbeat round confirms all reads that have arrived since the
 * previous round, so a single exchange serves many reads.
 */
export class PendingReads {
  /** The last heartbeat round that was sent. */
  round = 0
  private queue: PendingRead[] = []

  get count(): number {
    return this.queue.length
  }

  add(read: Omit<PendingRead, 'round'>): void {
    this.queue.push({ ...read, round: this.round + 1 })
  }

  /** Whether any reads are waiting for a heartbeat round that has not been sent yet. */
  needsRound(): boolean {
    return (this.queue.at(-1)?.round ?? 0) > this.round
  }

  /** Removes and returns the reads whose round is at most `round` and whose index is at most `committed`. */
  take(confirmed: { readonly round: number; readonly committed: number }): readonly PendingRead[] {
    const end = this.queue.findIndex((read) => read.round > confirmed.round || read.index > confirmed.committed)
    return this.queue.splice(0, end === -1 ? this.queue.length : end)
  }

  takeAll(): readonly PendingRead[] {
    return this.queue.splice(0)
  }
}
