import {
  BrokerId,
  NO_BROKER,
  randomUuid,
  siteOfRack,
  type Clock,
  type Logger,
  type Metrics,
  type Random,
  type Scheduler,
  type Timer
} from '@gregor/base'
import type { BrokerConfig } from '@gregor/config'
import {
  decodeMetadataBatch,
  decodeSnapshot,
  encodeSnapshot,
  type Endpoint,
  hasLargeClusterFormats,
  type InSlices,
  type MetadataDelta,
  type MetadataImage,
  type MetadataRecord,
  MetadataStore,
  recoveryIndex,
  supportedFeatures,
  unsupportedFeature,
  withBucketSupport
} from '@gregor/metadata'
import type {
  BrokerRequest,
  CallRequest,
  CallResponseInput,
  LogEndInput,
  PeerAddress,
  MisplacedStateRequest,
  KeptEndsRequest,
  OffsetLookupsRequest,
  PeerConnection,
  FailureDetector,
  PeerIdentity,
  Peers,
  PeerServer,
  RegisterInput
} from '@gregor/rpc'
import type { RaftStatus } from 'raft-ts'
import { Balancer } from '../balance/balancer.ts'
import type { BalanceReport } from '../balance/report.ts'
import { BrokerSession } from '../client/broker-lifecycle.ts'
import { RetryingControllerClient } from '../client/controller-client.ts'
import type { ControllerLink } from '../client/controller-link.ts'
import { LeaderTracker } from '../client/leader-tracker.ts'
import { localLink } from '../client/local-link.ts'
import type { ReportedDir } from '../core/balance/replica-loads.ts'
import { ControllerCore } from '../core/controller-core.ts'
import { shareDefault } from '../core/sites/site-configs.ts'
import { AddressBook } from '../quorum/address-book.ts'
import type { TakenOver } from '../quorum/kafka-metadata.ts'
import { MembersTransport } from '../quorum/members-transport.ts'
import { QuorumMembership } from '../quorum/quorum-membership.ts'
import { catchUp } from '../raft/catch-up.ts'
import { RaftDriver } from '../raft/raft-driver.ts'
import type { RaftStorage } from '../raft/raft-storage.ts'
import { raftTiming } from '../raft/raft-timing.ts'
import type { BrokerLifecycle, ControllerNode, DeltaListener } from '../types.ts'
import { ActiveController } from './active-controller.ts'
import { isLastBroker } from '../core/quorum/last-broker.ts'
import { affectsAllBrokers } from './awaited-brokers.ts'
import { BrokerProber } from './broker-prober.ts'
import { logDelta } from './change-log.ts'
import { ControllerPlacement } from './controller-placement.ts'
import { ControllerService } from './controller-service.ts'
import { warnOfAwaitedBrokers } from './kafka-brokers.ts'
import { keepRoundTripGauges, NodeMetrics } from './node-metrics.ts'
import { measuredStorage } from './raft-metrics.ts'
import { QuorumAdmin } from './quorum-admin.ts'
import { QuorumChanges } from './quorum-changes.ts'
import { Resignation } from './resignation.ts'
import { SessionServer } from './session-server.ts'

export interface BrokerDescription {
  readonly endpoints: readonly Endpoint[]
  readonly rpcHost: string
  readonly rpcPort: number
  /** The broker epoch of the previous incarnation if that incarnation shut down cleanly. Otherwise, the value is -1. */
  readonly previousBrokerEpoch: number
  /** The id of the data directory (`directory.id` in meta.properties). */
  readonly storageId: string
}

