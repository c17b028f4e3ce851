import {
  LoggerTree,
  asError,
  type BrokerEpoch,
  type BrokerId,
  NO_BROKER,
  randomUuid,
  shortageAdvice,
  ShortageRetry,
  type Timer
} from '@gregor/base'
import { brokerValues, ConfigResourceType } from '@gregor/config'
import {
  type KafkaBroker,
  ProducerIdManager,
  createBroker,
  createBrokerMemory,
  clusterView,
  planMemory,
  prepareWithin,
  ShareStateClient,
  topicLayout
} from '@gregor/kafka-api'
import { type ControllerNode, createControllerNode, type TakenOver } from '@gregor/controller'
import { GroupCoordinator, ShareCoordinator, type ShareStates, TransactionCoordinator } from '@gregor/coordinator'
import { isDiskFailure, type LogManager, openLogManager } from '@gregor/log'
import {
  internalTopics,
  type MetadataDelta,
  type MetadataRecord,
  supportedFeatures,
  withBucketSupport
} from '@gregor/metadata'
import { ReplicaManager } from '@gregor/replication'
import { FailureDetector, PeerPool, type PeerServer, type Peers } from '@gregor/rpc'
import type { NodeConfig } from '../config/node-config.ts'
import { BrokerRequests } from './broker-requests.ts'
import { type FolderIdentity, readFolderIdentities, storageIdOf, writeFolderIdentity } from './meta-properties.ts'
import { type MetadataLog, openMetadataLog } from './metadata-log.ts'
import { type Platform, platformFor } from './platform.ts'
import { coordinatorLog } from './coordinator-log.ts'
import { cleanerSettings } from './cleaner-settings.ts'
import { logDirSettings } from './log-dir-settings.ts'
import { foundingCredentials } from './founding-credentials.ts'
import { groupSettings, notifyGroups } from './groups.ts'
import { lagPorts } from './lag-ports.ts'
import { type HttpParts, LazyHttp } from './lazy-http.ts'
import { logDirsOf } from './log-dirs-of.ts'
import { logEndsOf } from './log-ends.ts'
import { clientListenFailure } from './listen-problem.ts'
import { markerPorts } from './marker-ports.ts'
import { checkBucketOfController, missingBucketError } from './missing-bucket.ts'
import type { NodeTier } from './node-tier.ts'
import { type DescriptorPlan, descriptorUses, descriptorWarning, planDescriptors } from './plan-descriptors.ts'
import { relocationPorts } from './relocation-ports.ts'
import { topicSettings } from './topic-settings.ts'

/** Whether the broker serves clients, and why not. */
export interface Readiness {
  readonly ready: boolean
  readonly detail: string
}

/** A running node. */
export interface RunningNode {
  readonly readiness: Readiness
  /** Current shortages that make clients wait or be refused, each with what to do. */
  readonly shortages: readonly string[]
  /** Its parts, for the simulator and tests. */
  readonly controller: ControllerNode
  readonly replicas: ReplicaManager
  readonly groups: GroupCoordinator
  readonly transactions: TransactionCoordinator
  readonly shareStates: ShareStates
  readonly brokers: BrokerRequests
  readonly logs: LogManager
  readonly shares: KafkaBroker['shares']
  /** Undefined = this node has no bucket. */
  readonly tier: NodeTier | undefined
  /** What HTTP routes get of this node. The first call loads their code. */
  readonly http: LazyHttp['node']
  readonly serveHttp: LazyHttp['serve']
  /** Moves leaderships away, answers requests in flight, flushes and closes everything. */
  stop(): Promise<void>
}

export interface RunningNodeOptions {
  readonly config: NodeConfig
  readonly platform: Platform
  /** Set when its folders come from Apache Kafka. */
  readonly takenOver?: TakenOver | undefined
  /** Called on a failure after which the process must end. */
  readonly onFailure: (error: Error) => void
}

/** How long a stopping broker waits for the controller to move its leaderships away. */
const CONTROLLED_SHUTDOWN_MS = 5000
/** How long writing the identity of a folder may wait for free space or file descriptors before the process gives up. */
const IDENTITY_WAIT_MS = 10_000
/** How long requests in flight may take after the listeners are closed. */
const REQUEST_GRACE_MS = 1000

