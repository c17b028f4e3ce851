import {
  err,
  invariant,
  Offset,
  SparseMap,
  SparseSet,
  type BrokerId,
  type LeaderEpoch,
  type PartitionIndex,
  type Result,
  type TopicId
} from '@gregor/base'
import type { IsrMember } from '@gregor/controller'
import type { AppendedBatch, AppendRefusal, LogConfig, LogIdentity, LogProgress, PartitionLog } from '@gregor/log'
import { smallerFactor } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { ReplicationContext } from './context.ts'
import type { IsrProposal } from './core/isr-state.ts'
import type { LeaderState, LogPosition } from './core/leader-state.ts'
import { explainMinIsr } from './core/min-isr.ts'
import { OffsetWaits } from './core/offset-waits.ts'
import { PartitionState, type PartitionMetadata } from './core/partition-state.ts'
import type { AlterPartitionManager } from './isr/alter-partition-manager.ts'
import type { IsrChecks } from './isr/isr-checks.ts'
import { HandOver } from './isr/hand-over.ts'
import { IsrUpdate } from './isr/isr-update.ts'
import { isolationOf, lostAmong } from './isr/lost-followers.ts'
import { StepDown } from './isr/step-down.ts'
import type { TopicMeters } from './metrics/replication-metrics.ts'
import type { AppendEntry, AppendRequest, Isolation, LeadershipEvent } from './types.ts'

/** Pushes a led partition to one follower. */
export interface FollowerSession {
  readonly leaderEpoch: LeaderEpoch
  /** New records, or a new log start. */
  wake(): void
  /** Only the high watermark moved: that may wait a moment for records to travel with. */
  wakeForHighWatermark(): void
  /** The leadership that it was part of is over. */
  end(): void
}

/** Copies partitions from their leaders to this broker. */
export interface ReplicaFetcher {
  follow(partition: Partition): void
  unfollow(partition: Partition): void
  /** More of the partition is durable here, which its leader has to know. */
  acknowledge(partition: Partition): void
  /** Whether the leader has found the log equal to its own, and pushes what it appends. */
  isFollowing(partition: Partition): boolean
}

/** A fetch that waits for records of the partition. */
export interface FetchWatcher {
  /** There may be more to read. */
  moved(partition: Partition): void
  /** This broker has left the role in which the fetch began to wait. */
  lost(): void
}

/** Opens the log of a partition, and decides when the partition takes its next role. */
export interface PartitionHost {
  /** The log cannot be used any more. */
  logFailed(partition: Partition, failure: Error): void
  /** An operation on the log is over, for which the next role may have waited. */
  logFreed(partition: Partition): void
  /** Somebody asks for the partition, which may wait for its turn to take its role. */
  takeRoleNow(partition: Partition): void
}

/** What all partitions of a broker share. */
export interface PartitionPorts {
  readonly context: ReplicationContext
  readonly alterPartition: AlterPartitionManager
  readonly isrChecks: IsrChecks
  readonly fetcher: ReplicaFetcher
  readonly host: PartitionHost
  readonly onLeadership: (event: LeadershipEvent) => void
}

/** A batch to append to a partition that this broker leads. */
export interface LeaderAppend {
  readonly request: Pick<AppendRequest, 'acks' | 'origin'>
  readonly entry: AppendEntry
  /** The config of the log for which the records were prepared; undefined = they came as they are. */
  readonly preparedFor: LogConfig | undefined
}

/**
 * A partition of which this broker has a replica, as its leader or as a follower: its role, its appends and its in-sync replicas.
 * Nothing else moves the high watermark.
 */