export interface ControllerNodeOptions {
  readonly nodeId: BrokerId
  /** A UUID that identifies this run of the process. It is also sent to peers. */
  readonly incarnationId: string
  /**
   * The `directory.id` of the metadata log directory. Together with the node id, it identifies this quorum member
   * (KIP-853). The directory id must be stored durably before `start` is called. If the metadata log was lost, a new
   * directory id must be used instead.
   */
  readonly directoryId: string
  /** `controller.quorum.voters`: either the initial voters or the nodes through which the quorum is discovered. */
  readonly voters: readonly PeerAddress[]
  /** `controller.quorum.bootstrap.servers`: used to discover the quorum if `voters` lists no other node. */
  readonly bootstrapServers?: readonly { readonly host: string; readonly port: number }[]
  /** True if this node has the controller role. It may then replace a removed voter or bootstrap a quorum. */
  readonly mayBootstrap?: boolean
  readonly config: BrokerConfig
  /** The cluster id, if the data directory has one. Otherwise the first active controller generates the id. */
  readonly clusterId: string | undefined
  /** The initial credentials of a new cluster. Defaults to none. */
  readonly firstUsers?: readonly MetadataRecord[]
  /** The data that `gregor migrate` left in the directories, if they were migrated from Apache Kafka. */
  readonly takenOver?: TakenOver | undefined
  /** Called each time the broker registers. The ports are known by then. */
  readonly broker: () => BrokerDescription
  /** If false, this node is only a controller and registers no broker. Defaults to true. */
  readonly registers?: boolean
  /**
   * If this node has lost its metadata log, this callback is called once the other nodes have learned its new directory
   * id. The callback must persist `directoryId`.
   */
  readonly onReadmitted?: () => Promise<void>
  /**
   * The node awaits this callback before it joins the quorum. The callback must record that a metadata log exists, so
   * that a later loss of the log can be detected.
   */
  readonly onMember?: () => Promise<void>
  /** Returns the metadata index up to which the broker has set up its partitions. Defaults to the applied index. */
  readonly appliedIndex?: () => number
  /** Whether the broker is too low on disk space to accept produced records. Defaults to false. */
  readonly lacksRoom?: () => boolean
  readonly isCordoned?: () => boolean
  /** Optional. Returns the end offsets of the broker's open logs. Elections need them after a quorum recovery. */
  readonly logEnds?: () => LogEndInput[]
  /** Called when the connection to another quorum member breaks. */
  readonly onPeerLost?: (peer: BrokerId) => void
  /** Returns a broker's log dirs, or rejects if the broker does not respond. Omit this to disable the balancer. */
  readonly logDirsOf?: (broker: BrokerId) => Promise<readonly ReportedDir[]>
  /** Handles requests from other brokers. By default, such requests are rejected. */
  readonly serveBroker?: (request: BrokerRequest) => Promise<CallResponseInput>
  readonly serveMisplacedState?: (request: MisplacedStateRequest) => Promise<CallResponseInput>
  readonly serveOffsetLookups?: (request: OffsetLookupsRequest) => CallResponseInput
  readonly serveKeptEnds?: (request: KeptEndsRequest) => CallResponseInput
  readonly storage: RaftStorage
  readonly peers: Peers
  /** Estimates how slow the other nodes are and adapts timeouts accordingly. */
  readonly detector: FailureDetector
  /** Handlers are registered on this server immediately. The server must be listening before `start` is called. */
  readonly server: PeerServer
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly metrics: Metrics
  /** Called if the metadata log cannot be written. The process should then exit. */
  readonly onFailure: (error: Error) => void
}

/** Creates a node's quorum member, active controller, broker session and controller client. */
export function createControllerNode(options: ControllerNodeOptions): ControllerNode {
  return new Node(options)
}

class Node implements ControllerNode {
  readonly #options: ControllerNodeOptions
  readonly #image = new MetadataStore()
  readonly #listeners = new Set<DeltaListener>()
  readonly #book: AddressBook
  readonly #raft: RaftDriver
  readonly #membership: QuorumMembership
  readonly #prober: BrokerProber
  readonly #service: ControllerService
  readonly #sessions: SessionServer
  readonly #tracker: LeaderTracker
  readonly #session: BrokerSession
  readonly #metrics: NodeMetrics
  /** The features supported by this node and by each quorum member that it has heard from. */
  readonly #memberFeatures: Map<BrokerId, string>
  /** The directory ids of the other members. */
  readonly #memberDirectories = new Map<BrokerId, string | undefined>()
  readonly #memberRacks = new Map<BrokerId, string | undefined>()
  readonly #placement: ControllerPlacement
  #resignation: Resignation | undefined
  #active: ActiveController | undefined
  #balancer: Balancer | undefined
  #awaitedWarning: Timer | undefined
  /** The most recent leader that was not this node. */
  #formerLeader = NO_BROKER
  readonly client: RetryingControllerClient

