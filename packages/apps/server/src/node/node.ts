import { addressText, asError, NO_BROKER, type Random, shortageAdvice } from '@gregor/base'
import type { TakenOver } from '@gregor/controller'
import type { ShareStates } from '@gregor/coordinator'
import { type KafkaBroker, planMemory } from '@gregor/kafka-api'
import { storedBatchBytesMax } from '@gregor/config'
import { type LogManager, openLogManager } from '@gregor/log'
import { isInternalTopic, kinds, type MetadataDelta, type MetadataRecord } from '@gregor/metadata'
import { SALT_RANDOM_BYTES, saltPassword, scramKeys, scramSalt } from '@gregor/protocol'
import type { BootstrapUser } from '../config/bootstrap-users.ts'
import type { NodeConfig } from '../config/node-config.ts'
import { cleanerSettings } from './storage/cleaner-settings.ts'
import { composeNode, type NodeParts, type NodeResources } from './compose.ts'
import type { Coordinators } from './coordinators/coordinators.ts'
import { DirectoryIdentities, readIdentities } from './storage/directory-identities.ts'
import type { LazyHttp } from './admin/lazy-http.ts'
import { clientListenFailure } from './listen-problem.ts'
import { logDirSettings } from './storage/log-dir-settings.ts'
import type { DirectoryIdentity } from './storage/meta-properties.ts'
import { openMetadataLog } from './storage/metadata-log.ts'
import { missingBucketError } from './services/missing-bucket.ts'
import { type DescriptorPlan, descriptorUses, descriptorWarning, planDescriptors } from './plan-descriptors.ts'
import { type Platform, platformFor } from './platform.ts'

/** Whether the broker serves clients and, if it does not, the reason. */
export interface Readiness {
  readonly ready: boolean
  readonly detail: string
}

/** A running node. Its components are exposed to HTTP routes, the simulator and tests. */
export interface RunningNode
  extends
    Pick<NodeParts, 'controller' | 'replicas' | 'brokers' | 'tier' | 'links'>,
    Pick<Coordinators, 'groups' | 'transactions'> {
  readonly readiness: Readiness
  /** Resource shortages that currently delay or reject clients, each with its remedy. */
  readonly shortages: readonly string[]
  readonly shareStates: ShareStates
  readonly logs: LogManager
  readonly shares: KafkaBroker['shares']
  /** Returns the node as HTTP routes see it. The first call loads the HTTP code. */
  readonly http: LazyHttp['node']
  readonly serveHttp: LazyHttp['serve']
  /** Transfers partition leadership, completes in-flight requests, then flushes and closes everything. */
  stop(): Promise<void>
}

export interface RunningNodeOptions {
  readonly config: NodeConfig
  readonly platform: Platform
  /** Set if the node's directories were migrated from Apache Kafka. */
  readonly takenOver?: TakenOver | undefined
  /** Called on a fatal error. The process must then exit. */
  readonly onFailure: (error: Error) => void
}

/** How long a broker that is shutting down waits for the controller to move leadership to other brokers. */
const CONTROLLED_SHUTDOWN_MS = 5000
/** How long in-flight requests may take to finish after the listeners are closed. */
const REQUEST_GRACE_MS = 1000