export class Partition {
  readonly #ports: PartitionPorts
  readonly identity: LogIdentity
  readonly state: PartitionState
  readonly meters: TopicMeters
  settings: LogConfig
  /** The current metadata. The role follows as soon as the log is free for it. */
  metadata: PartitionMetadata
  log: PartitionLog | undefined
  /** An operation that needs the log for itself, such as opening or truncating it. */
  busy: Promise<void> | undefined
  /**
   * Whether the log may start empty, since nobody relies on records that this broker may have had. True for a replica that the
   * metadata assigned while this process was running: the controller counts it as in sync only if the partition has no records, or
   * once it has caught up. Also true after the controller has withdrawn a damaged replica. False for replicas from before the start
   * of this process: their records may be in a log dir that is offline.
   */
  isNew: boolean
  /** What was appended here as leader since this process has the partition. */
  appendedBytes = 0
  /** As leader: the epoch since which no other broker has led. */
  leadingSinceEpoch = 0
  /** The partition was deleted, or its replica moved to another broker. */
  removed = false
  /** As leader: the sessions that push to followers. */
  readonly sessions = new SparseMap<BrokerId, FollowerSession>()
  /** Requests that wait for the high watermark. */
  readonly committed = new OffsetWaits()
  /** Requests that wait for this broker's own flush (acks=1). */
  readonly flushed = new OffsetWaits()
  /** DeleteRecords requests that wait for the low watermark; undefined = none. */
  deletions: OffsetWaits | undefined
  readonly fetches = new SparseSet<FetchWatcher>()
  #handingOver: HandOver | undefined
  #stepDown: StepDown | undefined

  constructor(
    ports: PartitionPorts,
    start: {
      readonly identity: LogIdentity
      readonly settings: LogConfig
      readonly metadata: PartitionMetadata
      readonly isNew: boolean
    }
  ) {
    const { self, meters } = ports.context
    this.#ports = ports
    this.identity = start.identity
    this.state = new PartitionState(self.brokerId)
    this.meters = meters.topic(start.identity.topic)
    this.settings = start.settings
    this.metadata = start.metadata
    this.isNew = start.isNew
  }

  get topicId(): TopicId {
    return this.identity.topicId
  }

  get index(): PartitionIndex {
    return this.identity.partition
  }

  /** For log lines and messages. */
  get name(): string {
    return `${this.identity.topic}-${this.identity.partition}`
  }

  /** The state of the leadership, while this broker leads. */
  get leader(): LeaderState | undefined {
    const { role } = this.state
    return role.kind === 'leader' ? role : undefined
  }

  /** The log of a partition that has a role, and therefore a log. */
  get openLog(): PartitionLog {
    // On the path of every append, so the fields are built only on failure.
    if (this.log === undefined)
      invariant(false, 'the log of a leader or follower must be open', { partition: this.name })
    return this.log
  }

  /** Everything below this offset counts as durable here: it is flushed, or just appended if flush.before.ack is off. */
  get durableOffset(): Offset {
    return this.settings['flush.before.ack'] ? this.openLog.flushedOffset : this.openLog.logEndOffset
  }

  // --- roles

  /** The metadata of a moment ago may name a role for which others are still being given theirs. */
  takeRoleNow(): void {
    if (this.state.role.kind === 'none') this.#ports.host.takeRoleNow(this)
  }

