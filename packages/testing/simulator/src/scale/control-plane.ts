import { BrokerId, noMetrics, randomUuid, silentLogger } from '@gregor/base'
import { parseBrokerConfig } from '@gregor/config'
import { type ControllerNode, createControllerNode } from '@gregor/controller'
import { supportedFeatures } from '@gregor/metadata'
import type { Api } from '@gregor/protocol'
import { FailureDetector } from '@gregor/rpc'
import { SimNetwork } from '../world/network.ts'
import { PeerWorld } from '../world/peers.ts'
import { RaftDisk, SimRaftStorage } from '../world/raft-disk.ts'
import { SeededRandom } from '../world/random.ts'
import { SimProcess } from '../world/sim-process.ts'
import { SimTime, type SimTimeOptions } from '../world/sim-time.ts'

export interface ControlPlaneOptions extends SimTimeOptions {
  readonly settings: Readonly<Record<string, string>>
}

export const VOTERS = [1, 2, 3]
const WAIT_MS_MAX = 120_000
const profile = {
  delayMs: { least: 0.25, most: 0.25 },
  raftLoss: 0,
  raftDuplication: 0,
  raftReordering: 0,
  windowBytes: 8 << 20
}

/**
 * A simulated cluster whose brokers run only their quorum member, metadata image and controller session. The brokers
 * have no partition logs, because 300,000 replicas would not fit in one process.
 */
export class ControlPlane {
  readonly time: SimTime
  readonly network: SimNetwork
  /** The running nodes. */
  readonly nodes = new Map<number, ControllerNode>()
  readonly disks = new Map<number, RaftDisk>()
  readonly processes = new Map<number, SimProcess>()
  readonly #settings: ControlPlaneOptions['settings']
  readonly #random = new SeededRandom(1)
  readonly #peers: PeerWorld
  #failure: unknown

  constructor(options: ControlPlaneOptions) {
    this.#settings = options.settings
    this.time = new SimTime(options)
    this.network = new SimNetwork({ time: this.time, random: this.#random.fork(), profile })
    this.#peers = new PeerWorld({ network: this.network, onRaftSent: () => {} })
  }

  /** The id of the active controller. */
  get activeId(): number {
    return VOTERS.find((id) => this.nodes.get(id)?.isActive) ?? -1
  }

  /** Starts brokers with empty disks, and waits until all of them are unfenced. */
  async start(ids: readonly number[]): Promise<void> {
    for (const id of ids) this.#boot(id)
    await this.untilAll(({ image }) => ids.every((id) => image.brokers.get(BrokerId(id))?.fenced === false))
  }

  kill(id: number): void {
    const process = this.processes.get(id)!
    process.dead = true
    this.nodes.delete(id)
    this.#peers.gone(process, true)
  }

  /** Sends a request to the active controller, and waits until every node has applied the result. */
  async request<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    request: RequestInput
  ): Promise<Response> {
    const { client, image } = this.nodes.get(this.activeId)!
    const options = { timeoutMs: WAIT_MS_MAX, from: { principal: 'User:ANONYMOUS', clientId: 'scale' } }
    let response: Response | undefined
    client.forward(api, api.versions.max, request, options).then((value) => (response = value), this.#fail)
    await this.until(() => response !== undefined)
    await this.untilAll((node) => node.image.appliedIndex >= image.appliedIndex)
    return response!
  }

  async pass(ms: number): Promise<void> {
    await this.time.run(this.time.nowMs + ms)
    if (this.#failure !== undefined) throw this.#failure
  }

  /** Waits until each running node has met the condition. */
  untilAll(condition: (node: ControllerNode) => boolean): Promise<void> {
    const waiting = [...this.nodes.values()]
    return this.until(() => {
      while (waiting.length > 0 && condition(waiting.at(-1)!)) waiting.pop()
      return waiting.length === 0
    })
  }

  async until(done: () => boolean): Promise<void> {
    const reached = await this.time.run(this.time.nowMs + WAIT_MS_MAX, () => this.#failure !== undefined || done())
    if (this.#failure !== undefined) throw this.#failure
    if (!reached) throw new Error(`the condition was not met within ${WAIT_MS_MAX} ms: ${String(done)}`)
  }

  readonly #fail = (error: unknown): void => {
    this.#failure ??= error
  }

  #boot(id: number): void {
    const process = new SimProcess({ name: `node${id}`, host: id, time: this.time })
    const random = this.#random.fork()
    const [incarnationId, directoryId] = [randomUuid(random), randomUuid(random)]
    const clusterId = (): string => this.nodes.get(id)?.image.clusterId ?? ''
    const identity = { nodeId: id, incarnationId, directoryId, clusterId, features: supportedFeatures }
    const server = this.#peers.server(process, identity)
    const disk = new RaftDisk()
    const node = createControllerNode({
      nodeId: BrokerId(id),
      incarnationId,
      directoryId,
      voters: VOTERS.map((nodeId) => ({ nodeId, host: `node${nodeId}`, port: 9093 })),
      config: parseBrokerConfig(new Map(Object.entries({ 'node.id': String(id), ...this.#settings }))).config,
      clusterId: undefined,
      broker: () => ({
        endpoints: [{ name: 'PLAINTEXT', host: `node${id}`, port: 9092, securityProtocol: 'PLAINTEXT' }],
        rpcHost: `node${id}`,
        rpcPort: 9093,
        previousBrokerEpoch: -1,
        storageId: directoryId
      }),
      storage: new SimRaftStorage({
        disk,
        expectExisting: false,
        wait: () => new Promise((resolve) => process.after(1, resolve)),
        onWritten: () => {}
      }),
      peers: this.#peers.peers(process, identity),
      server,
      detector: new FailureDetector(),
      clock: process,
      scheduler: process,
      random,
      logger: silentLogger,
      metrics: noMetrics,
      onFailure: this.#fail
    })
    this.nodes.set(id, node)
    this.disks.set(id, disk)
    this.processes.set(id, process)
    server
      .listen()
      .then(() => node.start())
      .catch(this.#fail)
  }
}
