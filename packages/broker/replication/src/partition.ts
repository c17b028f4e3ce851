import {
  err,
  invariant,
  Offset,
  SparseMap,
  SparseSet,
  type BrokerEpoch,
  type BrokerId,
  type LeaderEpoch,
  type PartitionIndex,
  type Result,
  type TopicId,
  siteRuleOf,
  staying
} from '@gregor/base'
import type { IsrMember } from '@gregor/controller'
import type { AppendedBatch, AppendRefusal, LogConfig, LogIdentity, LogProgress, PartitionLog } from '@gregor/log'
import { type Mirror, smallerFactor } from '@gregor/metadata'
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
import { type FreshCopy, purgeLimitOf } from './leader/purges.ts'
import type { TopicMeters } from './metrics/replication-metrics.ts'
import { compactionLimit, cutLimitOf } from './mirror/compaction-limit.ts'
import { writeRefusal } from './mirror/read-only.ts'
import type { AppendEntry, AppendRequest, Isolation, LeadershipEvent } from './types.ts'

/** A session that pushes one partition's records to a single follower. This broker is the partition's leader. */
export interface FollowerSession {
  readonly leaderEpoch: LeaderEpoch
  /** Called when there are new records or a new log start offset. */
  wake(): void
  /** Called when only the high watermark has changed. The update may wait briefly to piggyback on a push. */
  wakeForHighWatermark(): void
  /** Called when the leadership term of this session has ended. */
  end(): void
  /** Ends the session, and makes the follower send a new follow request. */
  restart(): void
}

/** Copies partitions from their leaders to this broker. */
export interface ReplicaFetcher {
  follow(partition: Partition): void
  unfollow(partition: Partition): void
  acknowledge(partition: Partition): void
  /** Whether the leader has verified this replica's log and is now pushing new records to it. */
  isFollowing(partition: Partition): boolean
}

/** A fetch that is waiting for new records in the partition. */
export interface FetchWatcher {
  /** Called when the partition may have more records to read. */
  moved(partition: Partition): void
  /** Called if this broker's role changes while the fetch is waiting. */
  lost(): void
}

/** The position that a follower reports when it asks to replicate. */
export interface FollowerPosition {
  readonly brokerId: BrokerId
  readonly brokerEpoch: BrokerEpoch
  readonly leaderEpoch: number
  readonly lastEpoch: number
  readonly logEndOffset: number
}

/** Opens the log of a partition and decides when the partition becomes a leader or a follower. */
export interface PartitionHost {
  logFailed(partition: Partition, failure: Error): void
  /** Called when a log operation has finished. A role change may have been waiting for the operation. */
  logFreed(partition: Partition): void
  /** Called when a request needs the partition. The partition's role change may still be queued. */
  takeRoleNow(partition: Partition): void
  followerRejected(partition: Partition, position: FollowerPosition): void
}

export interface PartitionPorts {
  readonly context: ReplicationContext
  readonly alterPartition: AlterPartitionManager
  readonly isrChecks: IsrChecks
  readonly fetcher: ReplicaFetcher
  readonly host: PartitionHost
  readonly onLeadership: (event: LeadershipEvent) => void
}

export interface LeaderAppend {
  readonly request: Pick<AppendRequest, 'acks' | 'origin'>
  readonly entry: AppendEntry
  /** The log config for which the records were prepared, or undefined if they were not prepared. */
  readonly preparedFor: LogConfig | undefined
}