  /** Leads in the epoch that the metadata names. */
  becomeLeader(): void {
    if (this.leader === undefined) this.leadingSinceEpoch = this.metadata.leaderEpoch
    const { context, isrChecks, onLeadership } = this.#ports
    const { metadata, openLog: log } = this
    const leader = this.state.becomeLeader(this.#leadership(), this.#position())
    log.startEpoch(metadata.leaderEpoch)
    const { leaderEpoch, epochStartOffset } = leader
    const fields = { partition: this.name, leaderEpoch, isr: metadata.isr, startOffset: epochStartOffset }
    context.logger.debug({ ...fields, highWatermark: log.highWatermark }, 'Leading')
    if (this.hasLaggingFollowers) isrChecks.watchLaggingFollowers(this)
    this.advanceHighWatermark()
    this.watchAbsentFollowers()
    onLeadership({ ...this.identity, leading: true, leaderEpoch })
  }

  /**
   * Leads in the epoch after the present one. Nobody else has led in between, so the log goes on, and requests go on waiting for it:
   * a move that ends must not fail them.
   */
  continueLeading(): void {
    const { role } = this.state
    invariant(role.kind === 'leader', 'only a leader can continue leading in a new epoch', { partition: this.name })
    this.#endSessions(role)
    this.becomeLeader()
  }

  /** Follows the leader that the metadata names. */
  becomeFollower(): void {
    const { context, fetcher } = this.#ports
    const { leader, leaderEpoch } = this.metadata
    this.state.becomeFollower(this.metadata)
    context.logger.debug({ partition: this.name, leader, leaderEpoch }, 'Following')
    fetcher.follow(this)
  }

  /** Stops leading or following, before the next role. */
  leaveRole(): void {
    const { role } = this.state
    this.state.becomeNone(this.metadata.leaderEpoch)
    this.#endRole(role)
  }

  /** Stops leading or following, since this broker cannot use its replica in this epoch. */
  becomeOffline(reason: string, level: 'warn' | 'error'): void {
    const { role } = this.state
    this.#ports.context.logger[level]({ partition: this.name, reason }, 'A replica is offline on this broker')
    this.state.becomeOffline(reason, this.metadata.leaderEpoch)
    this.#endRole(role)
  }

  /** Called after the state changed, so that requests that fail here already find the new role. */
  #endRole(role: PartitionState['role']): void {
    for (const fetch of this.fetches) fetch.lost()
    if (role.kind === 'follower') return this.#ports.fetcher.unfollow(this)
    if (role.kind !== 'leader') return
    this.committed.loseAll()
    this.flushed.loseAll()
    this.deletions?.loseAll()
    this.deletions = undefined
    this.#endSessions(role)
  }

