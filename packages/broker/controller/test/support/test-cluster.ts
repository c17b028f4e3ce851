import { BrokerId, type Logger, noMetrics, silentLogger } from '@gregor/base'
import { parseBrokerConfig } from '@gregor/config'
import { supportedFeatures } from '@gregor/metadata'
import { CreateTopicsApi, type CreateTopicsResponse } from '@gregor/protocol/messages/create-topics'
import { FailureDetector } from '@gregor/rpc'
import { createControllerNode, type ControllerNode, type ReportedDir } from '../../src/index.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'
import { SettlingTime } from './settling-time.ts'
import { firstPort, MemoryNetwork } from './memory-network.ts'
import { DiskOfProcess, MemoryRaftStorage } from './memory-raft-storage.ts'

/** Runs combined broker and controller nodes (three by default) in one process, using a manual clock. */
export class TestCluster {
  readonly time = new SettlingTime()
  readonly network = new MemoryNetwork(this.time)
  readonly nodes = new Map<number, ControllerNode>()
  readonly disks = new Map<number, MemoryRaftStorage>()
  /** `directory.id` of each node's directory. */
  readonly directoryIds = new Map<number, string>()
  /** The voters in each node's config. By default these are the cluster's voters. */
  readonly #voters = new Map<number, readonly number[]>()
  /** The bootstrap servers of nodes whose configs list no voters. */
  readonly bootstrap = new Map<number, readonly number[]>()
  /** Nodes that announce no feature levels above the first ones, as a release does that predates a feature. */
  readonly outdated = new Set<number>()
  /** The nodes that do not register a broker. */
  readonly controllersOnly = new Set<number>()
  readonly #processes = new Map<number, DiskOfProcess>()
  readonly failures: Error[] = []
  /** The logger of the nodes that start from now on. */
  logger: Logger = silentLogger
  /** Returns the log dirs that each broker reports. If unset, the balancer is disabled. */
  logDirsOf: ((broker: number) => readonly ReportedDir[] | Promise<readonly ReportedDir[]>) | undefined
  ids: readonly number[]
  readonly #entries: Readonly<Record<string, string>>
  #starts = 0

  constructor(ids: readonly number[] = [1, 2, 3], entries: Readonly<Record<string, string>> = {}) {
    this.ids = ids
    this.#entries = entries
    for (const id of ids) this.wipe(id)
  }

  /** Replaces the node's disk with a new, empty one. */
  wipe(id: number): void {
    this.disks.set(id, new MemoryRaftStorage())
    this.directoryIds.set(id, Buffer.from(`disk ${id} no. ${++this.#starts}`.padEnd(16)).toString('base64url'))
  }

