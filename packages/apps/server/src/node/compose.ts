import { type BrokerId, LoggerTree, randomUuid } from '@gregor/base'
import { brokerValues, ConfigResourceType, storedBatchBytesMax } from '@gregor/config'
import { type ControllerNode, createControllerNode, type TakenOver } from '@gregor/controller'
import { createBroker, createBrokerMemory, type KafkaBroker, planMemory, prepareWithin } from '@gregor/kafka-api'
import type { LogManager } from '@gregor/log'
import {
  type MetadataDelta,
  type MetadataImage,
  type MetadataRecord,
  supportedFeatures,
  withBucketSupport
} from '@gregor/metadata'
import { ReplicaManager } from '@gregor/replication'
import { FailureDetector, type LogEndInput, PeerPool, type PeerServer } from '@gregor/rpc'
import { keptEndOf } from '@gregor/share'
import { processMetrics } from '../metrics/process-metrics.ts'
import type { NodeConfig } from '../config/node-config.ts'
import { BrokerRequests } from './broker-requests.ts'
import { cleanerSettings } from './storage/cleaner-settings.ts'
import type { Component } from './component.ts'
import { type Coordinators, createCoordinators } from './coordinators/coordinators.ts'
import type { DirectoryIdentities } from './storage/directory-identities.ts'
import { type HttpParts, LazyHttp } from './admin/lazy-http.ts'
import { logDirSettings } from './storage/log-dir-settings.ts'
import { logDirsOf } from './storage/log-dirs-of.ts'
import type { MetadataLog } from './storage/metadata-log.ts'
import { checkBucketOfController } from './services/missing-bucket.ts'
import { NodeLinks } from './services/node-links.ts'
import type { NodeTier } from './services/node-tier.ts'
import type { DescriptorPlan } from './plan-descriptors.ts'
import { type Platform, platformFor } from './platform.ts'
import { topicSettings } from './storage/topic-settings.ts'

export interface NodeResources {
  readonly config: NodeConfig
  readonly platform: Platform
  readonly logs: LogManager
  readonly identities: DirectoryIdentities
  readonly metadataLog: MetadataLog
  readonly descriptors: DescriptorPlan
  readonly firstUsers: readonly MetadataRecord[]
  readonly takenOver?: TakenOver | undefined
  readonly onFailure: (error: Error) => void
}

/** The callbacks that a node provides to its components. */
interface NodeCallbacks {
  /** Returns undefined while the client listeners are open. */
  readonly whyNotServing: () => string | undefined
  /** The index of the last metadata entry that the broker has applied in its role as partition leader. */
  readonly servedIndex: () => number
  readonly onMetadata: (delta: MetadataDelta) => void
}

export interface NodeParts {
  readonly server: PeerServer
  readonly controller: ControllerNode
  readonly replicas: ReplicaManager
  readonly coordinators: Coordinators
  readonly brokers: BrokerRequests
  readonly broker: KafkaBroker
  /** Undefined if this node has no bucket. */
  readonly tier: NodeTier | undefined
  readonly http: LazyHttp
  readonly links: NodeLinks
  readonly components: readonly Component[]
}