  #endSessions({ leaderEpoch }: LeaderState): void {
    this.#ports.isrChecks.forget(this)
    for (const session of this.sessions.values()) session.end()
    this.#ports.onLeadership({ ...this.identity, leading: false, leaderEpoch })
  }

  // --- records

  /** Appends a batch as leader, and has it pushed to the followers. The high watermark may already have passed it on return. */
  append({ request, entry, preparedFor }: LeaderAppend): Result<AppendedBatch, AppendRefusal> {
    const { leader, openLog: log } = this
    if (leader === undefined) invariant(false, 'only a leader can append', { partition: this.name })
    if (this.#hasAbsentFollowers(leader)) this.#ports.isrChecks.checkSoon(this)
    const lacking = request.acks === -1 ? this.explainMinIsr() : undefined
    if (lacking !== undefined) return err({ code: ErrorCode.NOT_ENOUGH_REPLICAS, message: lacking })
    leader.beforeAppend(this.#position())
    const appended = log.appendAsLeader(entry.records, {
      leaderEpoch: leader.leaderEpoch,
      origin: request.origin,
      preparedFor,
      transactionGuard: entry.transactionGuard,
      transactionVersion: entry.transactionVersion
    })
    // Whoever leads next has everything, also what only this broker has confirmed (acks=1).
    if (!appended.ok && log.room !== 'enough' && !this.hasLaggingFollowers) this.#handOver()
    if (!appended.ok || appended.value.duplicate) return appended
    this.appendedBytes += entry.records.length
    for (const session of this.sessions.values()) session.wake()
    if (leader.replicas.length > 1) this.#ports.isrChecks.watchLaggingFollowers(this)
    if (!this.settings['flush.before.ack']) this.#durableMoved()
    return appended
  }

  /**
   * Appends what the leader pushed, and takes over its high watermark. Called only after the log was found equal to the leader's.
   * (B12, P11)
   */
  appendAsFollower(
    records: Buffer | undefined,
    leaderHighWatermark: number,
    gapsFrom?: number
  ): AppendRefusal | undefined {
    const log = this.openLog
    if (records !== undefined && records.length > 0) {
      const appended = log.appendAsFollower(records, gapsFrom)
      if (!appended.ok) return appended.error
    }
    const highWatermark = Offset(Math.min(leaderHighWatermark, log.logEndOffset))
    if (highWatermark <= log.highWatermark) return undefined
    log.setHighWatermark(highWatermark)
    for (const fetch of this.fetches) fetch.moved(this)
    return undefined
  }

  /** Takes over the leader's log start, up to the high watermark. (P15) */
  maybeIncrementLogStartOffset(leaderLogStartOffset: number): void {
    const log = this.openLog
    const offset = Offset(Math.min(leaderLogStartOffset, log.highWatermark))
    if (offset <= log.logStartOffset) return
    log.setLogStartOffset(offset).catch((error: unknown) => {
      this.#ports.context.logger.error({ partition: this.name, offset, error }, 'Cannot advance the log start offset')
    })
  }

  /** Takes over how far the tier has the records, as far as this replica has them too. */
  learnTierEndOffset(leaderTierEndOffset: number): void {
    const log = this.openLog
    const offset = Offset(Math.min(leaderTierEndOffset, log.highWatermark))
    if (offset !== log.tierEndOffset) log.tier.setTierEndOffset(offset)
  }

  // --- consumers

  /** As follower: whether it soon has everything that is committed. If not, only the leader knows whether there is more to read. */
  get keepsUp(): boolean {
    return this.metadata.isr.includes(this.state.self) && this.#ports.fetcher.isFollowing(this)
  }

  /** Calls the fetch when there may be more to read. */
  watch(fetch: FetchWatcher): void {
    this.fetches.add(fetch)
    if (this.state.role.kind !== 'follower' || this.openLog.highWatermark === this.openLog.logEndOffset) return
    // The leader learns that somebody waits to hear that these records are committed.
    this.#ports.fetcher.acknowledge(this)
  }

  // --- the log

  /** The log was opened: from now on the partition can have a role. */
  opened(log: PartitionLog): void {
    this.log = log
    this.isNew = false
    log.setConfig(this.settings)
    log.onProgress((_, progress) => this.#logProgressed(log, progress))
  }

  /** Runs `work` on the log. The partition takes its next role only after that. */
  exclusively(work: () => Promise<void>): Promise<void> {
    invariant(this.busy === undefined, 'only one operation may run on a log at a time', { partition: this.name })
    this.busy = work().finally(() => {
      this.busy = undefined
      if (this.log?.failure !== undefined) this.#ports.host.logFailed(this, this.log.failure)
      this.#ports.context.scheduler.defer(() => this.#ports.host.logFreed(this))
    })
    return this.busy
  }

  reconfigure(settings: LogConfig): void {
    this.settings = settings
    this.log?.setConfig(settings)
    this.advanceHighWatermark()
  }

  #logProgressed(log: PartitionLog, progress: LogProgress): void {
    if (this.removed || this.log !== log) return
    if (log.failure !== undefined) return this.#ports.host.logFailed(this, log.failure)
    const { role } = this.state
    if (progress === 'room') return this.#diskSpaceChanged(log)
    if (role.kind === 'follower') return this.#ports.fetcher.acknowledge(this)
    if (role.kind !== 'leader') return
    if (progress !== 'start') return this.#durableMoved()
    // The log start has moved and is saved, or the tier has more: the followers take it over.
    for (const session of this.sessions.values()) session.wake()
    this.completeDeletions()
  }

  /** Records that wait for a full disk are durable on the other replicas: the leader, or another one, answers for them. */
  #diskSpaceChanged(log: PartitionLog): void {
    if (this.state.role.kind === 'follower') this.#ports.fetcher.acknowledge(this)
    if (log.room === 'full' && this.committed.size + this.flushed.size > 0) this.#handOver()
  }

  /** Asks for another leader, since the disk of this one takes no records of producers. */
  #handOver(): void {
    const { leader } = this
    if (leader === undefined || leader.replicas.length === 1 || this.#handingOver?.isOver === false) return
    this.#handingOver = new HandOver(this.#ports.context, this, leader)
    this.#ports.alterPartition.submit(this.#handingOver)
  }

  // --- the high watermark

  /** More of the leader's own log is durable. */
  #durableMoved(): void {
    this.flushed.advance(this.durableOffset)
    this.advanceHighWatermark()
  }

  /** A follower has flushed more, or its log start has moved. `pushMs`: how long it takes to acknowledge a push. */
  followerProgressed(follower: BrokerId, pushMs = 0): void {
    this.advanceHighWatermark()
    const { leader } = this
    if (leader?.mayWantToJoin(follower) !== true) return
    this.maybeExpandIsr()
    const { context, isrChecks } = this.#ports
    const waitMsMax = context.config['replica.lag.time.max.ms'] / 4
    const lag = { pushMs, waitMsMax, nowMs: context.clock.monotonicMs() }
    if (!leader.awaitJoin(follower, lag, context.connectedBrokers)) return
    isrChecks.checkSoon(this)
    // Its rate is no longer limited.
    this.sessions.get(follower)?.wake()
  }

  /** A follower that has no room holds up the others until it leaves the ISR. */
  followerIsLowOnSpace(): void {
    if (this.hasLaggingFollowers) this.maybeShrinkIsr()
  }

  /** Moves the high watermark as far as the in-sync replicas allow, and answers the requests that wait for it. */
  advanceHighWatermark(): void {
    const { leader } = this
    if (leader === undefined) return
    this.completeDeletions()
    const log = this.openLog
    const end = leader.committedEnd(this.durableOffset, this.settings['min.insync.replicas'])
    if (end === undefined || end <= log.highWatermark) return
    const knew = leader.knowsCommitted(log.highWatermark)
    log.setHighWatermark(end)
    if (!knew && leader.knowsCommitted(end)) {
      const fields = { partition: this.name, leaderEpoch: leader.leaderEpoch, highWatermark: end }
      this.#ports.context.logger.debug(fields, 'The leader has established its high watermark')
    }
    this.committed.advance(end)
    for (const fetch of this.fetches) fetch.moved(this)
    for (const session of this.sessions.values()) session.wakeForHighWatermark()
  }

  /**
   * Answers DeleteRecords requests that the low watermark has passed. While fewer than min.insync.replicas are in sync it answers
   * none: a replica that is away and still has the records could lead next (KIP-966).
   */
  completeDeletions(): void {
    const { leader, deletions, settings } = this
    if (leader === undefined || deletions === undefined || leader.isUnderMinIsr(settings['min.insync.replicas'])) return
    deletions.advance(leader.lowWatermark(this.openLog.savedStartOffset, this.#ports.context.brokers))
    if (deletions.size === 0) this.deletions = undefined
  }

  // --- the in-sync replicas

  /** Why acks=all must be refused now; undefined = enough replicas are in sync and connected. */
  explainMinIsr(): string | undefined {
    const { clock, limits } = this.#ports.context
    const { leader } = this
    if (leader === undefined) return undefined
    const minInsyncReplicas = this.settings['min.insync.replicas']
    const nowMs = clock.monotonicMs()
    const isLacking =
      leader.isUnderMinIsr(minInsyncReplicas) || leader.isOutOfReach(minInsyncReplicas, nowMs, limits.reachGraceMs)
    if (isLacking) return explainMinIsr(leader, { where: this.name, minInsyncReplicas, nowMs })
    if (this.isolation === undefined) return undefined
    const lost = lostAmong(this.#ports.context, leader, leader.isr.maximal)
    return `${this.name}: the in-sync replicas [${lost.join(', ')}] are not connected, and no controller is reachable to remove them from the ISR`
  }

  /** As leader: whether another broker may lead by now, without this one knowing. */
  get isolation(): Isolation | undefined {
    return isolationOf(this.#ports.context, this)
  }

  /** Keeps reviewing the ISR while records wait for a follower that is not connected. An idle partition keeps its ISR. */
  watchAbsentFollowers(): void {
    const { leader, log } = this
    if (leader === undefined || log === undefined || log.highWatermark === log.logEndOffset) return
    if (this.#hasAbsentFollowers(leader)) this.#ports.isrChecks.checkSoon(this)
  }

  #hasAbsentFollowers(leader: LeaderState): boolean {
    const { contacts, self } = this.#ports.context
    for (const broker of leader.isr.maximal) if (broker !== self.brokerId && !contacts.has(broker)) return true
    return false
  }

  reviewIsr(): void {
    const { leader } = this
    if (leader === undefined) return
    if (leader.expireJoins(this.#position().nowMs)) this.#ports.isrChecks.checkSoon(this)
    this.advanceHighWatermark()
    // A request that was just answered may have ended the leadership.
    if (leader !== this.leader) return
    this.#continueWithoutLost(leader)
    this.maybeShrinkIsr()
    this.maybeExpandIsr()
    if (this.isolation !== undefined) this.committed.stall()
    this.watchAbsentFollowers()
  }

  /** Asks the controller to remove followers that this leader cannot reach, or to let one of them lead if too few would remain. */
  #continueWithoutLost(leader: LeaderState): void {
    const { context, alterPartition } = this.#ports
    const lost = lostAmong(context, leader, leader.isr.current)
    const minInsyncReplicas = this.settings['min.insync.replicas']
    this.#submit(leader, leader.proposeRemoval(lost, minInsyncReplicas, context.brokers, this.#self()))
    if (!leader.isOutnumbered(lost, minInsyncReplicas) || this.isolation !== undefined) return
    this.#stepDown ??= new StepDown(context, this)
    if (this.#stepDown.begin()) alterPartition.submit(this.#stepDown)
  }

  get hasLaggingFollowers(): boolean {
    return this.leader?.hasLaggingFollowers(this.openLog.logEndOffset) === true
  }

  /** The metadata has other replicas or another ISR, in the same leader epoch. */
  updateAssignmentAndIsr(): void {
    const { leader, metadata } = this
    invariant(leader !== undefined, 'only a leader tracks the ISR', { partition: this.name })
    const from = leader.isr.current
    leader.applyMetadata(this.#leadership(), this.#position())
    // The active controller logs it for operators.
    const fields = { partition: this.name, from, to: metadata.isr }
    this.#ports.context.logger.debug(fields, 'Replicas or ISR changed by the controller')
    if (this.hasLaggingFollowers) this.#ports.isrChecks.watchLaggingFollowers(this)
    this.advanceHighWatermark()
    this.maybeExpandIsr()
    this.watchAbsentFollowers()
  }

  /** Asks the controller to remove followers from the ISR that have been behind for too long. */
  maybeShrinkIsr(): void {
    const { config, brokers } = this.#ports.context
    const { leader } = this
    if (leader === undefined) return
    this.#submit(
      leader,
      leader.proposeShrink(this.#position(), config['replica.lag.time.max.ms'], brokers, this.#self())
    )
  }

  /** Asks the controller to add followers to the ISR that have caught up. */
  maybeExpandIsr(): void {
    const { leader } = this
    if (leader === undefined) return
    const { highWatermark, savedStartOffset: logStartOffset } = this.openLog
    const { connectedBrokers } = this.#ports.context
    this.#submit(leader, leader.proposeExpand({ highWatermark, logStartOffset }, connectedBrokers, this.#self()))
  }

  /** The proposal stays until the controller or the metadata decides. */
  #submit(leader: LeaderState, proposal: IsrProposal | undefined): void {
    if (proposal === undefined) return
    const { context, alterPartition } = this.#ports
    context.logger.debug(
      { partition: this.name, from: leader.isr.current, to: proposal.isr },
      'Requesting an ISR change'
    )
    alterPartition.submit(new IsrUpdate(context, this, { leader, proposal }))
  }

  /** The controller decided about a proposal. The high watermark no longer waits for followers that left or were not added. */
  isrDecided(result: 'applied' | 'refused'): void {
    this.advanceHighWatermark()
    // Another follower may have caught up meanwhile.
    if (result === 'applied') this.maybeExpandIsr()
    else this.#ports.isrChecks.checkSoon(this)
  }

  /** The controller counts fewer replicas while the partition moves, and so must its leader. */
  #leadership(): PartitionMetadata {
    const { metadata } = this
    const moving = this.#ports.context.image.reassignment(this.topicId, this.index)
    return moving === undefined ? metadata : { ...metadata, requiredReplicas: smallerFactor(moving) }
  }

  #position(): LogPosition {
    return { logEndOffset: this.openLog.logEndOffset, nowMs: this.#ports.context.clock.monotonicMs() }
  }

  #self(): IsrMember {
    const { self } = this.#ports.context
    return { brokerId: self.brokerId, brokerEpoch: self.brokerEpoch() }
  }
}
