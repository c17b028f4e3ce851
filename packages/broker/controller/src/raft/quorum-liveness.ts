import { BrokerId, type Clock } from '@gregor/base'
import type { FailureDetector } from '@gregor/rpc'
import { noNode, type NodeId, type RaftMessage, type SoftState } from 'raft-ts'

/** A follower expects to hear regularly from its leader, and a leader from all other members. */
export class QuorumLiveness {
  readonly #clock: Clock
  readonly #detector: FailureDetector
  readonly #heardMs = new Map<NodeId, number>()
  #awaited: SoftState = { leaderId: noNode, role: 'follower', term: 0 }

  constructor(clock: Clock, detector: FailureDetector) {
    this.#clock = clock
    this.#detector = detector
  }

  /** Updates the set of members that are expected to send messages regularly. */
  roleChanged(soft: SoftState): void {
    this.#awaited = soft
    this.#heardMs.clear()
  }

  heard({ from, type }: RaftMessage): void {
    const { role, leaderId } = this.#awaited
    if (role !== 'leader' && from !== leaderId) return
    const nowMs = this.#clock.monotonicMs()
    const gapMs = nowMs - (this.#heardMs.get(from) ?? nowMs)
    this.#heardMs.set(from, nowMs)
    this.#detector.heard(BrokerId(from), { gapMs, nowMs })
    if (type === 'heartbeatResponse' || type === 'appendResponse') this.#detector.answered(BrokerId(from), nowMs)
  }

  /** The factor by which this member extends its timeouts. */
  timeoutFactor(): number {
    const nowMs = this.#clock.monotonicMs()
    const slowness = Array.from(this.#heardMs.keys(), (member) => this.#detector.slowness(BrokerId(member), nowMs))
    return Math.max(1, ...slowness)
  }
}