/** Creates the parts of a node, connects them to each other and to the platform, and starts them in the right order. */
export async function runNode({ config, platform, takenOver, onFailure }: RunningNodeOptions): Promise<RunningNode> {
  // Whatever can prevent the start is checked before anything in the folders is changed.
  const { identities, unreadable } = await readIdentities({ config, platform })
  const metadataLog = await openMetadataLog(config, platform, identities)
  const logs = await openLogs({ config, platform, onFailure }).catch(async (error: unknown) => {
    await metadataLog.storage.close()
    throw error
  })
  for (const [folder, error] of unreadable) logs.failDir(folder, error)
  const firstUsers = await readFirstUsers({ config, platform, identities })
  const node = new Node({ config, platform, logs, identities, metadataLog, firstUsers, takenOver, onFailure })
  const closeLogs = (): Promise<void> => logs.close({ brokerEpoch: node.lastBrokerEpoch })
  try {
    await node.start()
  } catch (error) {
    await node.stop()
    await closeLogs()
    throw error
  }
  return {
    get readiness() {
      return node.readiness
    },
    get shortages() {
      return node.shortages
    },
    ...node.parts,
    logs,
    stop: async () => {
      await node.stop()
      await closeLogs()
    }
  }
}

/** The credentials of the users that the config names for a new cluster. */
async function readFirstUsers(options: {
  readonly config: NodeConfig
  readonly platform: Platform
  readonly identities: readonly FolderIdentity[]
}): Promise<readonly MetadataRecord[]> {
  const { config, platform, identities } = options
  if (identities.every(({ clusterId }) => clusterId === undefined)) {
    return foundingCredentials(config.sasl.foundingUsers, platform.random)
  }
  if (config.values['gregor.bootstrap.scram'] !== undefined) {
    platform.logger.info(
      {},
      'gregor.bootstrap.scram has no effect because the cluster already exists: use `gregor users` to change its users'
    )
  }
  return []
}

/** Reads the identities of the folders, and which log dirs are unreadable. */
async function readIdentities({ config, platform }: Pick<RunningNodeOptions, 'config' | 'platform'>): Promise<{
  readonly identities: FolderIdentity[]
  readonly unreadable: ReadonlyMap<string, Error>
}> {
  const { nodeId, logDirs, metadataDir } = config
  const unreadable = new Map<string, Error>()
  const leaveOut = (folder: string, error: Error): void => {
    if (folder === metadataDir || !isDiskFailure(error)) throw error
    unreadable.set(folder, error)
  }
  const folders = [...new Set([...logDirs, metadataDir])]
  return { identities: await readFolderIdentities({ ...platform, folders, nodeId, leaveOut }), unreadable }
}

async function openLogs({ config, platform, onFailure }: RunningNodeOptions): Promise<LogManager> {
  const { values, logDirs } = config
  const memory = planMemory(values['gregor.memory.max.bytes'])
  const logs = await openLogManager({
    ...values,
    ...cleanerSettings(values),
    ...platformFor(platform, 'log'),
    folders: logDirs,
    metadataFolder: config.metadataDir,
    onFailure,
    openFilesMax: planDescriptors(platform.openFilesLimit ?? Infinity, descriptorUses(config)).logFiles,
    cacheBytesMax: memory.recentRecords,
    indexBytesMax: memory.indexes,
    unwrittenBytesMax: memory.unwritten
  })
  logs.configureDirs(logDirSettings(values))
  return logs
}