export async function runNode(options: RunningNodeOptions): Promise<RunningNode> {
  const { config, platform } = options
  // Run every check that can prevent startup before any directory is changed.
  const { identities: found, unreadable } = await readIdentities(config, platform)
  const metadataLog = await openMetadataLog(config, platform, found)
  const descriptors = planDescriptors(platform.openFilesLimit ?? Infinity, descriptorUses(config))
  const logs = await openLogs(options, descriptors).catch(async (error: unknown) => {
    await metadataLog.storage.close()
    throw error
  })
  for (const [directory, error] of unreadable) logs.failDir(directory, error)
  const firstUsers = await readFirstUsers(options, found)
  const identities = new DirectoryIdentities(found, { config, platform, logs })
  const warning = descriptorWarning(descriptors, { partitions: logs.found.length, ...descriptorUses(config) })
  if (warning !== undefined) platform.logger.warn({}, warning)
  let node: Node | undefined
  const stop = async (): Promise<void> => {
    await (node?.stop() ?? metadataLog.storage.close())
    await logs.close({ brokerEpoch: node?.lastBrokerEpoch ?? -1 })
  }
  try {
    await platform.fileSystem.makeDirectory(config.metadataDir)
    await identities.persist()
    node = new Node({ ...options, logs, identities, metadataLog, descriptors, firstUsers })
    await node.start()
  } catch (error) {
    await stop()
    throw error
  }
  const { controller, replicas, brokers, tier, links, coordinators, broker, http } = node.parts
  return {
    get readiness() {
      return node.readiness
    },
    get shortages() {
      const waits = logs.shortages.map(({ where, advice }) => `writes are waiting for ${where}: ${advice}`)
      return broker.isOutOfDescriptors
        ? [...waits, `new client connections are refused: ${shortageAdvice('EMFILE')}`]
        : waits
    },
    controller,
    replicas,
    brokers,
    tier,
    links,
    logs,
    groups: coordinators.groups,
    transactions: coordinators.transactions,
    shareStates: coordinators.shareStates,
    shares: broker.shares,
    http: http.node,
    serveHttp: http.serve,
    stop
  }
}

async function readFirstUsers(
  { config, platform }: RunningNodeOptions,
  identities: readonly DirectoryIdentity[]
): Promise<readonly MetadataRecord[]> {
  if (identities.every(({ clusterId }) => clusterId === undefined)) {
    return Promise.all(config.sasl.bootstrapUsers.map((user) => bootstrapCredential(user, platform.random)))
  }
  if (config.values['gregor.bootstrap.scram'] !== undefined) {
    platform.logger.info(
      {},
      'gregor.bootstrap.scram has no effect because the cluster already exists: use `gregor users` to change its users'
    )
  }
  return []
}

async function openLogs(
  { config, platform, onFailure }: RunningNodeOptions,
  descriptors: DescriptorPlan
): Promise<LogManager> {
  const { values, logDirs } = config
  const memory = planMemory(values['gregor.memory.max.bytes'])
  const logs = await openLogManager({
    ...values,
    ...cleanerSettings(values),
    ...platformFor(platform, 'log'),
    directories: logDirs,
    metadataDirectory: config.metadataDir,
    onFailure,
    isInternalTopic,
    openFilesMax: descriptors.logFiles,
    cacheBytesMax: memory.recentRecords,
    indexBytesMax: memory.indexes,
    unpackedBytesMax: storedBatchBytesMax(values),
    unwrittenBytesMax: memory.unwritten
  })
  logs.configureDirs(logDirSettings(values))
  return logs
}

/** Starts and stops the components of a node in the right order, and decides when the node serves clients. */
class Node {
  readonly parts: NodeParts
  readonly #resources: NodeResources
  #opening = false
  #serving = false
  #settledIndex = 0
  /** The epoch is kept after the controller session ends, because the clean-shutdown marker needs it (KIP-966). */
  lastBrokerEpoch = -1