/** Creates the components of a node and connects them. No port is opened until the node starts them. */
export function composeNode(resources: NodeResources, node: NodeCallbacks): NodeParts {
  const { config, platform, logs, identities, metadataLog, firstUsers, takenOver, onFailure } = resources
  const { nodeId, roles, values } = config
  const incarnationId = randomUuid(platform.random)
  const { clusterId } = identities
  // The controller may ask for the cluster id before the controller itself is fully constructed.
  let liveClusterId = (): string | undefined => undefined
  const identity = {
    nodeId,
    incarnationId,
    clusterId: () => liveClusterId() ?? clusterId ?? '',
    features: withBucketSupport(supportedFeatures, values['remote.log.storage.system.enable']),
    directoryId: metadataLog.directoryId,
    rack: config.rack
  }
  platform.metrics.onScrape(() => {
    const id = identity.clusterId()
    if (id !== '') platform.metrics.gauge(processMetrics.clusterInfo, { cluster_id: id }).set(1)
  })
  const peers = platform.createPeers(identity)
  const server = platform.createPeerServer({ ...config.rpc, identity })
  const detector = new FailureDetector()
  // Do not direct clients to the peer while the controller is checking whether that peer is alive.
  const onPeerLost = (peer: BrokerId): void => broker.peerLost(peer, client.reportPeerDown(peer))
  const controller: ControllerNode = createControllerNode({
    ...platformFor(platform, 'controller'),
    nodeId,
    incarnationId,
    clusterId,
    peers,
    server,
    detector,
    voters: config.voters.map(({ id, host, port }) => ({ nodeId: id, host, port })),
    bootstrapServers: config.bootstrapServers,
    mayBootstrap: roles.controller,
    storage: metadataLog.storage,
    directoryId: metadataLog.directoryId,
    firstUsers,
    takenOver,
    registers: roles.broker,
    onReadmitted: () => identities.replaceDirectoryId(metadataLog.directoryId),
    onMember: () => identities.update({ quorumMember: true }),
    config: config.broker,
    broker: () => ({
      endpoints: config.advertised,
      rpcHost: config.advertisedRpc.host,
      rpcPort: config.advertisedRpc.port,
      previousBrokerEpoch: logs.cleanShutdownEpoch,
      storageId: identities.storageId
    }),
    // Clients are directed to this broker as soon as it is unfenced, so the controller must not unfence it until it is
    // ready.
    appliedIndex: node.servedIndex,
    lacksRoom: () => logs.isShort,
    isCordoned: () => logs.isCordoned,
    logEnds: () => logEndsOf(nodeId, image, logs),
    onPeerLost,
    logDirsOf: (id) => logDirsOf(brokers, id, image),
    serveMisplacedState: (request) => brokers.handleMisplacedState(request),
    serveOffsetLookups: (request) => brokers.handleOffsetLookups(request),
    serveKeptEnds: (request) => brokers.handleKeptEnds(request),
    serveBroker: (request) => brokers.answer(request),
    onFailure
  })
  const { image, client } = controller
  liveClusterId = () => image.clusterId
  // These connections carry Follow streams and inter-broker requests. The controller has separate connections.
  const brokerPeers = new PeerPool(peers)
  const memoryPlan = planMemory(values['gregor.memory.max.bytes'])
  const memory = createBrokerMemory(memoryPlan, [
    { bytesMax: memoryPlan.recentRecords, lend: (bytes) => logs.lendCacheMemory(bytes) }
  ])
  const prepareBatch = prepareWithin(memory.requests, platform.prepareBatch)
  logs.prepareBatchesWith(prepareBatch)
  const settingsOf = topicSettings({ image, nodeId, config: config.broker })
  const openTier = values['remote.log.storage.system.enable'] ? platform.openTier : undefined
  const replicas: ReplicaManager = new ReplicaManager({
    ...platformFor(platform, 'replication'),
    self: { brokerId: nodeId, brokerEpoch: () => controller.lifecycle.brokerEpoch },
    image,
    logs,
    topicSettings: settingsOf,
    isrAuthority: client,
    controller: {
      silentSinceMs: () => controller.lifecycle.unansweredSinceMs,
      probe: () => controller.lifecycle.applied()
    },
    openFollowStream: (leader) => brokerPeers.connect(leader).follow(),
    detector,
    prepareBatch,
    coldRecordsOf: openTier && ((log) => tier!.coldRecordsOf(log)),
    tierRemainsOf: openTier && ((log, options) => tier!.remainsOf(log, options)),
    saveTierStart: openTier && ((log, offset) => tier!.saveStart(log, offset)),
    reportPeerDown: onPeerLost,
    onSettled: () => controller.lifecycle.applied(),
    config: values,
    limits: { streamsWindowBytes: memoryPlan.replication }
  })
  const tier: NodeTier | undefined = openTier?.({
    config,
    platform: platformFor(platform, 'tier'),
    image,
    controller,
    logs,
    replicas
  })
  const bucketCheck =
    openTier === undefined && !roles.broker
      ? checkBucketOfController(controller, { config, scheduler: platform.scheduler, onFailure })
      : undefined
  const brokers: BrokerRequests = new BrokerRequests({
    nodeId,
    image,
    peers: brokerPeers,
    serve: () => (node.whyNotServing() === undefined ? broker.serveBrokerRequest : undefined),
    serveMisplacedState: (request) => coordinators.serveMisplacedState(request),
    serveKeptEnds: ({ partitions }) => ({ offsets: partitions.map((seen) => keptEndOf(replicas, seen)) }),
    serveOffsetLookups: ({ clients }) => ({
      clients: clients.map((client) => ({ lookups: coordinators.groups.offsetLookups.of(client) }))
    })
  })
  const coordinators = createCoordinators({
    config,
    platform,
    controller,
    replicas,
    brokers,
    settingsOf,
    wasMigrated: takenOver !== undefined
  })
  const httpParts = (): HttpParts => {
    const { clock, scheduler, random, logger, metrics } = platformFor(platform, 'broker')
    return {
      node: { nodeId, config: config.broker, metadata: controller, brokers, clock, scheduler, random, logger, metrics },
      broker: broker.inside(),
      whyNotServing: node.whyNotServing,
      quorum: {
        change: (change, timeoutMs) => client.changeSession(change, timeoutMs),
        catchUp: (timeoutMs) => controller.catchUp(timeoutMs)
      },
      controllerId: () => controller.leaderId,
      linkCalls: links.calls,
      openRelay: (id) => {
        const peer = image.brokers.get(id as BrokerId)
        const address = peer
          ? { host: peer.rpcHost, port: peer.rpcPort }
          : (config.voters.find((voter) => voter.id === id) ?? image.quorumMembers.get(id as BrokerId))
        return address && brokerPeers.connect({ nodeId: id, host: address.host, port: address.port }).relay()
      }
    }
  }
  const http = new LazyHttp(() => platform.openHttp?.(httpParts()), platform.logger)
  const links: NodeLinks = new NodeLinks({
    image,
    whyNotServing: node.whyNotServing,
    logger: platform.logger,
    open: () => {
      const { clock, scheduler, random, logger, metrics } = platformFor(platform, 'link')
      const own = { nodeId, controller, replicas, coordinators, prepareBatch, http: http.node }
      const limits = { memoryBytes: memoryPlan.links, unpackedBytesMax: storedBatchBytesMax(values) }
      return platform.openLinks?.({ ...own, ...limits, clock, scheduler, random, logger, metrics })
    }
  })
  server.register({ follow: (stream, peer) => replicas.acceptFollower(stream, peer), relay: http.acceptRelay })
  // Subscribe before creating the Kafka API, so that the replicas apply each change before the API's listeners see it.
  controller.onDelta(node.onMetadata)
  const { groups, transactions, shareStates, shareCoordinator } = coordinators
  const broker: KafkaBroker = createBroker({
    nodeId,
    listeners: config.clientListeners.map((listener) => ({
      ...listener,
      sasl: config.sasl.listeners.get(listener.name)
    })),
    config: config.broker,
    createListener: platform.createClientListener,
    memory,
    connectionDescriptors: resources.descriptors.connections,
    admin: config.admin,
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
      checkSchemas: platform.schemaChecks?.(http.node, prepareBatch) ?? (() => Promise.resolve(undefined)),
      sinkState: platform.sinkState?.(http.node),
      forwardWrites: links.forwardWrites,
      linkedTopics: links.linkedTopics,
      answerLink: http.answerLink,
      logDirs: logs
    }
  })
  const components: Component[] = [
    { stop: () => brokerPeers.close() },
    replication(resources, { controller, replicas }),
    { onMetadata: (delta) => tier?.apply(delta), stop: () => tier?.close() },
    { stop: () => bucketCheck?.cancel() },
    coordinators,
    { onMetadata: (delta) => links.apply(delta) }
  ]
  return { server, controller, replicas, coordinators, brokers, broker, tier, http, links, components }
}

function replication(
  { config, logs }: NodeResources,
  { controller, replicas }: Pick<NodeParts, 'controller' | 'replicas'>
): Component {
  return {
    onMetadata(delta) {
      if (config.roles.broker) replicas.apply(delta)
      if (!delta.configs.some(({ type }) => type === ConfigResourceType.broker)) return
      const values = brokerValues(controller.image, config.nodeId, config.broker)
      logs.configureCleaner(cleanerSettings(values))
      logs.configureDirs(logDirSettings(values))
      replicas.configureRates(values)
    },
    stop: () => replicas.shutdown()
  }
}

function logEndsOf(broker: BrokerId, image: MetadataImage, logs: LogManager): LogEndInput[] {
  return [...image.partitionsOf(broker)].flatMap(({ topicId, partition }) => {
    const log = logs.get(topicId, partition)
    if (log === undefined || log.failure !== undefined) return []
    return [{ topicId, partition, lastEpoch: log.lastEpoch, endOffset: log.logEndOffset }]
  })
}
