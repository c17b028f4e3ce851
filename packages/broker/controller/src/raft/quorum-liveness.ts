import { BrokerId, type Clock } from '@gregor/base'
import type { FailureDetector } from '@gregor/rpc'
import { noNode, type NodeId, type RaftMessage, type SoftState } from 'raft-ts'

/**
 * The member that a message originally came from. This differs from the sender if a voter relays the leader's message.
 */
export function originOf(message: RaftMessage): NodeId {
  return message.type === 'append' || message.type === 'heartbeat' ? (message.leader ?? message.from) : message.from
}

/**
 * A follower expects regular messages from its leader or relay. A leader expects them from every member that it sends
 * to.
 */
export class QuorumLiveness {
  readonly #clock: Clock
  readonly #detector: FailureDetector
  readonly #heardMs = new Map<NodeId, number>()
  /** The requests since each member's last response. `isClear` is false if an earlier request may be unanswered. */
  readonly #asked = new Map<NodeId, { count: number; atMs: number; isClear: boolean }>()
  /**
   * The learners that respond through a relay. They do not contact the leader directly, so their silence does not mean
   * that they are slow.
   */
  readonly #relayed = new Set<NodeId>()
  readonly #lost = new Set<NodeId>()
  #awaited: SoftState = { leaderId: noNode, role: 'follower', term: 0 }

  constructor(clock: Clock, detector: FailureDetector) {
    this.#clock = clock
    this.#detector = detector
  }

  /** Updates the set of members that are expected to send messages regularly. */
  roleChanged(soft: SoftState): void {
    this.#awaited = soft
    this.#heardMs.clear()
    this.#relayed.clear()
  }

  sent({ to, type }: RaftMessage): void {
    if (this.#relayed.delete(to)) this.#heardMs.set(to, this.#clock.monotonicMs())
    // A member responds to these messages without writing to its disk, so they measure the round trip.
    if (type !== 'heartbeat' && type !== 'preVote') return
    const { count = 0, isClear = true } = this.#asked.get(to) ?? {}
    this.#asked.set(to, { count: count + 1, atMs: this.#clock.monotonicMs(), isClear })
  }

  #measure(member: NodeId): void {
    const asked = this.#asked.get(member)
    if (asked === undefined) return
    const nowMs = this.#clock.monotonicMs()
    if (asked.count === 1 && asked.isClear) this.#detector.measured(BrokerId(member), nowMs - asked.atMs, nowMs)
    asked.isClear = asked.count === 1
    asked.count = 0
  }

  lost(member: NodeId): void {
    this.#lost.add(member)
  }

  /** Whether the connection to a member has broken since its last message. */
  isLost(member: NodeId): boolean {
    return this.#lost.has(member)
  }

  heard(message: RaftMessage): void {
    const { from, type } = message
    this.#lost.delete(from)
    if (type === 'heartbeatResponse' || type === 'preVoteResponse') this.#measure(from)
    const { role, leaderId } = this.#awaited
    if (role !== 'leader' && originOf(message) !== leaderId) return
    // A follower receives from only one node (the leader or a relay) at a time, so stop expecting messages from the
    // previous one.
    if (role !== 'leader' && !this.#heardMs.has(from)) this.#heardMs.clear()
    if (message.type === 'heartbeatResponse') for (const { id } of message.relayed ?? []) this.#relayed.add(id)
    const nowMs = this.#clock.monotonicMs()
    const gapMs = nowMs - (this.#heardMs.get(from) ?? nowMs)
    this.#heardMs.set(from, nowMs)
    this.#detector.heard(BrokerId(from), { gapMs, nowMs })
    if (type === 'heartbeatResponse' || type === 'appendResponse') this.#detector.answered(BrokerId(from), nowMs)
  }

  /** The factor by which this member extends a timeout of `usualMs`. */
  timeoutFactor(usualMs: number): number {
    const nowMs = this.#clock.monotonicMs()
    const factorOf = (member: BrokerId): number =>
      this.#detector.slowness(member, nowMs) + this.#detector.marginMs(member) / usualMs
    return Math.max(1, ...Array.from(this.#heardMs.keys(), (member) => factorOf(BrokerId(member))))
  }
}
