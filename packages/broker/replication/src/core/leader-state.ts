import {
  BrokerEpoch,
  invariant,
  type BrokerId,
  type LeaderEpoch,
  type Offset,
  type PartitionEpoch,
  isBarelyEnough,
  isEnoughInSync,
  type SiteRule
} from '@gregor/base'
import type { IsrChangeOutcome, IsrMember } from '@gregor/controller'
import type { DiskSpaceState } from '@gregor/log'
import { FollowerProgress } from './follower-progress.ts'
import { IsrState, type IsrProposal } from './isr-state.ts'
import type { FollowerLag } from './join-wait.ts'

/** The controller's decision that this broker becomes or remains the leader. */
export interface Leadership {
  readonly leaderEpoch: LeaderEpoch
  readonly partitionEpoch: PartitionEpoch
  readonly replicas: readonly BrokerId[]
  readonly isr: readonly BrokerId[]
  /** The replication factor, which caps `min.insync.replicas`. During a reassignment, `replicas` can be longer. */
  readonly requiredReplicas?: number
}

export interface LogPosition {
  readonly logEndOffset: Offset
  readonly nowMs: number
}

/** The offset range that a replica must have before it joins the ISR. */
export interface CommittedRange {
  /** The replica must have deleted all records below this offset, or they would reappear if it became the leader. */
  readonly logStartOffset: Offset
  readonly highWatermark: Offset
}

export interface BrokerDirectory {
  /** Returns the broker epoch from the metadata, or undefined if the broker is not registered. */
  epochOf(broker: BrokerId): BrokerEpoch | undefined
  /** Whether the broker may join an ISR: it is registered, not fenced and not shutting down. */
  isActive(broker: BrokerId): boolean
}

/** The leader's view of a partition in one epoch: the ISR, the followers' progress and the high watermark. */
export class LeaderState {
  readonly kind = 'leader'
  readonly #self: BrokerId
  readonly #followers = new Map<BrokerId, FollowerProgress>()
  #replicas: readonly BrokerId[]
  #requiredReplicas: number
  /** The partition epoch of the metadata that the replicas were taken from. */
  #replicasEpoch: number
  /** The high watermark waits for these followers. They are either in the maximal ISR or about to join it. */
  #gating: FollowerProgress[] = []
  /** The rule for `min.insync.racks`, if there is one. Every check of `min.insync.replicas` also applies this rule. */
  sites: SiteRule | undefined
  readonly isr: IsrState
  readonly leaderEpoch: LeaderEpoch
  /**
   * The log end offset when the leadership started. All records that earlier leaders acknowledged are below this
   * offset. The leader does not know the full committed range until the high watermark reaches this offset. Likewise, a
   * follower is not guaranteed to have all committed records until it reaches this offset. (P12, KIP-207)
   */
  epochStartOffset: Offset

  constructor(self: BrokerId, leadership: Leadership, position: LogPosition) {
    this.#self = self
    this.leaderEpoch = leadership.leaderEpoch
    this.epochStartOffset = position.logEndOffset
    this.#replicas = leadership.replicas
    this.#requiredReplicas = leadership.requiredReplicas ?? leadership.replicas.length
    this.#replicasEpoch = leadership.partitionEpoch
    this.isr = new IsrState(leadership, position.nowMs)
    this.#trackFollowers(position)
  }

  get replicas(): readonly BrokerId[] {
    return this.#replicas
  }

  /** How many replicas must be in sync for writes with acks=all. */
  neededInSync(minInsyncReplicas: number): number {
    return Math.min(minInsyncReplicas, this.#requiredReplicas)
  }

  #isEnough(members: readonly BrokerId[], minInsyncReplicas: number): boolean {
    return isEnoughInSync(members, this.neededInSync(minInsyncReplicas), this.sites)
  }

  get requiredReplicas(): number {
    return this.#requiredReplicas
  }

  follower(broker: BrokerId): FollowerProgress | undefined {
    return this.#followers.get(broker)
  }

  /**
   * An AlterPartition response may arrive before the metadata of the same partition epoch. That metadata must still be
   * applied, because the ISR change may have completed a reassignment, which the response does not show.
   */
  isNewMetadata({ partitionEpoch }: Leadership): boolean {
    return partitionEpoch > this.#replicasEpoch && partitionEpoch >= this.isr.partitionEpoch
  }