  constructor(resources: NodeResources) {
    this.#resources = resources
    this.parts = composeNode(resources, {
      whyNotServing: () => (this.#serving ? undefined : this.readiness.detail),
      servedIndex: () => this.#servedIndex(),
      onMetadata: (delta) => this.#onMetadata(delta)
    })
    const { controller, replicas } = this.parts
    controller.lifecycle.onBrokerEpoch((epoch) => {
      this.lastBrokerEpoch = epoch
      replicas.brokerEpochChanged()
      this.#serveOnceCaughtUp()
    })
  }

  get readiness(): Readiness {
    const { controller } = this.parts
    const { config, metadataLog } = this.#resources
    const refusal = this.#serving ? undefined : controller.whyPeersRefuse
    if (refusal !== undefined) return { ready: false, detail: `cannot work with another node: ${refusal}` }
    const whyLost = controller.whyQuorumIsLost
    const noLeader = `the quorum has no leader${whyLost === undefined ? '' : `: ${whyLost}`}`
    if (!config.roles.broker) {
      const led = controller.leaderId !== NO_BROKER
      return led ? { ready: true, detail: 'ready' } : { ready: false, detail: noLeader }
    }
    if (controller.quorumStatus === undefined) {
      const why = metadataLog.isLost
        ? 'its metadata log was lost, and a majority of the voters must be up to readmit it'
        : 'all voters must be up when the cluster first starts; a node with an empty disk must be admitted by a majority of the voters'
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

  async start(): Promise<void> {
    const { config, platform, onFailure } = this.#resources
    const { logger } = platform
    const { controller, replicas, server } = this.parts
    if (config.roles.broker) replicas.start()
    // Nodes query each other to discover the quorum, so the server must already be listening.
    await server.listen()
    await controller.start()
    const quorum = config.voters.map(({ id }) => id)
    const bootstrapServers = quorum.length === 0 ? config.bootstrapServers.map(addressText) : undefined
    logger.info({ nodeId: config.nodeId, quorum, bootstrapServers }, 'waiting for the quorum')
    const { lifecycle } = controller
    lifecycle.ready.then(
      () => logger.info({ brokerEpoch: lifecycle.brokerEpoch }, 'registered and serving clients'),
      onFailure
    )
  }

  async stop(): Promise<void> {
    const { config, platform } = this.#resources
    const { logger } = platform
    const { controller, broker, http, links, components, server } = this.parts
    if (this.#serving && config.values['controlled.shutdown.enable']) {
      logger.info({}, 'shutdown: transferring leadership of partitions')
      const { letGo } = await controller.lifecycle.controlledShutdown(CONTROLLED_SHUTDOWN_MS)
      const outcome = letGo
        ? 'the controller has transferred leadership of every partition that another replica can lead'
        : controller.lifecycle.isLastBroker
          ? 'no other broker is left to lead the partitions'
          : 'no controller responded; continuing'
      logger.info({}, `shutdown: ${outcome}`)
    }
    logger.info({}, 'shutdown: closing the listeners')
    await links.stop()
    await http.close()
    this.#serving = false
    await broker.stop({ graceMs: REQUEST_GRACE_MS })
    for (const component of components.toReversed()) await component.stop?.()
    logger.info({}, 'shutdown: leaving the quorum')
    await controller.stop()
    await server.close()
    logger.info({}, 'shutdown: flushing and closing the logs')
  }

  #servedIndex(): number {
    if (!this.#serving) return 0
    const { replicas, controller } = this.parts
    if (replicas.settled) this.#settledIndex = controller.image.appliedIndex
    return this.#settledIndex
  }

  #onMetadata(delta: MetadataDelta): void {
    const { identities, onFailure } = this.#resources
    const { components, controller } = this.parts
    for (const component of components) component.onMetadata?.(delta)
    if (delta.clusterIdSet) identities.update({ clusterId: controller.image.clusterId }).catch(onFailure)
    this.#serveOnceCaughtUp()
  }

  /** Opens the listeners once the broker has seen its own registration in the metadata. */
  #serveOnceCaughtUp(): void {
    const { config, onFailure } = this.#resources
    const { controller, broker } = this.parts
    const { brokerEpoch } = controller.lifecycle
    if (this.#serving || this.#opening || brokerEpoch < 0 || controller.image.appliedIndex < brokerEpoch) return
    this.#opening = true
    const missingBucket = missingBucketError(controller.image, config)
    if (missingBucket !== undefined) return onFailure(missingBucket)
    broker.start().then(
      () => {
        this.#serving = true
        controller.lifecycle.applied()
      },
      (cause: unknown) => onFailure(clientListenFailure(asError(cause)))
    )
  }
}

async function bootstrapCredential(
  { user, mechanism, iterations, secret }: BootstrapUser,
  random: Random
): Promise<MetadataRecord> {
  const salt = 'salt' in secret ? secret.salt : scramSalt(random.bytes(SALT_RANDOM_BYTES))
  const saltedPassword =
    'saltedPassword' in secret
      ? secret.saltedPassword
      : await saltPassword(mechanism, secret.password, { salt, iterations })
  return kinds.scramCredentials.record(user, mechanism, { salt, iterations, ...scramKeys(mechanism, saltedPassword) })
}
