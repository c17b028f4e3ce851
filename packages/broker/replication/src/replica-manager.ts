import {
  type BrokerId,
  type Clock,
  Semaphore,
  KeyedSemaphore,
  type Logger,
  type Metrics,
  type PartitionIndex,
  type Scheduler,
  type TopicId
} from '@gregor/base'
import type { LogConfig, LogManager } from '@gregor/log'
import type { MetadataDelta, MetadataImage } from '@gregor/metadata'
import type { FailureDetector, PeerIdentity } from '@gregor/rpc'
import { defaultReplicationLimits, type ReplicationConfig, type ReplicationLimits } from './config.ts'
import { brokerDirectory, type ReplicationContext } from './context.ts'
import { FollowerContacts } from './core/follower-contacts.ts'
import { FollowerStreams } from './follower/follower-streams.ts'
import { HostedPartitions } from './hosted-partitions.ts'
import { AlterPartitionManager } from './isr/alter-partition-manager.ts'
import { IsolationWatch } from './isr/isolation-watch.ts'
import { IsrChecks } from './isr/isr-checks.ts'
import { LeaderStreams } from './leader/leader-streams.ts'
import { MetadataApplier } from './lifecycle/metadata-applier.ts'
import { PartitionLifecycle } from './lifecycle/partition-lifecycle.ts'
import { keepGauges } from './metrics/replica-gauges.ts'
import { createMeters } from './metrics/replication-metrics.ts'
import type { MirrorLogs } from './mirror-types.ts'
import { mirrorLogsOf } from './mirror/mirror-log.ts'
import type {
  ControllerContact,
  IsrAuthority,
  LeadStream,
  OpenFollowStream,
  OwnRegistration,
  PrepareBatch
} from './ports.ts'
import { Appender } from './requests/append.ts'
import type { ColdRecordsOf, SaveTierStart, TierRemainsOf } from './requests/cold-records.ts'
import { RecordDeleter } from './requests/delete-records.ts'
import { DiskWaits } from './requests/disk-waits.ts'
import { Fetcher } from './requests/fetch.ts'
import { PartitionQueries } from './requests/partition-queries.ts'
import { readCopies } from './requests/read-copies.ts'
import { scan, type ScanScheduler } from './requests/scan.ts'
import { Timeouts } from './scheduling/timeouts.ts'
import { type ReplicationRates, ReplicationThrottles } from './throttle/replication-throttles.ts'
import type {
  AppendEntry,
  FetchEntry,
  FetchOutcome,
  Isolation,
  LeadershipEvent,
  LedPartition,
  Replicas
} from './types.ts'

export interface ReplicaManagerOptions {
  readonly self: OwnRegistration
  /** The metadata that this broker has applied so far. The object is updated in place. */
  readonly image: MetadataImage
  readonly logs: LogManager
  /** Returns a topic's settings from the current metadata. Called again when configs change. */
  readonly topicSettings: (topic: string) => LogConfig
  readonly isrAuthority: IsrAuthority
  readonly controller: ControllerContact
  readonly openFollowStream: OpenFollowStream
  readonly prepareBatch: PrepareBatch
  /** Undefined if this broker has no tiered storage. */
  readonly coldRecordsOf?: ColdRecordsOf | undefined
  readonly tierRemainsOf?: TierRemainsOf | undefined
  readonly saveTierStart?: SaveTierStart | undefined
  /** Sends the controller a hint that the stream to or from a broker has broken. There is no response. */
  readonly reportPeerDown: (broker: BrokerId) => void
  readonly onSettled?: () => void
  readonly detector: FailureDetector
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly metrics: Metrics
  readonly config: ReplicationConfig
  readonly limits?: Partial<ReplicationLimits>
}

/** Manages all partitions of one broker. It applies the roles from the metadata and serves requests. */
export class ReplicaManager implements Replicas, MirrorLogs {
  readonly #isolation: IsolationWatch
  readonly #partitions: HostedPartitions
  readonly #alterPartition: AlterPartitionManager
  readonly #isrChecks: IsrChecks
  readonly #leaderStreams: LeaderStreams
  readonly #followerStreams: FollowerStreams
  readonly #lifecycle: PartitionLifecycle
  readonly #metadata: MetadataApplier
  readonly #timeouts: Readonly<Record<'produce' | 'fetch' | 'deleteRecords', Timeouts>>
  readonly #scanScheduler: ScanScheduler
  readonly #throttles: ReplicationThrottles
  readonly #listeners: ((event: LeadershipEvent) => void)[] = []

  readonly append: Replicas['append']
  readonly waitForDisk: Replicas['waitForDisk']
  readonly fetch: Replicas['fetch']
  readonly listOffset: Replicas['listOffset']
  readonly endOffsetForEpoch: Replicas['endOffsetForEpoch']
  readonly ledLog: Replicas['ledLog']
  readonly mirrorLog: MirrorLogs['mirrorLog']
  readonly activeProducers: Replicas['activeProducers']
  readonly transactionOf: Replicas['transactionOf']
  readonly deleteRecords: Replicas['deleteRecords']

