import { randomBytes, randomInt } from 'node:crypto'
import { BrokerId, LoggerTree, noMetrics, type Clock, type Scheduler } from '@gregor/base'
import { parseBrokerConfig, type SaslSettings } from '@gregor/config'
import { GroupCoordinator, ShareCoordinator, TransactionCoordinator } from '@gregor/coordinator'
import { decodeResponse, encodeRequest, type Api } from '@gregor/protocol'
import { WriteTxnMarkersApi } from '@gregor/protocol/messages/write-txn-markers'
import type { ListenerTls } from '@gregor/tls'
import { createAuthorizer, guarded } from '../../src/access/guard.ts'
import { AuditLog } from '../../src/audit/audit-log.ts'
import { audited } from '../../src/audit/audited.ts'
import { topicLayout } from '../../src/groups/coordinator-partition.ts'
import { createBroker, type KafkaBroker } from '../../src/broker.ts'
import { clusterView } from '../../src/groups/cluster-view.ts'
import { createKafkaListener } from '../../src/io/kafka-listener.ts'
import { Dispatcher } from '../../src/requests/dispatcher.ts'
import { createApiRegistry } from '../../src/handlers/all.ts'
import { liveSettings } from '../../src/configs/live-settings.ts'
import { LogLimiter } from '../../src/network/log-limiter.ts'
import { createBrokerMemory, planMemory } from '../../src/memory/broker-memory.ts'
import { RequestMetrics } from '../../src/requests/request-metrics.ts'
import { createShares } from '../../src/share/create-shares.ts'
import type { BrokerPorts, LogDirDescription } from '../../src/ports.ts'
import { ApiRegistry } from '../../src/requests/api-registry.ts'
import { ClientQuotas } from '../../src/quotas/client-quotas.ts'
import { UnreachableBrokers } from '../../src/metadata/unreachable-brokers.ts'
import type { ClientConnection } from '../../src/requests/request-context.ts'
import { brokerRequestServer } from '../../src/requests/broker-requests.ts'
import { ShareStateClient } from '../../src/share-state/share-state-client.ts'
import { shareStateApis } from '../../src/share-state/state-handlers.ts'
import { FakeBrokers } from './fake-brokers.ts'
import { FakeCluster, type FakeBroker } from './fake-cluster.ts'
import { FakeController } from './fake-controller.ts'
import { FakeReplicas } from './fake-replicas.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { MemoryCoordinatorLog } from './memory-coordinator-log.ts'
import { RecordingLogger } from './recording-logger.ts'

export interface HarnessOptions {
  readonly config?: Readonly<Record<string, string>>
  readonly brokers?: readonly FakeBroker[]
  readonly listener?: string
  /** The client's principal. Anonymous by default. */
  readonly principal?: string
  /** Defaults to a frozen clock. */
  readonly time?: Clock & Scheduler
  /** The HTTP address that the node reports as its own. */
  readonly admin?: { readonly host: string; readonly port: number }
  /** The listener's SASL settings. No SASL by default. */
  readonly sasl?: SaslSettings
  /** Overrides for the fake ports. */
  readonly ports?: Partial<BrokerPorts>
}

/** Broker 1 of a fake cluster, without sockets. Requests go through the real codec, registry and handlers. */
export class Harness {
  readonly time = new ManualTime()
  readonly logger = new RecordingLogger()
  readonly loggers = new LoggerTree(this.logger, 'INFO')
  readonly cluster: FakeCluster
  readonly controller: FakeController
  readonly replicas: FakeReplicas
  readonly groups: GroupCoordinator
  readonly transactions: TransactionCoordinator
  readonly brokers: FakeBrokers
  readonly ports: BrokerPorts
  readonly shares: ReturnType<typeof createShares>
  logDirs: LogDirDescription[] = []
  /** The replica moves that were requested, and the error codes to return for some of them. */
  readonly moves: string[] = []
  readonly moveAnswers = new Map<string, number>()
  readonly unreachableBrokers: UnreachableBrokers
  readonly registry: ApiRegistry
  dispatcher: Dispatcher
  /** The duration of each connection pause, in milliseconds. */
  readonly pauses: number[] = []
  /** The tasks that handlers have registered to run when the connection closes. */
  readonly goneTasks = new Set<() => void>()
  private readonly options: HarnessOptions
  private readonly quotas: ClientQuotas
  private readonly connection: ClientConnection