/** Manages the role, appends and ISR of one local replica. Only this class advances the high watermark. */
export class Partition {
  readonly #ports: PartitionPorts
  readonly identity: LogIdentity
  readonly name: string
  readonly state: PartitionState
  readonly meters: TopicMeters
  settings: LogConfig
  /** The current metadata. The partition's role is updated to match it as soon as the log is no longer busy. */
  metadata: PartitionMetadata
  /** Defined while only a link may append to the partition. */
  mirror: Mirror | undefined
  /** True while the leader of a mirror removes records from its log, or completes a promotion. */
  isRewriting = false
  log: PartitionLog | undefined
  /** An operation that needs exclusive access to the log, such as opening or truncating it. */
  busy: Promise<void> | undefined
  /**
   * Whether the log is allowed to start out empty. This is safe if nothing depends on any records that this broker
   * previously held.
   *
   * - True for a replica that was assigned while this process was running. The controller counts such a replica as in
   *   sync only if the partition is empty or the replica has caught up.
   * - True after the controller has removed a damaged replica from the ISR.
   * - False for a replica that predates this process, because its records may be in an offline log dir.
   */
  isNew: boolean
  /** The bytes that this broker has appended as leader since the process started hosting the partition. */
  appendedBytes = 0
  /** The epoch in which this broker's current, uninterrupted leadership began. Only meaningful on the leader. */
  leadingSinceEpoch = 0
  /** True if the partition was deleted or its replica was moved to another broker. */
  removed = false
  /** The sessions through which the leader pushes records to its followers. */
  readonly sessions = new SparseMap<BrokerId, FollowerSession>()
  /** The followers that began with an empty log during this broker's current, uninterrupted leadership. */
  readonly freshCopies = new SparseMap<BrokerId, FreshCopy>()
  /** The requests that are waiting for the high watermark. */
  readonly committed = new OffsetWaits()
  /** The requests that are waiting for this broker's own flush (acks=1). */
  readonly flushed = new OffsetWaits()
  /** DeleteRecords requests that are waiting for the low watermark, if any. */
  deletions: OffsetWaits | undefined
  readonly fetches = new SparseSet<FetchWatcher>()
  #handingOver: HandOver | undefined
  #stepDown: StepDown | undefined
  /** The last reason for being offline that was logged since the replica last led or followed. */
  #loggedOfflineReason: string | undefined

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
    this.name = `${start.identity.topic}-${start.identity.partition}`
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

  /** The leader state, or undefined if this broker is not the leader. */
  get leader(): LeaderState | undefined {
    const { role } = this.state
    return role.kind === 'leader' ? role : undefined
  }

  /** The partition's log. Only use this while the partition has a role. */
  get openLog(): PartitionLog {
    // This runs on every append, so the error fields are only built on failure.
    if (this.log === undefined)
      invariant(false, 'the log of a leader or follower must be open', { partition: this.name })
    return this.log
  }

  /** The end offset of the locally durable records. If flush.before.ack is off, all records count as durable. */
  get durableOffset(): Offset {
    return this.settings['flush.before.ack'] ? this.openLog.flushedOffset : this.openLog.logEndOffset
  }

  // --- roles

  /** Takes the assigned role immediately, instead of waiting in the queue after a metadata change. */
  takeRoleNow(): void {
    if (this.state.role.kind === 'none') this.#ports.host.takeRoleNow(this)
  }

  /** Called when this broker has responded to a follow request with an error. */
  followerRejected(position: FollowerPosition): void {
    this.#ports.host.followerRejected(this, position)
  }

  becomeLeader(): void {
    this.#loggedOfflineReason = undefined
    if (this.leader === undefined) this.leadingSinceEpoch = this.metadata.leaderEpoch
    const { context, isrChecks, onLeadership } = this.#ports
    const { metadata, openLog: log } = this
    const leader = this.state.becomeLeader(this.#leadership(), this.#position())
    this.#updateSiteRule()
    // The epochs in a mirror's log are those of its source.
    if (this.mirror === undefined) log.startEpoch(metadata.leaderEpoch)
    const { leaderEpoch, epochStartOffset } = leader
    const fields = { partition: this.name, leaderEpoch, isr: metadata.isr, startOffset: epochStartOffset }
    context.logger.debug({ ...fields, highWatermark: log.highWatermark }, 'Leading')
    if (this.hasLaggingFollowers) isrChecks.watchLaggingFollowers(this)
    this.advanceHighWatermark()
    this.watchAbsentFollowers()
    onLeadership({ ...this.identity, leading: true, leaderEpoch })
  }

  /**
   * Continues as the leader in the next epoch. No other broker was the leader in between, so the log is unchanged and
   * pending requests are kept. This prevents requests from failing when a reassignment ends.
   */
  continueLeading(): void {
    const { role } = this.state
    invariant(role.kind === 'leader', 'only a leader can continue leading in a new epoch', { partition: this.name })
    this.#endSessions(role)
    this.becomeLeader()
  }

  becomeFollower(): void {
    this.#loggedOfflineReason = undefined
    const { context, fetcher } = this.#ports
    const { leader, leaderEpoch } = this.metadata
    this.state.becomeFollower(this.metadata)
    context.logger.debug({ partition: this.name, leader, leaderEpoch }, 'Following')
    fetcher.follow(this)
  }

  /** Stops leading or following, in preparation for the next role. */
  leaveRole(): void {
    const { role } = this.state
    this.state.becomeNone(this.metadata.leaderEpoch)
    this.#endRole(role)
  }

  /** Stops leading or following because this broker cannot use its replica in this epoch. */
  becomeOffline(reason: string, level: 'warn' | 'error'): void {
    const { role } = this.state
    // An unusable replica goes offline again in every new leader epoch.
    if (reason !== this.#loggedOfflineReason) {
      this.#ports.context.logger[level]({ partition: this.name, reason }, 'A replica is offline on this broker')
      this.#loggedOfflineReason = reason
    }
    this.state.becomeOffline(reason, this.metadata.leaderEpoch)
    this.#endRole(role)
  }

  /** Must be called after the state has changed, so that the requests that fail here see the new role. */
  #endRole(role: PartitionState['role']): void {
    for (const fetch of this.fetches) fetch.lost()
    if (role.kind === 'follower') return this.#ports.fetcher.unfollow(this)
    if (role.kind !== 'leader') return
    this.committed.loseAll()
    this.flushed.loseAll()
    this.deletions?.loseAll()
    this.deletions = undefined
    this.freshCopies.clear()
    this.#endSessions(role)
  }