/** The parts of a node and their connections. */
class Node {
  readonly #config: NodeConfig
  readonly #platform: Platform
  readonly #logs: LogManager
  readonly #metadataLog: MetadataLog
  readonly #firstUsers: readonly MetadataRecord[]
  readonly #takenOver: TakenOver | undefined
  readonly #onFailure: (error: Error) => void
  readonly #retry: ShortageRetry
  readonly #http: LazyHttp
  /** By the topic of the coordinator. */
  readonly #relocations = new Map<string, Pick<GroupCoordinator['relocation'], 'serve' | 'onMetadata'>>()
  #identities: readonly FolderIdentity[]
  #identityWritten: Promise<void> = Promise.resolve()
  #server: PeerServer | undefined
  #controller: ControllerNode | undefined
  /** Connections to other brokers, for Follow streams and requests. The controller has its own. */
  #brokerPeers: PeerPool | undefined
  #replicas: ReplicaManager | undefined
  #groups: GroupCoordinator | undefined
  #transactions: TransactionCoordinator | undefined
  #shareCoordinator: ShareCoordinator | undefined
  #shareStates: ShareStateClient | undefined
  #brokerRequests: BrokerRequests | undefined
  #broker: KafkaBroker | undefined
  #tier: NodeTier | undefined
  #bucketCheck: Timer | undefined
  #opening = false
  #serving = false
  #settledIndex = 0
  /** Needed after the session has ended: the clean-shutdown marker contains it (KIP-966). */
  lastBrokerEpoch = -1

  constructor(options: {
    readonly config: NodeConfig
    readonly platform: Platform
    readonly logs: LogManager
    readonly identities: readonly FolderIdentity[]
    readonly metadataLog: MetadataLog
    readonly firstUsers: readonly MetadataRecord[]
    readonly takenOver: TakenOver | undefined
    readonly onFailure: (error: Error) => void
  }) {
    this.#config = options.config
    this.#platform = options.platform
    this.#logs = options.logs
    this.#metadataLog = options.metadataLog
    this.#firstUsers = options.firstUsers
    this.#takenOver = options.takenOver
    this.#identities = options.identities.filter(({ folder }) => !options.logs.offlineDirs.includes(folder))
    this.#onFailure = options.onFailure
    this.#retry = new ShortageRetry(options.platform)
    this.#http = new LazyHttp(() => options.platform.openHttp?.(this.#httpParts()), options.platform.logger)
  }