  /** Applies a change to the replicas or the ISR within this epoch. Older metadata is ignored. */
  applyMetadata(leadership: Leadership, position: LogPosition): boolean {
    invariant(leadership.leaderEpoch === this.leaderEpoch, 'the metadata must be for the current leader epoch', {
      ...leadership
    })
    if (!this.isNewMetadata(leadership)) return false
    this.isr.applyMetadata(leadership, position.nowMs)
    this.#replicasEpoch = leadership.partitionEpoch
    this.#replicas = leadership.replicas
    this.#requiredReplicas = leadership.requiredReplicas ?? leadership.replicas.length
    this.#trackFollowers(position)
    return true
  }

  /** Resets the progress of all followers. Called when a mirror's log is being truncated. */
  restartAt(position: LogPosition): void {
    this.epochStartOffset = position.logEndOffset
    this.#followers.clear()
    this.#trackFollowers(position)
  }

  /** Whether all committed records are below the high watermark. If not, the latest offset is unknown. (P12, B20) */
  knowsCommitted(highWatermark: Offset): boolean {
    return highWatermark >= this.epochStartOffset
  }

  beforeAppend(position: LogPosition): void {
    for (const follower of this.#followers.values()) follower.beforeAppend(position.logEndOffset, position.nowMs)
  }

  /**
   * Returns the offset up to which all members of the maximal ISR, including this broker, have flushed. Returns
   * undefined if a member has not reported yet or if too few replicas are in sync. The high watermark must not advance
   * in either case. The minimum ISR condition makes it safe to elect an eligible leader replica from outside the ISR
   * (KIP-966).
   */
  committedEnd(ownFlushedOffset: Offset, minInsyncReplicas: number): Offset | undefined {
    if (this.isUnderMinIsr(minInsyncReplicas)) return undefined
    let end = ownFlushedOffset
    for (const follower of this.#gating) if (follower.flushedOffset < end) end = follower.flushedOffset
    return end < 0 ? undefined : end
  }

  /** Returns the lowest log start offset of any active replica. Inactive replicas adopt it before they rejoin. */
  lowWatermark(ownStartOffset: Offset, brokers: BrokerDirectory): Offset {
    let low = ownStartOffset
    for (const [broker, { logStartOffset }] of this.#followers) {
      if (logStartOffset < low && brokers.isActive(broker)) low = logStartOffset
    }
    return low
  }

  /** Whether the ISR fails to satisfy min.insync.replicas (capped at the replication factor) or min.insync.racks. */
  isUnderMinIsr(minInsyncReplicas: number): boolean {
    return !this.#isEnough(this.isr.current, minInsyncReplicas)
  }

  /**
   * Whether too few members of the ISR were connected during the last `graceMs`. If so, a write
   * with acks=all is certain to time out. The ISR may still list the disconnected members, because the controller may
   * be down or may not have removed them yet.
   */
  isOutOfReach(minInsyncReplicas: number, nowMs: number, graceMs: number): boolean {
    let reached = this.isr.current
    for (const broker of this.isr.current) {
      const follower = this.#followers.get(broker)
      if (follower === undefined || follower.attached || nowMs - follower.detachedMs <= graceMs) continue
      reached = reached.filter((other) => other !== broker)
    }
    return !this.#isEnough(reached, minInsyncReplicas)
  }

  /**
   * Returns false if the controller may have fenced this leader and elected another replica. The new leader could then
   * have records that this broker has not seen. The controller could have elected a disconnected in-sync follower. If
   * the ISR is below min.insync.replicas, it could also have elected a former ISR member (KIP-966).
   */
  isInContact(minInsyncReplicas: number): boolean {
    if (this.isUnderMinIsr(minInsyncReplicas)) return false
    return this.isr.current.every((broker) => this.#followers.get(broker)?.attached ?? true)
  }

  /** Whether writes are accepted, but would be rejected after the loss of a single replica. */
  isAtMinIsr(minInsyncReplicas: number): boolean {
    return isBarelyEnough(this.isr.current, this.neededInSync(minInsyncReplicas), this.sites)
  }

  isUnderReplicated(): boolean {
    return this.isr.current.length < this.#replicas.length
  }

  /** Whether any ISR member is lagging and will be removed unless it catches up. */
  hasLaggingFollowers(logEndOffset: Offset): boolean {
    return this.#gating.some((follower) => follower.flushedOffset < logEndOffset)
  }

  /** Proposes an ISR without the followers that have lagged for too long. */
  proposeShrink(
    position: LogPosition,
    lagTimeMaxMs: number,
    brokers: BrokerDirectory,
    self: IsrMember
  ): IsrProposal | undefined {
    if (this.isr.proposal !== undefined) return undefined
    const staying = this.isr.current.filter(
      (broker) =>
        broker === this.#self ||
        this.#followers.get(broker)?.isCaughtUp(position.logEndOffset, position.nowMs, lagTimeMaxMs) === true
    )
    if (staying.length === this.isr.current.length) return undefined
    return this.#propose('shrink', staying, this.#membersOf(staying, brokers, self))
  }

  /** Proposes an ISR without the unreachable followers, provided that enough replicas remain for writes. */
  proposeRemoval(
    lost: readonly BrokerId[],
    minInsyncReplicas: number,
    brokers: BrokerDirectory,
    self: IsrMember
  ): IsrProposal | undefined {
    if (this.isr.proposal !== undefined) return undefined
    const staying = this.isr.current.filter((broker) => !lost.includes(broker))
    if (staying.length === this.isr.current.length || !this.#isEnough(staying, minInsyncReplicas)) {
      return undefined
    }
    return this.#propose('shrink', staying, this.#membersOf(staying, brokers, self))
  }

  /**
   * Whether the leader has lost contact with all of its in-sync followers, and there are enough of those followers to
   * accept writes without the leader.
   */
  isOutnumbered(lost: readonly BrokerId[], minInsyncReplicas: number): boolean {
    if (lost.length !== this.isr.current.length - 1) return false
    return !this.#isEnough([this.#self], minInsyncReplicas) && this.#isEnough(lost, minInsyncReplicas)
  }

  /** Makes the high watermark wait for a nearly in-sync follower. Returns true if this call started the wait. */
  awaitJoin(broker: BrokerId, lag: Omit<FollowerLag, 'lagMs'>, brokers: BrokerDirectory): boolean {
    const follower = this.#followers.get(broker)
    if (follower === undefined || this.isr.includes(broker) || !follower.attached || follower.lacksRoom) return false
    if (!brokers.isActive(broker) || brokers.epochOf(broker) !== follower.brokerEpoch) return false
    if (!follower.joinWait.begin({ ...lag, lagMs: follower.lagMs(lag.nowMs) })) return false
    this.#gate()
    return true
  }

  /** Stops waiting for followers that did not catch up in time. Returns true if the leader still waits for others. */
  expireJoins(nowMs: number): boolean {
    for (const follower of this.#gating) if (follower.isJoining) follower.joinWait.expire(nowMs)
    this.#gate()
    return this.#gating.some(({ isJoining }) => isJoining)
  }

  waitsFor(broker: BrokerId): boolean {
    return this.isr.includes(broker) || this.#followers.get(broker)?.isJoining === true
  }

  /** Returns the current ISR in the format used in requests to the controller. */
  members(brokers: BrokerDirectory, self: IsrMember): readonly IsrMember[] {
    return this.#membersOf(this.isr.current, brokers, self)
  }

  /**
   * Proposes adding followers to the ISR. To qualify, a follower must have every record that is or may be committed,
   * and it must no longer hold any deleted records. In addition, the broker epoch that it reported must match the epoch
   * in the metadata.
   */
  proposeExpand(committed: CommittedRange, brokers: BrokerDirectory, self: IsrMember): IsrProposal | undefined {
    if (this.isr.proposal !== undefined || !this.isUnderReplicated()) return undefined
    const joining = this.#replicas.filter((broker) => this.#mayJoin(broker, committed, brokers))
    if (joining.length === 0) return undefined
    const wanted = [...this.isr.current, ...joining]
    return this.#propose('expand', wanted, this.#membersOf(wanted, brokers, self))
  }

  /**
   * Returns the ISR to request when this broker hands over leadership because of low disk space. This is normally the
   * current ISR. However, the disk may be so full that this broker cannot even be a follower. In that case, the broker
   * is left out of the ISR, provided that enough other replicas are in sync.
   */
  successors(
    room: DiskSpaceState,
    minInsyncReplicas: number,
    brokers: BrokerDirectory,
    self: IsrMember
  ): readonly IsrMember[] {
    const others = this.isr.current.filter((broker) => broker !== this.#self)
    const leaves = room === 'full' && this.#isEnough(others, minInsyncReplicas)
    return this.#membersOf(leaves ? others : this.isr.current, brokers, self)
  }

  /** A cheap precheck for `proposeExpand`. It runs on every acknowledgement. */
  mayWantToJoin(broker: BrokerId): boolean {
    return this.isr.proposal === undefined && !this.isr.current.includes(broker)
  }

  /**
   * Whether this leader and the controller disagree about the ISR in the controller's response. The leader considers it
   * large enough to commit records, but the controller considers it too small and keeps eligible leader replicas. This
   * means that the leader has not yet seen an increase in the minimum ISR or a change of a broker's rack.
   */
  hasOutdatedMinimum({ isr, elr }: IsrChangeOutcome, minInsyncReplicas: number): boolean {
    return elr.length > 0 && this.#isEnough(isr, minInsyncReplicas)
  }

  applyOutcome(outcome: IsrChangeOutcome, { nowMs }: Pick<LogPosition, 'nowMs'>): ReturnType<IsrState['applyOutcome']> {
    const result = this.isr.applyOutcome(outcome, this.leaderEpoch, nowMs)
    this.#gate()
    return result
  }

  #mayJoin(broker: BrokerId, { highWatermark, logStartOffset }: CommittedRange, brokers: BrokerDirectory): boolean {
    if (broker === this.#self || this.isr.current.includes(broker)) return false
    const follower = this.#followers.get(broker)
    if (follower === undefined || !follower.attached) return false
    return (
      follower.flushedOffset >= Math.max(highWatermark, this.epochStartOffset) &&
      follower.logStartOffset >= logStartOffset &&
      brokers.isActive(broker) &&
      brokers.epochOf(broker) === follower.brokerEpoch
    )
  }

  /** Uses the broker epoch that each broker reported to this leader, or else the one in the metadata (KIP-903, B21). */
  #membersOf(wanted: readonly BrokerId[], brokers: BrokerDirectory, self: IsrMember): readonly IsrMember[] {
    return wanted.map((brokerId) => {
      if (brokerId === this.#self) return self
      const heard = this.#followers.get(brokerId)
      const brokerEpoch = heard !== undefined && heard.brokerEpoch >= 0 ? heard.brokerEpoch : brokers.epochOf(brokerId)
      return { brokerId, brokerEpoch: brokerEpoch ?? BrokerEpoch(-1) }
    })
  }

  #propose(kind: IsrProposal['kind'], isr: readonly BrokerId[], members: readonly IsrMember[]): IsrProposal {
    const proposal = this.isr.propose({ kind, isr, members })
    this.#gate()
    return proposal
  }

  #trackFollowers({ logEndOffset, nowMs }: LogPosition): void {
    for (const broker of this.#followers.keys()) if (!this.#replicas.includes(broker)) this.#followers.delete(broker)
    for (const broker of this.#replicas) {
      if (broker === this.#self || this.#followers.has(broker)) continue
      // A follower in the ISR gets a grace period in which to send its first report. Followers outside the ISR have to
      // catch up first.
      const caughtUpMs = this.isr.current.includes(broker) ? nowMs : Number.NEGATIVE_INFINITY
      this.#followers.set(broker, new FollowerProgress({ caughtUpMs, logEndOffset, nowMs }))
    }
    this.#gate()
  }

  #gate(): void {
    this.#gating = []
    for (const broker of this.isr.maximal) {
      if (broker === this.#self) continue
      const follower = this.#followers.get(broker)
      invariant(follower !== undefined, 'every ISR member must be a replica', { broker, replicas: this.#replicas })
      this.#gating.push(follower)
      if (follower.isJoining) follower.joinWait.end()
    }
    for (const follower of this.#followers.values()) if (follower.isJoining) this.#gating.push(follower)
  }
}