  /** Adds a node whose config lists `voters`. */
  async add(id: number, voters: readonly number[] = this.ids): Promise<void> {
    this.#voters.set(id, voters)
    for (const known of this.ids) if (!this.#voters.has(known)) this.#voters.set(known, this.ids)
    this.ids = [...this.ids, id]
    this.wipe(id)
    await this.start(id)
  }

  voterIds(via = this.activeId): readonly number[] {
    return this.node(via).quorumStatus?.confState.voters ?? []
  }

  async start(...ids: readonly number[]): Promise<void> {
    for (const id of ids.length === 0 ? this.ids : ids) {
      const node = this.#create(id)
      this.nodes.set(id, node)
      await node.start()
    }
  }

  /** Simulates kill -9, without notifying any other node. */
  async kill(id: number): Promise<void> {
    this.network.kill(id)
    const node = this.nodes.get(id)!
    this.nodes.delete(id)
    // An in-process node cannot be stopped instantly, so disconnect it from the other nodes and from its disk.
    this.#processes.get(id)?.pullOut()
    void node.stop()
    await this.time.pass(0)
  }

  node(id: number): ControllerNode {
    return this.nodes.get(id)!
  }

  get active(): ControllerNode | undefined {
    return [...this.nodes.values()].find((node) => node.isActive)
  }

  get activeId(): number {
    return [...this.nodes].find(([, node]) => node.isActive)?.[0] ?? -1
  }

  /** Waits until every running node sees all running brokers as registered and unfenced. */
  async untilReady(): Promise<void> {
    const up = [...this.nodes.keys()].filter((id) => !this.controllersOnly.has(id))
    const sees = ({ image }: ControllerNode): boolean =>
      up.every((id) => image.brokers.get(BrokerId(id))?.fenced === false)
    const ready = ([id, node]: [number, ControllerNode]): boolean =>
      (this.controllersOnly.has(id) || !node.lifecycle.fenced) && sees(node)
    await this.time.until(() => this.active !== undefined && [...this.nodes].every(ready))
  }

  /** Creates a topic, and advances the time until the response arrives. */
  createTopic(via: number, name: string, timeoutMs = 5_000): Promise<CreateTopicsResponse> {
    return this.finish(this.requestTopic(via, name, timeoutMs))
  }

  requestTopic(via: number, name: string, timeoutMs: number): Promise<CreateTopicsResponse> {
    const replicationFactor = Math.min(this.ids.length, 3)
    const topic = { name, numPartitions: 3, replicationFactor, assignments: [], configs: [] }
    const request = { topics: [topic], timeoutMs, validateOnly: false }
    const options = { timeoutMs, from: { principal: 'User:test', clientId: 'test' } }
    return this.node(via).client.forward(CreateTopicsApi, 7, request, options)
  }

  /** Writes one entry for each block of producer ids. Time passes meanwhile, so that the nodes can take snapshots. */
  async fillLog(via: number, blocks: number): Promise<void> {
    for (let block = 1; block <= blocks; block++) {
      await this.node(via).client.allocateProducerIds()
      if (block % 50 === 0) await this.time.pass(1)
    }
  }

  /** Advances the time until the promise settles. */
  async finish<Value>(promise: Promise<Value>): Promise<Value> {
    let settled = false
    const watched = promise.finally(() => {
      settled = true
    })
    watched.catch(() => {})
    await this.time.until(() => settled, 60_000)
    return watched
  }

  async stop(): Promise<void> {
    const stops = [...this.nodes.values()].map((node) => node.stop())
    await this.finish(Promise.all(stops))
  }

  #create(id: number): ControllerNode {
    const incarnationId = `incarnation-${id}-${++this.#starts}`
    const self: { node?: ControllerNode } = {}
    const clusterId = (): string => self.node?.image.clusterId ?? ''
    const { peers, server } = this.network.join({
      nodeId: id,
      incarnationId,
      clusterId,
      directoryId: this.directoryIds.get(id)!,
      features: this.outdated.has(id) ? 'gregor.version=1-1' : supportedFeatures
    })
    const { config } = parseBrokerConfig(new Map(Object.entries({ 'node.id': String(id), ...this.#entries })))
    const disk = new DiskOfProcess(this.disks.get(id)!)
    this.#processes.set(id, disk)
    self.node = createControllerNode({
      ...(this.logDirsOf && { logDirsOf: (broker) => Promise.resolve(this.logDirsOf!(broker)) }),
      nodeId: BrokerId(id),
      incarnationId,
      registers: !this.controllersOnly.has(id),
      directoryId: this.directoryIds.get(id)!,
      voters: this.bootstrap.has(id) ? [] : (this.#voters.get(id) ?? this.ids).map(addressOf),
      bootstrapServers: this.bootstrap.get(id)?.map(addressOf) ?? [],
      mayBootstrap: true,
      config,
      clusterId: undefined,
      broker: () => ({
        endpoints: [{ name: 'PLAINTEXT', host: '127.0.0.1', port: 9090 + id, securityProtocol: 'PLAINTEXT' }],
        rpcHost: '127.0.0.1',
        rpcPort: addressOf(id).port,
        previousBrokerEpoch: -1,
        storageId: this.directoryIds.get(id)!
      }),
      storage: disk,
      peers,
      server,
      detector: new FailureDetector(),
      clock: this.time,
      scheduler: this.time,
      random: seededRandom(id * 7919 + this.#starts),
      logger: this.logger,
      metrics: noMetrics,
      onFailure: (error) => this.failures.push(error)
    })
    return self.node
  }
}

const addressOf = (nodeId: number) => ({ nodeId, host: '127.0.0.1', port: firstPort + nodeId })