  constructor(options: HarnessOptions = {}) {
    this.options = options
    this.cluster = new FakeCluster(options.brokers)
    this.controller = new FakeController(this.cluster)
    this.replicas = new FakeReplicas(options.time)
    const time = options.time ?? this.time
    const random = { int: (below: number) => randomInt(below), bytes: (count: number) => randomBytes(count) }
    this.brokers = new FakeBrokers(() =>
      brokerRequestServer(this.registry, shareStateApis(this.ports.shareCoordinator))
    )
    const shareStates = new ShareStateClient({
      metadata: this.cluster,
      brokers: this.brokers,
      controller: this.controller,
      settings: this.config.values,
      clock: time,
      scheduler: time,
      logger: this.logger
    })
    this.groups = new GroupCoordinator({
      settings: this.config.values,
      cluster: clusterView(this.cluster.image),
      shareStates,
      log: new MemoryCoordinatorLog(),
      ...topicLayout(this.cluster.image, '__consumer_offsets'),
      clock: time,
      scheduler: time,
      random,
      logger: this.logger,
      metrics: noMetrics
    })
    const shareCoordinator = new ShareCoordinator({
      settings: this.config.values,
      log: new MemoryCoordinatorLog(),
      ...topicLayout(this.cluster.image, '__share_group_state'),
      leaderEpochOf: ({ topicId, partition }) => this.cluster.image.partition(topicId, partition)?.leaderEpoch,
      clock: time,
      scheduler: time,
      logger: this.logger,
      metrics: noMetrics
    })
    this.transactions = new TransactionCoordinator({
      settings: this.config.values,
      log: new MemoryCoordinatorLog(),
      ...topicLayout(this.cluster.image, '__transaction_state'),
      takeProducerId: async () => (await this.controller.allocateProducerIds()).first,
      markers: {
        leaderOf: (topic, partition) => this.cluster.image.topicByName(topic)?.partitions[partition]?.leader ?? 'gone',
        send: (broker, request) => this.brokers.ask(broker, WriteTxnMarkersApi, { version: 2, request })
      },
      clock: time,
      scheduler: time,
      logger: this.logger,
      metrics: noMetrics
    })
    this.cluster.onDelta(({ partitions }) => {
      for (const { after } of partitions) {
        if (after.topic === '__transaction_state') {
          this.transactions.onLeadership(after.partition, after.leader === 1, 1)
        }
        if (after.topic === '__share_group_state') shareCoordinator.onLeadership(after.partition, after.leader === 1, 1)
        if (after.topic === '__consumer_offsets') this.groups.onLeadership(after.partition, after.leader === 1, 1)
      }
    })
    this.ports = {
      clock: time,
      scheduler: time,
      random,
      logger: this.logger,
      loggers: this.loggers,
      metrics: noMetrics,
      metadata: this.cluster,
      replicas: this.replicas,
      groups: this.groups,
      transactions: this.transactions,
      shareCoordinator,
      shareStates,
      brokers: this.brokers,
      logDirs: {
        paths: ['/a', '/b'],
        describeDirs: () => Promise.resolve(this.logDirs),
        moveReplica: ({ topic, partition }, dir) => {
          this.moves.push(`${topic}-${partition} ${dir}`)
          return Promise.resolve(this.moveAnswers.get(`${topic}-${partition}`) ?? 0)
        }
      },
      controller: this.controller,
      checkSchemas: () => Promise.resolve(undefined),
      forwardWrites: () => Promise.reject(new Error('the test has no links')),
      ...options.ports
    }
    this.unreachableBrokers = new UnreachableBrokers({ ...this.ports, self: BrokerId(1) })
    const { config, ports, unreachableBrokers } = this
    const quotas = new ClientQuotas({ ...ports, settings: config.values })
    this.quotas = quotas
    const audit = new AuditLog({ ...ports, clock: this.time })
    const shares = createShares({ nodeId: BrokerId(1), config, ports })
    this.shares = shares
    this.registry = createApiRegistry({ nodeId: BrokerId(1), config, ports, unreachableBrokers, quotas, audit, shares })
    const settings = liveSettings({ nodeId: BrokerId(1), config, metadata: this.cluster })
    const accessPorts = { ...ports, settings }
    const authorizer = createAuthorizer({ config, ports: accessPorts, audit })
    const served = guarded(audited(this.registry, audit), authorizer, accessPorts)
    this.dispatcher = this.dispatcherOf(served)
    this.connection = {
      id: 1,
      listener: options.listener ?? 'PLAINTEXT',
      remoteAddress: '10.0.0.9',
      remotePort: 5555,
      principal: options.principal ?? 'User:ANONYMOUS'
    }
  }

  private dispatcherOf(registry: ApiRegistry): Dispatcher {
    const log = new LogLimiter(this.logger, this.time)
    return new Dispatcher({
      registry,
      metrics: new RequestMetrics(noMetrics),
      log,
      clock: this.time,
      scheduler: this.time,
      quotas: this.quotas
    })
  }

  /** Makes every handler fail from now on. */
  breakHandlers(): void {
    this.replaceHandlers(() => {
      throw new Error('broken')
    })
  }

  replaceHandlers(handle: () => unknown): void {
    const replaced = Array.from(this.registry, (served) => ({ ...served, handler: { ...served.handler, handle } }))
    this.dispatcher = this.dispatcherOf(new ApiRegistry(replaced))
  }

  get config() {
    return parseBrokerConfig(new Map(Object.entries(this.options.config ?? {}))).config
  }

  /** Sends a request and returns the decoded response, if there is one. Rejects if the connection is closed. */
  async call<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    version: number,
    message: RequestInput
  ): Promise<Response> {
    const response = await this.maybeCall(api, version, message)
    if (response === undefined) throw new Error(`${api.name} was not answered`)
    return response
  }

  async maybeCall<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    version: number,
    message: RequestInput
  ): Promise<Response | undefined> {
    const frame = Buffer.concat(encodeRequest(api, { correlationId: 77, clientId: 'test', version, message }))
    const request = this.dispatcher.prepare(frame.subarray(4), {
      connection: this.connection,
      onGone: (task) => {
        this.goneTasks.add(task)
        return () => this.goneTasks.delete(task)
      },
      pause: (delayMs) => this.pauses.push(delayMs)
    })
    const chunks = await request.run()
    if (chunks === undefined) return undefined
    return decodeResponse(api, Buffer.concat(chunks).subarray(4), version).message
  }

  /** Starts a listener for the same broker on any free port. */
  listen(tls?: ListenerTls, names: readonly string[] = ['PLAINTEXT']): KafkaBroker {
    return createBroker({
      nodeId: BrokerId(1),
      listeners: names.map((name) => ({ name, host: '127.0.0.1', port: 0, sasl: this.options.sasl })),
      config: this.config,
      createListener: (options) => createKafkaListener({ ...options, tls }),
      memory: createBrokerMemory(planMemory(this.config.values['gregor.memory.max.bytes'])),
      admin: this.options.admin,
      ports: this.ports
    })
  }
}