  #endSessions({ leaderEpoch }: LeaderState): void {
    this.#ports.isrChecks.forget(this)
    for (const session of this.sessions.values()) session.end()
    this.#ports.onLeadership({ ...this.identity, leading: false, leaderEpoch })
  }

  // --- records

  /** Appends records and pushes them to the followers. The batch may be committed before this method returns. */
  append({ request, entry, preparedFor }: LeaderAppend): Result<AppendedBatch, AppendRefusal> {
    const { leader, openLog: log } = this
    if (leader === undefined) invariant(false, 'only a leader can append', { partition: this.name })
    if (this.mirror !== undefined || this.isRewriting) return err(writeRefusal(this.identity.topic, this.mirror))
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
    // Hand over leadership only if no follower is lagging, so that the next leader also has all acks=1 records.
    if (!appended.ok && log.room !== 'enough' && !this.hasLaggingFollowers) this.#handOver()
    if (!appended.ok || appended.value.duplicate) return appended
    this.#replicate(leader, entry.records.length)
    return appended
  }

  /** Appends batches from the source of a mirror. Some of them may have been appended even if this method fails. */
  appendCopied(records: Buffer): Result<{ readonly nextOffset: Offset }, AppendRefusal> {
    const { leader, openLog: log } = this
    invariant(leader !== undefined, 'only a leader can append', { partition: this.name })
    const position = this.#position()
    leader.beforeAppend(position)
    const appended = log.mirror.append(records, leader.leaderEpoch)
    if (log.logEndOffset > position.logEndOffset) this.#replicate(leader, records.length)
    this.watchAbsentFollowers()
    return appended
  }

  #replicate(leader: LeaderState, bytes: number): void {
    this.appendedBytes += bytes
    for (const session of this.sessions.values()) session.wake()
    if (leader.replicas.length > 1) this.#ports.isrChecks.watchLaggingFollowers(this)
    if (!this.settings['flush.before.ack']) this.#durableMoved()
  }

  /** Called when something other than an append has changed the leader's log. */
  leaderLogChanged(): void {
    if (this.hasLaggingFollowers) this.#ports.isrChecks.watchLaggingFollowers(this)
    this.advanceHighWatermark()
    this.watchAbsentFollowers()
  }

  /** Appends pushed records and adopts the leader's high watermark. The logs must be known to match. (B12, P11) */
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

  /** Adopts the leader's log start offset, capped at the high watermark. (P15) */
  maybeIncrementLogStartOffset(leaderLogStartOffset: number): void {
    const log = this.openLog
    const offset = Offset(Math.min(leaderLogStartOffset, log.highWatermark))
    if (offset <= log.logStartOffset) return
    log.setLogStartOffset(offset).catch((error: unknown) => {
      this.#ports.context.logger.error({ partition: this.name, offset, error }, 'Cannot advance the log start offset')
    })
  }

  /** Adopts the leader's tier end offset, capped at the end of this replica's records. */
  learnTierEndOffset(leaderTierEndOffset: number): void {
    const log = this.openLog
    const offset = Offset(Math.min(leaderTierEndOffset, log.highWatermark))
    if (offset !== log.tierEndOffset) log.tier.setTierEndOffset(offset)
  }

  // --- consumers

  /** Whether this follower will soon have all committed records. If not, only the leader knows the latest offset. */
  get keepsUp(): boolean {
    return this.metadata.isr.includes(this.state.self) && this.#ports.fetcher.isFollowing(this)
  }

  watch(fetch: FetchWatcher): void {
    this.fetches.add(fetch)
    if (this.state.role.kind !== 'follower' || this.openLog.highWatermark === this.openLog.logEndOffset) return
    // Let the leader know that a consumer is waiting for these records to be committed.
    this.#ports.fetcher.acknowledge(this)
  }

  // --- the log

  /** Called when the log has been opened. From now on, the partition can take a role. */
  opened(log: PartitionLog): void {
    this.log = log
    this.isNew = false
    log.setConfig(this.settings)
    log.limitPurges(() => purgeLimitOf(this))
    log.limitCompaction(compactionLimit(() => cutLimitOf(this.#ports.context.image, log)))
    log.onProgress((_, progress) => this.#logProgressed(log, progress))
  }

  /** Runs `work` on the log. The partition does not change its role until the work has finished. */
  exclusively(work: () => Promise<void>): Promise<void> {
    invariant(this.busy === undefined, 'only one operation may run on a log at a time', { partition: this.name })
    this.busy = work().finally(() => {
      this.busy = undefined
      if (this.log?.failure !== undefined) this.#ports.host.logFailed(this, this.log.failure)
      this.#ports.context.scheduler.defer(() => this.#ports.host.logFreed(this))
    })
    return this.busy
  }

  /** Call `minimumChanged` afterward, once the role and the ISR have also been updated. */
  reconfigure(settings: LogConfig): void {
    this.settings = settings
    this.log?.setConfig(settings)
  }

  /** Called when `min.insync.replicas`, `min.insync.racks` or the rack of a replica may have changed. */
  minimumChanged(): void {
    this.#updateSiteRule()
    this.advanceHighWatermark()
  }

  #updateSiteRule(): void {
    const { leader, settings, metadata } = this
    if (leader === undefined) return
    const { image } = this.#ports.context
    const placement = image.reassignment(this.topicId, this.index) ?? staying(metadata.replicas)
    leader.sites = siteRuleOf(image, settings['min.insync.racks'], placement)
  }

  #logProgressed(log: PartitionLog, progress: LogProgress): void {
    if (this.removed || this.log !== log) return
    if (log.failure !== undefined) return this.#ports.host.logFailed(this, log.failure)
    const { role } = this.state
    if (progress === 'room') return this.#diskSpaceChanged(log)
    if (role.kind === 'follower') return this.#ports.fetcher.acknowledge(this)
    if (role.kind !== 'leader') return
    if (progress !== 'start') return this.#durableMoved()
    // Notify the followers that the log start offset or the tier end offset has advanced.
    for (const session of this.sessions.values()) session.wake()
    this.completeDeletions()
  }

  /**
   * Hands over leadership if this broker cannot commit records because its disk is full. The other replicas can still
   * commit them.
   */
  #diskSpaceChanged(log: PartitionLog): void {
    if (this.state.role.kind === 'follower') this.#ports.fetcher.acknowledge(this)
    if (log.room === 'full' && this.committed.size + this.flushed.size > 0) this.#handOver()
  }

  /** Asks for a different leader, because this broker's disk is too full to accept records from producers. */
  #handOver(): void {
    const { leader } = this
    if (leader === undefined || leader.replicas.length === 1 || this.#handingOver?.isOver === false) return
    this.#handingOver = new HandOver(this.#ports.context, this, leader)
    this.#ports.alterPartition.submit(this.#handingOver)
  }

  // --- the high watermark

  #durableMoved(): void {
    this.flushed.advance(this.durableOffset)
    this.advanceHighWatermark()
  }

  /** Called when a follower's flushed offset or log start offset advances. `pushMs` is its acknowledgement latency. */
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
    // The follower is no longer throttled.
    this.sessions.get(follower)?.wake()
  }

  /** A follower that has run out of disk space delays commits until it leaves the ISR. */
  followerIsLowOnSpace(): void {
    if (this.hasLaggingFollowers) this.maybeShrinkIsr()
  }

  /** Advances the high watermark as far as the ISR allows, and completes the requests that are waiting for it. */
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
   * Completes DeleteRecords requests once the low watermark reaches their offsets. The requests keep waiting while the
   * ISR is below min.insync.replicas, because an offline replica that still has the records could become the next
   * leader (KIP-966).
   */
  completeDeletions(): void {
    const { leader, deletions, settings } = this
    if (leader === undefined || deletions === undefined || leader.isUnderMinIsr(settings['min.insync.replicas'])) return
    deletions.advance(leader.lowWatermark(this.openLog.savedStartOffset, this.#ports.context.brokers))
    if (deletions.size === 0) this.deletions = undefined
  }

  // --- the in-sync replicas

  /** Returns the reason to reject acks=all writes, or undefined if enough replicas are in sync and connected. */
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

  /** Whether another broker may have become leader without this broker noticing. Undefined on a follower. */
  get isolation(): Isolation | undefined {
    return isolationOf(this.#ports.context, this)
  }

  /** Keeps reviewing the ISR while records are waiting for a disconnected follower. Idle partitions are skipped. */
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
    // This broker may have stopped being the leader while a request was completing.
    if (leader !== this.leader) return
    this.#continueWithoutLost(leader)
    this.maybeShrinkIsr()
    this.maybeExpandIsr()
    if (this.isolation !== undefined) this.committed.stall()
    this.watchAbsentFollowers()
  }

  /**
   * Asks the controller to remove unreachable followers from the ISR. If too few replicas would remain, asks it to
   * elect one of those followers instead.
   */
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

  /** Applies a change to the replica set or the ISR within the same leader epoch. */
  updateAssignmentAndIsr(): void {
    const { leader, metadata } = this
    invariant(leader !== undefined, 'only a leader tracks the ISR', { partition: this.name })
    const from = leader.isr.current
    leader.applyMetadata(this.#leadership(), this.#position())
    this.#updateSiteRule()
    // The active controller already logs this change for operators.
    const fields = { partition: this.name, from, to: metadata.isr }
    this.#ports.context.logger.debug(fields, 'The controller changed the replicas or the ISR')
    if (this.hasLaggingFollowers) this.#ports.isrChecks.watchLaggingFollowers(this)
    this.advanceHighWatermark()
    this.maybeExpandIsr()
    this.watchAbsentFollowers()
  }

  maybeShrinkIsr(): void {
    const { config, brokers } = this.#ports.context
    const { leader } = this
    if (leader === undefined) return
    this.#submit(
      leader,
      leader.proposeShrink(this.#position(), config['replica.lag.time.max.ms'], brokers, this.#self())
    )
  }

  maybeExpandIsr(): void {
    const { leader } = this
    if (leader === undefined) return
    const { highWatermark, savedStartOffset: logStartOffset } = this.openLog
    const { connectedBrokers } = this.#ports.context
    this.#submit(leader, leader.proposeExpand({ highWatermark, logStartOffset }, connectedBrokers, this.#self()))
  }

  /** The proposal stays pending until the controller's response or the metadata shows the outcome. */
  #submit(leader: LeaderState, proposal: IsrProposal | undefined): void {
    if (proposal === undefined) return
    const { context, alterPartition } = this.#ports
    context.logger.debug(
      { partition: this.name, from: leader.isr.current, to: proposal.isr },
      'Requesting an ISR change'
    )
    alterPartition.submit(new IsrUpdate(context, this, { leader, proposal }))
  }

  /**
   * Once a proposed ISR change has been applied or rejected, the high watermark stops waiting for followers that are
   * not in the new ISR.
   */
  isrDecided(result: 'applied' | 'refused'): void {
    this.advanceHighWatermark()
    // Another follower may have caught up in the meantime.
    if (result === 'applied') this.maybeExpandIsr()
    else this.#ports.isrChecks.checkSoon(this)
  }

  /** During a reassignment, the leader must use the same effective replication factor as the controller. */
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