  get readiness(): Readiness {
    const controller = this.#controller
    const whyLost = controller?.whyQuorumIsLost
    const noLeader = `the quorum has no leader${whyLost === undefined ? '' : `: ${whyLost}`}`
    if (!this.#config.roles.broker) {
      const led = (controller?.leaderId ?? NO_BROKER) !== NO_BROKER
      return led ? { ready: true, detail: 'ready' } : { ready: false, detail: noLeader }
    }
    if (controller?.quorumStatus === undefined) {
      const why = this.#metadataLog.isLost
        ? 'its metadata log was lost, and a majority of the voters must be up to readmit it'
        : 'the first start requires all voters, and a node with an empty disk must be admitted by a majority of them'
      return { ready: false, detail: `not a member of the quorum yet: ${why}` }
    }
    if (controller.lifecycle.brokerEpoch < 0) {
      return {
        ready: false,
        detail: whyLost === undefined ? 'not registered with the active controller yet' : noLeader
      }
    }
    if (!this.#serving) return { ready: false, detail: 'the client listeners are not open' }
    if (controller.lifecycle.fenced) return { ready: false, detail: 'fenced by the active controller' }
    return { ready: true, detail: 'ready' }
  }

  get shortages(): readonly string[] {
    const ofLogs = this.#logs.shortages.map(({ where, advice }) => `writes are waiting for ${where}: ${advice}`)
    if (this.#broker?.isOutOfDescriptors !== true) return ofLogs
    return [...ofLogs, `new client connections are refused: ${shortageAdvice('EMFILE')}`]
  }

  get parts(): Pick<
    RunningNode,
    | 'controller'
    | 'replicas'
    | 'groups'
    | 'transactions'
    | 'shareStates'
    | 'brokers'
    | 'shares'
    | 'tier'
    | 'http'
    | 'serveHttp'
  > {
    return {
      controller: this.#controller!,
      replicas: this.#replicas!,
      groups: this.#groups!,
      transactions: this.#transactions!,
      shareStates: this.#shareStates!,
      brokers: this.#brokerRequests!,
      shares: this.#broker!.shares,
      tier: this.#tier,
      http: this.#http.node,
      serveHttp: this.#http.serve
    }
  }

  async start(): Promise<void> {
    const { nodeId, metadataDir } = this.#config
    const { logger, random, fileSystem } = this.#platform
    const there = { partitions: this.#logs.found.length, ...descriptorUses(this.#config) }
    const warning = descriptorWarning(this.#descriptors, there)
    if (warning !== undefined) logger.warn({}, warning)
    // The folders of the logs exist already.
    await fileSystem.makeDirectory(metadataDir)
    this.#noteStorageId()
    // Other nodes learn the ids of this node's folders, which must be the same after a crash.
    await this.#noteIdentity({})
    const incarnationId = randomUuid(random)
    const controller = this.#compose(incarnationId)
    if (this.#config.roles.broker) this.#replicas!.start()
    // It asks other nodes for the quorum, and they ask it.
    await this.#server!.listen()
    await controller.start()
    logger.info({ nodeId, quorum: this.#config.voters.map(({ id }) => id) }, 'waiting for the quorum')
    const { lifecycle } = controller
    lifecycle.ready.then(
      () => logger.info({ brokerEpoch: lifecycle.brokerEpoch }, 'registered and serving clients'),
      this.#onFailure
    )
  }

  async stop(): Promise<void> {
    const { logger } = this.#platform
    const controller = this.#controller
    if (controller !== undefined && this.#serving && this.#config.values['controlled.shutdown.enable']) {
      logger.info({}, 'shutdown: transferring leadership of partitions')
      const { letGo } = await controller.lifecycle.controlledShutdown(CONTROLLED_SHUTDOWN_MS)
      logger.info(
        {},
        letGo ? 'shutdown: leadership of all partitions transferred' : 'shutdown: no controller responded; continuing'
      )
    }
    logger.info({}, 'shutdown: closing the listeners')
    await this.#http.close()
    this.#serving = false
    await this.#broker?.stop({ graceMs: REQUEST_GRACE_MS })
    this.#groups?.close()
    this.#transactions?.close()
    this.#shareStates?.close()
    this.#shareCoordinator?.close()
    this.#tier?.close()
    this.#bucketCheck?.cancel()
    await this.#replicas?.shutdown()
    this.#brokerPeers?.close()
    logger.info({}, 'shutdown: leaving the quorum')
    if (controller === undefined) await this.#metadataLog.storage.close()
    else await controller.stop()
    await this.#server?.close()
    logger.info({}, 'shutdown: flushing and closing the logs')
  }

  get #descriptors(): DescriptorPlan {
    return planDescriptors(this.#platform.openFilesLimit ?? Infinity, descriptorUses(this.#config))
  }

  #compose(incarnationId: string): ControllerNode {
    const { nodeId, rpc, clientListeners, sasl, broker: config, values } = this.#config
    const platform = this.#platform
    const clusterId = this.#identities.find((identity) => identity.clusterId !== undefined)?.clusterId
    const identity = {
      nodeId,
      incarnationId,
      clusterId: () => this.#controller?.image.clusterId ?? clusterId ?? '',
      features: withBucketSupport(supportedFeatures, values['remote.log.storage.system.enable']),
      directoryId: this.#metadataLog.directoryId
    }
    const peers = platform.createPeers(identity)
    const server = platform.createPeerServer({ ...rpc, identity })
    const detector = new FailureDetector()
    const controller = this.#createController({ incarnationId, clusterId, peers, server, detector })
    const { image, client } = controller
    const brokerPeers = new PeerPool(peers)
    const memoryPlan = planMemory(values['gregor.memory.max.bytes'])
    const memory = createBrokerMemory(memoryPlan)
    const prepareBatch = prepareWithin(memory.requests, platform.prepareBatch)
    const settingsOf = topicSettings({ image, nodeId, config })
    const openTier = values['remote.log.storage.system.enable'] ? platform.openTier : undefined
    const replicas = new ReplicaManager({
      ...platformFor(platform, 'replication'),
      self: { brokerId: nodeId, brokerEpoch: () => controller.lifecycle.brokerEpoch },
      image,
      logs: this.#logs,
      topicSettings: settingsOf,
      isrAuthority: client,
      controller: {
        silentSinceMs: () => controller.lifecycle.unansweredSinceMs,
        probe: () => controller.lifecycle.applied()
      },
      openFollowStream: (leader) => brokerPeers.connect(leader).follow(),
      detector,
      prepareBatch,
      coldRecordsOf: openTier && ((log) => this.#tier!.coldRecordsOf(log)),
      tierRemainsOf: openTier && ((log, options) => this.#tier!.remainsOf(log, options)),
      reportPeerDown: (peer) => this.#peerLost(peer),
      onSettled: () => controller.lifecycle.applied(),
      config: values,
      limits: { streamsWindowBytes: memoryPlan.replication }
    })
    this.#tier = openTier?.({
      config: this.#config,
      platform: platformFor(platform, 'tier'),
      image,
      controller,
      logs: this.#logs,
      replicas
    })
    if (openTier === undefined && !this.#config.roles.broker) {
      const options = { config: this.#config, scheduler: platform.scheduler, onFailure: this.#onFailure }
      this.#bucketCheck = checkBucketOfController(controller, options)
    }
    const brokers = new BrokerRequests({
      nodeId,
      image,
      peers: brokerPeers,
      serve: () => (this.#serving ? this.#broker?.serveBrokerRequest : undefined),
      serveMisplacedState: (request) => this.#relocations.get(request.topic)!.serve(request)
    })
    const wasMigrated = this.#takenOver !== undefined
    const layoutOf = (topic: string) => ({
      ...topicLayout(image, topic),
      relocation: relocationPorts({ topic, image, brokers, controller: client, wasMigrated })
    })
    const shareCoordinator = new ShareCoordinator({
      ...platformFor(platform, 'coordinator'),
      settings: values,
      log: coordinatorLog({
        topic: internalTopics.shareGroupState,
        image,
        replicas,
        timeoutMs: values['share.coordinator.write.timeout.ms']
      }),
      ...layoutOf(internalTopics.shareGroupState),
      partitionExists: ({ topicId, partition }) => image.partition(topicId, partition) !== undefined
    })
    const shareStates = new ShareStateClient({
      ...platformFor(platform, 'coordinator'),
      metadata: controller,
      controller: client,
      brokers,
      settings: values
    })
    const groups = new GroupCoordinator({
      ...platformFor(platform, 'coordinator'),
      settings: groupSettings(values),
      cluster: clusterView(image),
      lag: lagPorts({ image, brokers, settingsOf }),
      shareStates,
      log: coordinatorLog({
        topic: internalTopics.consumerOffsets,
        image,
        replicas,
        timeoutMs: values['offsets.commit.timeout.ms']
      }),
      ...layoutOf(internalTopics.consumerOffsets)
    })
    const producerIds = new ProducerIdManager(client)
    const timeoutMs = values['request.timeout.ms']
    const transactions = new TransactionCoordinator({
      ...platformFor(platform, 'coordinator'),
      settings: values,
      log: coordinatorLog({ topic: internalTopics.transactionState, image, replicas, timeoutMs }),
      ...layoutOf(internalTopics.transactionState),
      takeProducerId: () => producerIds.take(),
      markers: markerPorts({ image, brokers })
    })
    this.#relocations
      .set(internalTopics.consumerOffsets, groups.relocation)
      .set(internalTopics.transactionState, transactions.relocation)
      .set(internalTopics.shareGroupState, shareCoordinator.relocation)
    server.register({ follow: (stream, peer) => replicas.acceptFollower(stream, peer), relay: this.#http.acceptRelay })
    replicas.onLeadership(({ topic, partition, leading, leaderEpoch }) => {
      if (topic === internalTopics.consumerOffsets) groups.onLeadership(partition, leading, leaderEpoch)
      if (topic === internalTopics.transactionState) transactions.onLeadership(partition, leading, leaderEpoch)
      if (topic === internalTopics.shareGroupState) shareCoordinator.onLeadership(partition, leading, leaderEpoch)
    })
    controller.onDelta((delta) => this.#applied(delta))
    controller.lifecycle.onBrokerEpoch((epoch) => this.#registered(epoch))
    this.#broker = createBroker({
      nodeId,
      listeners: clientListeners.map((listener) => ({ ...listener, sasl: sasl.listeners.get(listener.name) })),
      config,
      createListener: platform.createClientListener,
      memory,
      connectionDescriptors: this.#descriptors.connections,
      admin: this.#config.admin,
      interceptRequests: platform.interceptRequests,
      ports: {
        ...platformFor(platform, 'broker'),
        loggers: platform.loggers ?? new LoggerTree(platform.logger, 'TRACE'),
        metadata: controller,
        controller: client,
        replicas,
        groups,
        transactions,
        shareStates,
        shareCoordinator,
        brokers,
        checkSchemas: platform.schemaChecks?.(this.#http.node, prepareBatch) ?? (() => Promise.resolve(undefined)),
        logDirs: this.#logs
      }
    })
    this.#server = server
    this.#controller = controller
    this.#brokerPeers = brokerPeers
    this.#replicas = replicas
    this.#groups = groups
    this.#transactions = transactions
    this.#shareStates = shareStates
    this.#shareCoordinator = shareCoordinator
    this.#brokerRequests = brokers
    return controller
  }

  #createController(options: {
    readonly incarnationId: string
    readonly clusterId: string | undefined
    readonly peers: Peers
    readonly server: PeerServer
    readonly detector: FailureDetector
  }): ControllerNode {
    const { nodeId, roles, voters, bootstrapServers, advertised, advertisedRpc, broker: config } = this.#config
    const controller: ControllerNode = createControllerNode({
      ...platformFor(this.#platform, 'controller'),
      ...options,
      nodeId,
      voters: voters.map(({ id, host, port }) => ({ nodeId: id, host, port })),
      bootstrapServers,
      mayBootstrap: roles.controller,
      storage: this.#metadataLog.storage,
      directoryId: this.#metadataLog.directoryId,
      firstUsers: this.#firstUsers,
      takenOver: this.#takenOver,
      registers: roles.broker,
      onReadmitted: () => this.#noteNewDirectory(),
      onMember: () => this.#noteIdentity({ quorumMember: true }),
      config,
      broker: () => ({
        endpoints: advertised,
        rpcHost: advertisedRpc.host,
        rpcPort: advertisedRpc.port,
        previousBrokerEpoch: this.#logs.cleanShutdownEpoch,
        storageId: storageIdOf(this.#identities, this.#config)
      }),
      // The controller unfences this broker, and clients connect to it, only when it serves them.
      appliedIndex: () => this.#servedIndex(),
      lacksRoom: () => this.#logs.isShort,
      isCordoned: () => this.#logs.isCordoned,
      logEnds: () => logEndsOf(nodeId, controller.image, this.#logs),
      onPeerLost: (peer) => this.#peerLost(peer),
      logDirsOf: (broker) => logDirsOf(this.#brokerRequests!, broker, controller.image),
      serveMisplacedState: (request) => this.#brokerRequests!.answerMisplacedState(request),
      serveBroker: (request) => this.#brokerRequests!.answer(request),
      onFailure: this.#onFailure
    })
    return controller
  }

  #httpParts(): HttpParts {
    const { nodeId, broker: config, voters } = this.#config
    const { clock, scheduler, random, logger, metrics } = platformFor(this.#platform, 'broker')
    const metadata = this.#controller!
    return {
      node: {
        nodeId,
        config,
        metadata,
        brokers: this.#brokerRequests!,
        clock,
        scheduler,
        random,
        logger,
        metrics
      },
      broker: this.#broker!.inside(),
      whyNotServing: () => (this.#serving ? undefined : this.readiness.detail),
      openRelay: (id) => {
        const broker = metadata.image.brokers.get(id as BrokerId)
        const address = broker
          ? { host: broker.rpcHost, port: broker.rpcPort }
          : voters.find((voter) => voter.id === id)
        return address && this.#brokerPeers!.connect({ ...address, nodeId: id }).relay()
      }
    }
  }

  /** The controller checks whether the peer is alive; in the meantime clients are not sent to it. */
  #peerLost(peer: BrokerId): void {
    this.#broker?.peerLost(peer, this.#controller!.client.reportPeerDown(peer))
  }

  /** Up to this metadata index the broker serves the partitions that it leads. */
  #servedIndex(): number {
    if (!this.#serving) return 0
    if (this.#replicas!.settled) this.#settledIndex = this.#controller!.image.appliedIndex
    return this.#settledIndex
  }

  /** Applies what was set for brokers while they run. */
  #configure(): void {
    const { nodeId, broker } = this.#config
    const values = brokerValues(this.#controller!.image, nodeId, broker)
    this.#logs.configureCleaner(cleanerSettings(values))
    this.#logs.configureDirs(logDirSettings(values))
    this.#replicas!.configureRates(values)
  }

  #applied(delta: MetadataDelta): void {
    if (this.#config.roles.broker) this.#replicas!.apply(delta)
    if (delta.configs.some(({ type }) => type === ConfigResourceType.broker)) this.#configure()
    this.#tier?.apply(delta)
    notifyGroups(this.#groups!, delta)
    this.#transactions!.onMetadata()
    for (const relocation of this.#relocations.values()) relocation.onMetadata()
    if (delta.removedTopics.length > 0) this.#shareCoordinator!.onTopicsDeleted()
    if (delta.clusterIdSet) {
      this.#noteIdentity({ clusterId: this.#controller!.image.clusterId }).catch(this.#onFailure)
    }
    this.#serveOnceCaughtUp()
  }

  #registered(epoch: BrokerEpoch): void {
    this.lastBrokerEpoch = epoch
    this.#replicas!.brokerEpochChanged()
    this.#serveOnceCaughtUp()
  }

  /** Opens the listeners when the metadata has this broker's own registration, and so everything before it. */
  #serveOnceCaughtUp(): void {
    const controller = this.#controller!
    const { brokerEpoch } = controller.lifecycle
    if (this.#serving || this.#opening || brokerEpoch < 0 || controller.image.appliedIndex < brokerEpoch) return
    this.#opening = true
    const missingBucket = missingBucketError(controller.image, this.#config)
    if (missingBucket !== undefined) return this.#onFailure(missingBucket)
    this.#broker!.start().then(
      () => {
        this.#serving = true
        controller.lifecycle.applied()
      },
      (cause: unknown) => this.#onFailure(clientListenFailure(asError(cause)))
    )
  }
  /** Updates the identities of the folders. The writes are sequential, because each replaces the same files. */
  #noteIdentity(known: Partial<Pick<FolderIdentity, 'clusterId' | 'quorumMember'>>): Promise<void> {
    this.#identities = this.#identities.map((identity) => ({ ...identity, ...known }))
    const identities = this.#identities
    this.#identityWritten = this.#identityWritten.then(async () => {
      await Promise.all(identities.map((identity) => this.#writeIdentity(identity)))
    })
    return this.#identityWritten
  }

  /** The metadata log of this node has a new directory id from now on. Its storage id, for the controller, stays the same. */
  #noteNewDirectory(): Promise<void> {
    const { metadataDir } = this.#config
    const storageId = storageIdOf(this.#identities, this.#config)
    const { directoryId } = this.#metadataLog
    this.#identities = this.#identities.map((identity) =>
      identity.folder === metadataDir ? { ...identity, directoryId, storageId } : identity
    )
    return this.#noteIdentity({})
  }

  async #writeIdentity(identity: FolderIdentity): Promise<void> {
    const { folder } = identity
    if (this.#logs.offlineDirs.includes(folder)) return
    this.#retry.waitUpTo(IDENTITY_WAIT_MS)
    const write = (): Promise<void> => writeFolderIdentity(identity, this.#platform.fileSystem)
    await this.#retry.run(folder, write).catch((error: unknown) => {
      this.#leaveOut(folder, asError(error))
    })
  }

  /** The failure of a log dir is tolerated, except for the folder of the metadata log. */
  #leaveOut(folder: string, error: Error): void {
    if (folder === this.#config.metadataDir || !isDiskFailure(error)) throw error
    this.#logs.failDir(folder, error)
  }

  #noteStorageId(): void {
    const { logDirs, metadataDir } = this.#config
    if (metadataDir === logDirs[0]) return
    const storageId = storageIdOf(this.#identities, this.#config)
    this.#identities = this.#identities.map((identity) =>
      identity.folder === metadataDir ? { ...identity, storageId } : identity
    )
  }
}