  constructor(options: ReplicaManagerOptions) {
    const { logs, topicSettings, reportPeerDown, clock, scheduler, onSettled = () => {} } = options
    const context = contextOf(options)
    const partitions = new HostedPartitions(context.self.brokerId, context.image)
    const alterPartition = new AlterPartitionManager(context, options.isrAuthority)
    const isrChecks = new IsrChecks(context)
    const isolation = new IsolationWatch(context, partitions)
    const leaderStreams = new LeaderStreams({ context, partitions, isolation, reportPeerDown })
    const followerStreams = new FollowerStreams({
      context,
      isolation,
      open: options.openFollowStream,
      onBroken: reportPeerDown
    })
    const lifecycle = new PartitionLifecycle({
      context,
      partitions,
      logs,
      topicSettings,
      alterPartition,
      isrChecks,
      leaderStreams,
      fetcher: followerStreams,
      onLeadership: (event) => {
        for (const listener of this.#listeners) listener(event)
      },
      onSettled
    })
    this.#isolation = isolation
    this.#partitions = partitions
    this.#throttles = context.throttles
    this.#alterPartition = alterPartition
    this.#isrChecks = isrChecks
    this.#leaderStreams = leaderStreams
    this.#followerStreams = followerStreams
    this.#lifecycle = lifecycle
    this.#metadata = new MetadataApplier({ context, partitions, logs, lifecycle, followerStreams })
    const newTimeouts = (): Timeouts => new Timeouts(clock, scheduler)
    const timeouts = { produce: newTimeouts(), fetch: newTimeouts(), deleteRecords: newTimeouts() }
    this.#timeouts = timeouts
    this.waitForDisk = new DiskWaits(context, partitions).wait
    this.append = new Appender({
      context,
      partitions,
      timeouts: timeouts.produce,
      prepareBatch: options.prepareBatch
    }).append
    this.fetch = new Fetcher({ context, partitions, timeouts: timeouts.fetch }).fetch
    const queries = new PartitionQueries(context, partitions)
    this.listOffset = queries.listOffset
    this.endOffsetForEpoch = queries.endOffsetForEpoch
    this.ledLog = queries.ledLog
    this.mirrorLog = mirrorLogsOf(context, partitions)
    this.activeProducers = queries.activeProducers
    this.transactionOf = queries.transactionOf
    this.deleteRecords = new RecordDeleter({ context, partitions, timeouts: timeouts.deleteRecords }).deleteRecords
    this.#scanScheduler = { scans: new Semaphore(1), scheduler }
    const partitionSeriesMax = context.config['metrics.partitions.max']
    const { image, throttles } = context
    keepGauges(options.metrics, { partitions, image, leaderStreams, throttles, timeouts, partitionSeriesMax })
  }

  /**
   * Waits until the metadata image contains the broker epoch of this process, and then applies the entire image. Call
   * this method only once.
   */
  start(): void {
    this.#metadata.start()
  }

  /** True when this broker has opened all its logs and is serving every partition that it should lead. */
  get settled(): boolean {
    return this.#lifecycle.settled
  }

  /** Returns the state of a partition that this broker leads, or undefined if it is not the leader. */
  led(topicId: TopicId, index: PartitionIndex): LedPartition | undefined {
    const partition = this.#partitions.get(topicId, index)
    if (partition?.leader === undefined) return undefined
    const { leaderEpoch, isr, requiredReplicas } = partition.leader
    const minInsyncReplicas = partition.settings['min.insync.replicas']
    return { leaderEpoch, isr: isr.current, maximalIsr: isr.maximal, minInsyncReplicas, requiredReplicas }
  }

  /** Whether this broker cannot use its replica of a partition, for example because the log is damaged. */
  isOffline(topicId: TopicId, index: PartitionIndex): boolean {
    return this.#partitions.get(topicId, index)?.state.role.kind === 'offline'
  }

  apply(delta: MetadataDelta): void {
    this.#metadata.apply(delta)
  }

  configureRates(rates: ReplicationRates): void {
    this.#throttles.configure(rates)
  }

  brokerEpochChanged(): void {
    this.#metadata.registrationChanged()
  }

  acceptFollower(stream: LeadStream, peer: PeerIdentity): void {
    this.#leaderStreams.accept(peer, stream)
  }

  readCopies(entries: readonly FetchEntry[], maxBytes: number): Promise<readonly FetchOutcome[]> {
    return readCopies(this.#partitions, entries, maxBytes)
  }

  postpone(entry: AppendEntry): void {
    this.#partitions.postpone(entry)
  }

  scan(topicId: TopicId, partition: PartitionIndex, onRecords: (records: Buffer) => void): Promise<void> {
    return scan(this.#partitions, { topicId, partition }, onRecords, this.#scanScheduler)
  }

  isolation(): Isolation | undefined {
    return this.#isolation.current
  }

  onLeadership(listener: (event: LeadershipEvent) => void): void {
    this.#listeners.push(listener)
  }

  /** Fails pending requests with NOT_LEADER_OR_FOLLOWER and closes all streams. The logs may be closed afterward. */
  async shutdown(): Promise<void> {
    this.#metadata.stop()
    this.#partitions.close()
    this.#alterPartition.close()
    this.#isrChecks.close()
    this.#throttles.close()
    const closed = this.#lifecycle.close()
    this.#leaderStreams.close()
    this.#followerStreams.close()
    await closed
    for (const timeouts of Object.values(this.#timeouts)) timeouts.close()
  }
}

function contextOf(options: ReplicaManagerOptions): ReplicationContext {
  const { self, image, detector, clock, scheduler, logger, metrics, config, limits } = options
  const brokers = brokerDirectory(image)
  const contacts = new FollowerContacts()
  return {
    self,
    image,
    detector,
    clock,
    scheduler,
    logger,
    config,
    limits: { ...defaultReplicationLimits, ...limits },
    coldRecordsOf: options.coldRecordsOf,
    tierRemainsOf: options.tierRemainsOf,
    saveTierStart: options.saveTierStart,
    meters: createMeters(metrics),
    brokers,
    connectedBrokers: { ...brokers, isActive: (broker) => contacts.has(broker) && brokers.isActive(broker) },
    contacts,
    controller: options.controller,
    largeReads: new KeyedSemaphore(1),
    throttles: new ReplicationThrottles(clock, scheduler, config)
  }
}
