import { BrokerEpoch, invariant, type BrokerId, type LeaderEpoch, type Offset, type PartitionEpoch } from '@gregor/base'
import type { IsrChangeOutcome, IsrMember } from '@gregor/controller'
import type { DiskSpaceState } from '@gregor/log'
import { FollowerProgress } from './follower-progress.ts'
import { IsrState, type IsrProposal } from './isr-state.ts'
import type { FollowerLag } from './join-wait.ts'

/** The controller's decision that makes, or keeps, this broker the leader. */
export interface Leadership {
  readonly leaderEpoch: LeaderEpoch
  readonly partitionEpoch: PartitionEpoch
  readonly replicas: readonly BrokerId[]
  readonly isr: readonly BrokerId[]
  /** How many replicas count for `min.insync.replicas`; default: all. A partition that moves has more than that. */
  readonly requiredReplicas?: number
}

/** The end of the log at some time. */
export interface LogPosition {
  readonly logEndOffset: Offset
  readonly nowMs: number
}

/** What a replica must have before it enters the ISR. */
export interface CommittedRange {
  /** The replica must have deleted everything below, so that nothing comes back when it leads. */
  readonly logStartOffset: Offset
  readonly highWatermark: Offset
}

/** What a leader asks about other brokers. */
export interface BrokerDirectory {
  /** Epoch of the registration in the metadata; undefined when there is none. */
  epochOf(broker: BrokerId): BrokerEpoch | undefined
  /** Registered, not fenced, and not about to shut down: may (re)enter an ISR. */
  isActive(broker: BrokerId): boolean
}

/**
 * A partition as its leader sees it in one leader epoch: which replicas are in sync, how far each follower is, and the high
 * watermark that follows from that.
 */
export class LeaderState {
  readonly kind = 'leader'
  readonly #self: BrokerId
  readonly #followers = new Map<BrokerId, FollowerProgress>()
  #replicas: readonly BrokerId[]
  #requiredReplicas: number
  /** The followers that the high watermark waits for: the maximal ISR without this broker, and those about to join. */
  #gating: FollowerProgress[] = []
  readonly isr: IsrState
  readonly leaderEpoch: LeaderEpoch
  /**
   * The end of the log when the leadership began. Everything that was ever acknowledged is below it. Until the high watermark
   * reaches it, the leader does not know all that is committed; a follower has all of it only from here on. (P12, KIP-207)
   */
  readonly epochStartOffset: Offset

