import { SizedQueue } from './sized-queue.ts'
import { type NodeId, noNode, type ProgressState } from './types.ts'

export interface FlowLimits {
  readonly inflightMessagesMax: number
  readonly inflightBytesMax: number
}

/**
 * The leader's view of a member. The mode determines how the leader replicates to the member:
 * - `probe`: the point where the logs diverge is unknown, so one append is sent at a time until one is accepted.
 * - `replicate`: appends are pipelined without waiting for responses, within the limits.
 * - `snapshot`: nothing is sent until the snapshot is reported or acknowledged.
 *
 * Invariant: match < next.
 */
export class Progress {
  state: ProgressState = 'probe'
  /** The member's durable log matches the leader's log up to this index. */
  match = 0
  next: number
  /** Index of the snapshot in flight, or 0 if there is none. */
  pendingSnapshot = 0
  /** If true, no appends are sent until the member responds to an append or a heartbeat. */
  paused = false
  /** True if the member has responded since the last quorum check. New members start out as active. */
  active = true
  ticksSinceHeard = 0
  /**
   * The voter that currently relays to this learner, or noNode. While a relay is set, the leader sends the learner
   * nothing.
   */
  relay: NodeId = noNode
  /** The latest read round that the member has acknowledged. */
  readRound = 0
  /** The highest commit index sent to the member. */
  private sentCommit = 0
  private readonly inflight = new SizedQueue()
  private readonly limits: FlowLimits

  constructor(next: number, limits: FlowLimits) {
    this.next = next
    this.limits = limits
  }

  heard(): void {
    this.active = true
    this.ticksSinceHeard = 0
  }

  becomeProbe(): void {
    this.next = Math.max(this.match, this.pendingSnapshot) + 1
    this.enter('probe')
  }

  becomeReplicate(): void {
    this.next = this.match + 1
    this.enter('replicate')
  }

  becomeSnapshot(index: number): void {
    this.enter('snapshot')
    this.pendingSnapshot = index
    this.next = index + 1
    this.sentCommit = index
  }

  private enter(state: ProgressState): void {
    this.state = state
    this.paused = false
    this.pendingSnapshot = 0
    this.inflight.clear()
    this.sentCommit = Math.min(this.sentCommit, this.next - 1)
  }

  isPaused(): boolean {
    return this.paused || this.state === 'snapshot' || this.relay !== noNode
  }

  /** Whether an in-flight limit has been reached. If so, only empty appends may be sent. */
  isFull(): boolean {
    const { inflightMessagesMax, inflightBytesMax } = this.limits
    return this.inflight.count >= inflightMessagesMax || this.inflight.bytes >= inflightBytesMax
  }

  /** Notes that an append with `count` entries was sent. */
  sent(append: { readonly count: number; readonly bytes: number; readonly commit: number }): void {
    this.sentCommit = append.commit
    if (this.state === 'probe') {
      this.paused = true
      return
    }
    if (append.count > 0) {
      this.next += append.count
      this.inflight.add(this.next - 1, append.bytes)
    }
    this.paused = this.isFull()
  }

  recordSentCommit(commit: number): void {
    this.sentCommit = Math.max(this.sentCommit, commit)
  }

  /** Whether sending `commit` now could advance the member's commit index. */
  canSendCommit(commit: number): boolean {
    return commit > this.sentCommit && this.sentCommit < this.next - 1
  }

  /** Notes that the member has accepted the entries up to `index`. Returns false if this was already known. */
  accepted(index: number): boolean {
    if (index < this.match || (index === this.match && this.state !== 'probe')) return false
    this.match = index
    this.next = Math.max(this.next, index + 1)
    this.paused = false
    return true
  }

  freeInflight(): void {
    this.inflight.freeUpTo(this.match)
  }

  /**
   * Handles an append that the member rejected. `refused` is the index of the entry just before the appended entries
   * (prevIndex). The member's log may match the leader's log up to index `hint`. Returns false if the rejection is a
   * stale response to an older append.
   */
  rejected(refused: number, hint: number): boolean {
    if (refused === this.match && refused > 0 && this.state !== 'snapshot')
      return this.lostItsLog(Math.min(hint, refused - 1))
    if (this.state === 'replicate') {
      if (refused < this.match) return false
      this.becomeProbe()
      return true
    }
    if (this.next - 1 !== refused) return false
    this.next = Math.max(Math.min(refused, hint + 1), this.match + 1)
    this.sentCommit = Math.min(this.sentCommit, this.next - 1)
    this.paused = false
    return true
  }

  /**
   * If a member rejects entries that it previously acknowledged, it has lost part or all of its log. Committed entries
   * stay committed, but the member does not count toward a quorum until it acknowledges those entries again (see
   * KAFKA-12181).
   */
  private lostItsLog(hint: number): boolean {
    this.match = 0
    this.pendingSnapshot = 0
    this.becomeProbe()
    this.next = hint + 1
    return true
  }
}