  constructor(options: ControllerNodeOptions) {
    this.#options = options
    const { nodeId, peers, scheduler, logger, config } = options
    const { voters: configured, bootstrapServers = [] } = options
    this.#memberFeatures = new Map([[nodeId, supportedFeatures]])
    this.#book = new AddressBook({ nodeId, peers, image: this.#image, configured, bootstrapServers })
    this.#raft = this.#createRaft()
    this.#membership = this.#createMembership()
    const active = (): ActiveController | undefined => this.#active
    const leaderId = (): BrokerId => this.leaderId
    this.#prober = new BrokerProber({
      ...options,
      isStopping: () => this.#session.isStopping,
      onProbe: (broker) => this.#raft.contactDirectly(broker)
    })
    const timing = raftTiming(config.values)
    const shared = { ...options, raft: this.#raft, image: this.#image }
    this.#placement = new ControllerPlacement({ ...shared, reportedRack: (member) => this.#memberRacks.get(member) })
    const quorumChanges = new QuorumChanges(shared)
    const listenerName = config.values['controller.listener.names'][0] ?? 'CONTROLLER'
    const quorumAdmin = new QuorumAdmin({
      ...shared,
      changes: quorumChanges,
      tickMs: timing.tickMs,
      listenerName,
      adminPort: config.values['admin.port']
    })
    const prober = this.#prober
    const refreshReports = (): Promise<void> | undefined => this.#balancer?.refreshReports()
    this.#service = new ControllerService({
      active,
      leaderId,
      prober,
      quorumChanges,
      quorumAdmin,
      refreshReports,
      logger
    })
    const onRoundTrip = (peer: BrokerId, ms: number): void =>
      options.detector.measured(peer, ms, options.clock.monotonicMs())
    this.#sessions = new SessionServer({
      onRoundTrip,
      active,
      leaderId,
      service: this.#service,
      clock: options.clock,
      logger
    })
    this.#tracker = new LeaderTracker(scheduler, leaderId)
    const linkTo = (controller: BrokerId): ControllerLink | undefined => this.#linkTo(controller)
    this.#session = new BrokerSession({
      nodeId,
      describe: () => this.#registration(),
      appliedIndex: options.appliedIndex ?? (() => this.#image.appliedIndex),
      lacksRoom: options.lacksRoom ?? (() => false),
      isCordoned: options.isCordoned ?? (() => false),
      awaitedLogEnds: (index) =>
        this.#image.comparingReplicas.get() === true && index >= recoveryIndex(this.#image)
          ? { logs: options.logEnds?.() ?? [] }
          : undefined,
      isLastBroker: () => isLastBroker(this.#image, this.#raft.confState?.voters ?? [], nodeId),
      leader: this.#tracker,
      linkTo,
      onRoundTrip,
      heartbeatIntervalMs: config.values['broker.heartbeat.interval.ms'],
      clock: options.clock,
      scheduler,
      logger
    })
    this.client = new RetryingControllerClient({
      nodeId,
      brokerEpoch: () => this.#session.brokerEpoch,
      leader: this.#tracker,
      term: () => this.#raft.term,
      linkTo,
      suspectLeader: () => this.#raft.suspectLeader(),
      whyQuorumIsLost: () => this.whyQuorumIsLost,
      clock: options.clock,
      random: options.random,
      requestTimeoutMs: config.values['request.timeout.ms']
    })
    this.#metrics = new NodeMetrics(options.metrics, this, options.clock)
    keepRoundTripGauges(options.metrics, options.detector, options.clock)
    options.server.register({
      session: (stream, peer) => this.#sessions.accept(stream, peer),
      call: (request, peer) => this.#call(request, peer)
    })
  }

  async start(): Promise<void> {
    await this.#membership.start()
    if (this.#options.registers !== false) this.#session.start()
  }

  /** Any node can serve inter-broker requests and quorum state queries. The rest must go to the active controller. */
  async #call(request: CallRequest, peer: PeerIdentity): Promise<CallResponseInput> {
    const { serveBroker, serveMisplacedState, serveOffsetLookups, serveKeptEnds } = this.#options
    if (request.offsetLookups !== undefined && serveOffsetLookups) return serveOffsetLookups(request.offsetLookups)
    if (request.keptEnds !== undefined && serveKeptEnds) return serveKeptEnds(request.keptEnds)
    if (request.misplacedState !== undefined && serveMisplacedState) return serveMisplacedState(request.misplacedState)
    if (request.brokerRequest !== undefined && serveBroker !== undefined) return serveBroker(request.brokerRequest)
    if (request.quorumState === undefined) return this.#service.call(request, peer)
    this.#memberFeatures.set(BrokerId(peer.nodeId), peer.features ?? '')
    return { leaderId: this.leaderId, quorumState: await this.#membership.answer(request.quorumState, peer) }
  }

  get image(): MetadataImage {
    return this.#image
  }

  get isActive(): boolean {
    return this.#active !== undefined
  }

  get leaderId(): BrokerId {
    return BrokerId(this.#raft.leaderId)
  }

  get quorumStatus(): RaftStatus | undefined {
    return this.#raft.status
  }

  get whyQuorumIsLost(): string | undefined {
    return this.#membership.whyQuorumIsLost
  }

  get whyPeersRefuse(): string | undefined {
    return this.leaderId === NO_BROKER ? this.#membership.refusal : undefined
  }

  get lifecycle(): BrokerLifecycle {
    return this.#session
  }

  balance(): Promise<BalanceReport> | undefined {
    return this.#balancer?.report()
  }

  catchUp(timeoutMs: number): Promise<boolean> {
    return catchUp(this.#raft, timeoutMs, this.#options)
  }

  onDelta(listener: DeltaListener): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  async stop(): Promise<void> {
    this.#session.stop()
    this.#membership.stop()
    if (this.isActive) {
      const rank = (voter: number): number => this.#placement.rank(voter)
      this.#resignation = new Resignation(this.#tracker, () => this.#raft.handOver(rank))
      await this.#resignation.run()
    }
    this.client.stop()
    await this.#raft.stop()
    this.#book.close()
  }

  #createRaft(): RaftDriver {
    const { nodeId, config, storage, detector, clock, metrics, scheduler, random, logger, onFailure } = this.#options
    return new RaftDriver({
      id: nodeId,
      storage: measuredStorage(storage, metrics, clock),
      transport: this.#createTransport(),
      stateMachine: {
        load: (index, data) => this.#load(index, data),
        apply: (index, data) => this.#apply(index, data),
        snapshot: () => encodeSnapshot(this.#image)
      },
      listener: {
        onActive: () => this.#becomeActive(),
        onInactive: () => this.#becomeInactive(),
        onLeader: (leader, term) => this.#leaderElected(BrokerId(leader), term),
        onApplied: () => this.#membership.applied(),
        onPeerLost: (peer) => this.#peerLost(BrokerId(peer)),
        onLeaderLost: (leader) => this.#leaderLost(BrokerId(leader)),
        onFailure
      },
      timing: raftTiming(config.values),
      shouldRelay: (learners) =>
        learners >= config.values['gregor.quorum.relay.observers.min'] && hasLargeClusterFormats(this.#image),
      siteOf: (member) => {
        const rack = this.#placement.rackOf(BrokerId(member))
        return rack ? siteOfRack(rack) : undefined
      },
      hasOtherDirectory: (member) => this.#hasOtherDirectory(BrokerId(member)),
      detector,
      snapshotIntervalBytes: config.values['metadata.log.max.record.bytes.between.snapshots'],
      clock,
      scheduler,
      random,
      logger
    })
  }

  #hasOtherDirectory(member: BrokerId): boolean {
    const running = this.#memberDirectories.get(member)
    const recorded = this.#image.quorumMembers.get(member)?.directoryId ?? ''
    return running !== undefined && recorded !== '' && running !== recorded
  }

  #createTransport(): MembersTransport {
    const { server, scheduler, logger } = this.#options
    const onConnected = (connection: PeerConnection): void => this.#membership.introduce(connection)
    const onGreeted = ({ nodeId, features = '', directoryId, rack }: PeerIdentity): void => {
      this.#memberRacks.set(BrokerId(nodeId), rack)
      this.#memberFeatures.set(BrokerId(nodeId), features)
      this.#memberDirectories.set(BrokerId(nodeId), directoryId)
    }
    return new MembersTransport({ book: this.#book, server, scheduler, logger, onGreeted, onConnected })
  }

  #createMembership(): QuorumMembership {
    const {
      voters,
      broker,
      mayBootstrap = false,
      onMember = async () => {},
      onReadmitted = async () => {}
    } = this.#options
    return new QuorumMembership({
      ...this.#options,
      voters: voters.map((voter) => ({ ...voter, nodeId: BrokerId(voter.nodeId), directoryId: '', voter: true })),
      mayBootstrap,
      autoJoin: this.#options.config.values['controller.quorum.auto.join.enable'],
      address: () => {
        const { rpcHost, rpcPort } = broker()
        return { host: rpcHost, port: rpcPort }
      },
      raft: this.#raft,
      image: this.#image,
      book: this.#book,
      // A new cluster must know the versions of all initial voters, even those that have not contacted this node yet.
      onFeatures: (member, features) => {
        if (!this.#memberFeatures.has(member)) this.#memberFeatures.set(member, features)
      },
      onReadmitted,
      onMember
    })
  }

  *#load(index: number, data: Uint8Array): InSlices<() => void> {
    const restore = yield* this.#image.prepareRestore(index, decodeSnapshot(data))
    return () => {
      this.#publish(restore())
      // The snapshot may contain changes that the controller is waiting for.
      this.#session.scheduleHeartbeat()
    }
  }

  #apply(index: number, data: Uint8Array): void {
    const records = decodeMetadataBatch(data)
    const delta = this.#image.replay(index, records)
    this.#publish(delta)
    if (records.some(affectsAllBrokers)) this.#session.scheduleHeartbeat()
  }

  #publish(delta: MetadataDelta): void {
    if (this.#active !== undefined) {
      logDelta(this.#options.logger, delta, this.#image, { isStopping: this.#session.isStopping })
      this.#metrics.noteChanges(delta, this.#image)
    }
    for (const id of delta.brokers) {
      const broker = this.#image.brokers.get(id)
      if (broker !== undefined) this.#options.detector.registered(id, broker.epoch)
    }
    this.#balancer?.note(delta, this.#image)
    if (delta.configs.length > 0) this.#placement.configChanged()
    for (const listener of this.#listeners) listener(delta, this.#image)
    const { nodeId } = this.#options
    // The controller waits for new leaders before it reports a topic as created.
    const leads = delta.partitions.some(({ before, after }) => after.leader === nodeId && before?.leader !== nodeId)
    // This broker is unfenced only after the controller learns that the broker has applied the metadata.
    if (leads || delta.brokers.includes(nodeId)) this.#session.scheduleHeartbeat()
  }

  #becomeActive(): void {
    const { config, clock, scheduler, random, logger, clusterId, firstUsers = [] } = this.#options
    const unsupported = unsupportedFeature(this.#image)
    if (unsupported !== undefined) {
      const message = `The cluster uses ${unsupported}, which this version does not support. Start the version that the other nodes run`
      this.#options.onFailure(new Error(message))
      return
    }
    const core = new ControllerCore(this.#image.clone(), config, clock.monotonicMs(), this.#memberFeatures)
    const { operationSeconds } = this.#metrics
    this.#active = new ActiveController({ core, raft: this.#raft, clock, scheduler, random, operationSeconds })
    logger.info({ term: this.#raft.term }, 'this node is the active controller')
    this.#active.start(clusterId ?? randomUuid(random), this.#raft.origin?.firstVoters ?? [], firstUsers)
    this.#service.probeAllBrokers(this.#active, this.#formerLeader)
    this.#startBalancer(this.#active)
    this.#placement.setActive(true)
    const shared = shareDefault(core.state)
    if ('code' in shared) logger.warn({}, `min.insync.racks in server.properties has no effect yet. ${shared.message}`)
    this.#awaitedWarning = warnOfAwaitedBrokers(this.#image, this.#options)
    this.#tracker.changed()
    this.#session.leaderChanged()
  }

  #startBalancer(active: ActiveController): void {
    const { logDirsOf } = this.#options
    if (logDirsOf === undefined) return
    this.#balancer = new Balancer({ ...this.#options, logDirsOf, active })
    this.#balancer.start()
  }

  #becomeInactive(): void {
    this.#awaitedWarning?.cancel()
    this.#placement.setActive(false)
    this.#balancer?.stop()
    this.#balancer = undefined
    this.#active?.stop()
    this.#active = undefined
    this.#options.logger.info({ term: this.#raft.term }, 'this node is no longer the active controller')
    this.#sessions.endAll()
    this.#tracker.changed()
  }

  #leaderElected(leader: BrokerId, term: number): void {
    if (leader !== this.#options.nodeId) this.#formerLeader = leader
    this.#options.logger.info({ leader, term }, 'the quorum has a leader')
    this.#metrics.elections.inc()
    this.#tracker.changed()
    // A new leader cannot respond until it becomes active, so a broker on the same node as the leader waits for that to
    // happen.
    if (leader !== this.#options.nodeId) this.#session.leaderChanged()
  }

  #peerLost(peer: BrokerId): void {
    if (this.#active !== undefined) void this.#service.suspect(this.#active, peer)
    this.#resignation?.peerLost(peer)
    this.#options.onPeerLost?.(peer)
  }

  /** Probes the previous leader early, so that the result is ready when the next leader needs it. */
  #leaderLost(leader: BrokerId): void {
    const registration = this.#image.brokers.get(leader)
    if (registration !== undefined && !registration.fenced) void this.#prober.ask(registration)
  }

  #linkTo(controller: BrokerId): ControllerLink | undefined {
    const { nodeId, incarnationId } = this.#options
    if (controller !== nodeId) return this.#book.connection(controller)
    const local = {
      accept: (...session: Parameters<SessionServer['accept']>) => this.#sessions.accept(...session),
      call: (...call: Parameters<ControllerService['call']>) => this.#service.call(...call)
    }
    return localLink(local, { nodeId, incarnationId })
  }

  #registration(): RegisterInput {
    const { nodeId, incarnationId, config, broker, takenOver } = this.#options
    const { endpoints, rpcHost, rpcPort, previousBrokerEpoch, storageId } = broker()
    return {
      brokerId: nodeId,
      incarnationId,
      rpcHost,
      rpcPort,
      listeners: endpoints,
      rack: config.values['broker.rack'] ?? '',
      // Once this process has had an epoch, the one from its start would make its logs look like an older copy.
      previousBrokerEpoch: this.lifecycle.brokerEpoch < 0 ? previousBrokerEpoch : -1,
      storageId,
      features: withBucketSupport(supportedFeatures, config.values['remote.log.storage.system.enable']),
      kafkaIncarnationId: takenOver?.run?.incarnationId ?? '',
      kafkaWasKilled: takenOver?.run?.wasKilled ?? false
    }
  }
}