  constructor(self: BrokerId, leadership: Leadership, position: LogPosition) {
    this.#self = self
    this.leaderEpoch = leadership.leaderEpoch
    this.epochStartOffset = position.logEndOffset
    this.#replicas = leadership.replicas
    this.#requiredReplicas = leadership.requiredReplicas ?? leadership.replicas.length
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

  /** How many replicas count for `min.insync.replicas`. */
  get requiredReplicas(): number {
    return this.#requiredReplicas
  }

  follower(broker: BrokerId): FollowerProgress | undefined {
    return this.#followers.get(broker)
  }

  /** The controller changed the replicas or the ISR within this epoch; older metadata is ignored. */
  applyMetadata(leadership: Leadership, position: LogPosition): boolean {
    invariant(leadership.leaderEpoch === this.leaderEpoch, 'the metadata must be for the current leader epoch', {
      ...leadership
    })
    if (!this.isr.applyMetadata(leadership, position.nowMs)) return false
    this.#replicas = leadership.replicas
    this.#requiredReplicas = leadership.requiredReplicas ?? leadership.replicas.length
    this.#trackFollowers(position)
    return true
  }

  /**
   * Whether everything that is committed lies below the high watermark. Before that, the leader does not know the latest
   * offset. (P12, B20)
   */
  knowsCommitted(highWatermark: Offset): boolean {
    return highWatermark >= this.epochStartOffset
  }

  beforeAppend(position: LogPosition): void {
    for (const follower of this.#followers.values()) follower.beforeAppend(position.logEndOffset, position.nowMs)
  }

  /**
   * The offset up to which every member of the maximal ISR, this broker included, has flushed. Undefined when the high watermark
   * must not move: too few replicas are in sync (KIP-966: eligible leaders outside the ISR rely on that), or a member has not
   * reported yet.
   */
  committedEnd(ownFlushedOffset: Offset, minInsyncReplicas: number): Offset | undefined {
    if (this.isUnderMinIsr(minInsyncReplicas)) return undefined
    let end = ownFlushedOffset
    for (const follower of this.#gating) if (follower.flushedOffset < end) end = follower.flushedOffset
    return end < 0 ? undefined : end
  }

  /**
   * No replica has records below this offset. Replicas on inactive brokers do not count: they take over the log start before
   * they are in sync again.
   */
  lowWatermark(ownStartOffset: Offset, brokers: BrokerDirectory): Offset {
    let low = ownStartOffset
    for (const [broker, { logStartOffset }] of this.#followers) {
      if (logStartOffset < low && brokers.isActive(broker)) low = logStartOffset
    }
    return low
  }

  /** Whether fewer replicas are in sync than min.insync.replicas, or than there are replicas if that is less. */
  isUnderMinIsr(minInsyncReplicas: number): boolean {
    return this.isr.current.length < this.neededInSync(minInsyncReplicas)
  }

  /**
   * Whether fewer members of the ISR than min.insync.replicas are connected, or were until `graceMs` ago. The controller may not
   * have removed the others yet, or may itself be gone: a write with acks=all could only time out.
   */
  isOutOfReach(minInsyncReplicas: number, nowMs: number, graceMs: number): boolean {
    let reached = 0
    for (const broker of this.isr.current) {
      const follower = this.#followers.get(broker)
      if (follower === undefined || follower.attached || nowMs - follower.detachedMs <= graceMs) reached++
    }
    return reached < this.neededInSync(minInsyncReplicas)
  }

  /**
   * False if the controller may have fenced this leader and elected another replica, which may have records that this leader does not
   * know: an in-sync follower that is not connected or, with fewer in sync than min.insync.replicas, one that was before (KIP-966).
   */
  isInContact(minInsyncReplicas: number): boolean {
    if (this.isUnderMinIsr(minInsyncReplicas)) return false
    return this.isr.current.every((broker) => this.#followers.get(broker)?.attached ?? true)
  }

  isAtMinIsr(minInsyncReplicas: number): boolean {
    return this.isr.current.length === this.neededInSync(minInsyncReplicas)
  }

  isUnderReplicated(): boolean {
    return this.isr.current.length < this.#replicas.length
  }

  /** Whether a member of the ISR is behind, and so leaves it if that lasts. */
  hasLaggingFollowers(logEndOffset: Offset): boolean {
    return this.#gating.some((follower) => follower.flushedOffset < logEndOffset)
  }

  /** Removes followers from the ISR that have been behind for too long. */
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

  /** Removes followers from the ISR that the leader cannot reach, if enough replicas remain for writes. */
  proposeRemoval(
    lost: readonly BrokerId[],
    minInsyncReplicas: number,
    brokers: BrokerDirectory,
    self: IsrMember
  ): IsrProposal | undefined {
    if (this.isr.proposal !== undefined) return undefined
    const staying = this.isr.current.filter((broker) => !lost.includes(broker))
    if (staying.length === this.isr.current.length || staying.length < this.neededInSync(minInsyncReplicas)) {
      return undefined
    }
    return this.#propose('shrink', staying, this.#membersOf(staying, brokers, self))
  }

  /** Whether the leader has lost all in-sync followers, and these are enough for writes without it. */
  isOutnumbered(lost: readonly BrokerId[], minInsyncReplicas: number): boolean {
    const needed = this.neededInSync(minInsyncReplicas)
    return needed > 1 && lost.length >= needed && lost.length === this.isr.current.length - 1
  }

  /** Makes the high watermark wait for a follower outside the ISR, if that is close enough. Returns whether the wait began. */
  awaitJoin(broker: BrokerId, lag: Omit<FollowerLag, 'lagMs'>, brokers: BrokerDirectory): boolean {
    const follower = this.#followers.get(broker)
    if (follower === undefined || this.isr.includes(broker) || !follower.attached || follower.lacksRoom) return false
    if (!brokers.isActive(broker) || brokers.epochOf(broker) !== follower.brokerEpoch) return false
    if (!follower.joinWait.begin({ ...lag, lagMs: follower.lagMs(lag.nowMs) })) return false
    this.#gate()
    return true
  }

  /** Ends waits for followers that did not arrive in time. Returns whether any wait is left. */
  expireJoins(nowMs: number): boolean {
    for (const follower of this.#gating) if (follower.isJoining) follower.joinWait.expire(nowMs)
    this.#gate()
    return this.#gating.some(({ isJoining }) => isJoining)
  }

  /** Whether the high watermark waits for this follower. */
  waitsFor(broker: BrokerId): boolean {
    return this.isr.includes(broker) || this.#followers.get(broker)?.isJoining === true
  }

  /** The current ISR, as a request to the controller names it. */
  members(brokers: BrokerDirectory, self: IsrMember): readonly IsrMember[] {
    return this.#membersOf(this.isr.current, brokers, self)
  }

  /**
   * Adds followers to the ISR that have everything that is, or may be, committed, and nothing that was deleted. The metadata
   * must have the same registration of their brokers.
   */
  proposeExpand(committed: CommittedRange, brokers: BrokerDirectory, self: IsrMember): IsrProposal | undefined {
    if (this.isr.proposal !== undefined || !this.isUnderReplicated()) return undefined
    const joining = this.#replicas.filter((broker) => this.#mayJoin(broker, committed, brokers))
    if (joining.length === 0) return undefined
    const wanted = [...this.isr.current, ...joining]
    return this.#propose('expand', wanted, this.#membersOf(wanted, brokers, self))
  }

  /**
   * The replicas that stay in sync when another one leads because the disk of this one has no room: all of them, or those with
   * room if this one cannot even follow and enough others are in sync.
   */
  successors(
    room: DiskSpaceState,
    minInsyncReplicas: number,
    brokers: BrokerDirectory,
    self: IsrMember
  ): readonly IsrMember[] {
    const others = this.isr.current.filter((broker) => broker !== this.#self)
    const leaves = room === 'full' && others.length >= this.neededInSync(minInsyncReplicas)
    return this.#membersOf(leaves ? others : this.isr.current, brokers, self)
  }

  /** The cheap part of `proposeExpand`, for every acknowledgement. */
  mayWantToJoin(broker: BrokerId): boolean {
    return this.isr.proposal === undefined && !this.isr.current.includes(broker)
  }

  /** The controller's answer to the proposal under way. */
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

  /** Names each broker with the epoch under which it reported here, or else with that of the metadata. (KIP-903, B21) */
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
      // A member of the ISR gets time to report. The others have to catch up first.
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
