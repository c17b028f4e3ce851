import type { Logger } from '@gregor/base'
import type { Platform, RunningNode } from '@gregor/server/node'
import { type ClientWorld, type ObservedCluster, rackOf } from '../types.ts'
import { ClientConnections } from './client-connections.ts'
import { SimNetwork, type NetworkProfile } from './network.ts'
import { PeerWorld } from './peers.ts'
import { SeededRandom } from './random.ts'
import { SimBucket } from './sim-bucket.ts'
import type { DiskProfile } from './sim-disk.ts'
import { SimNode } from './sim-node.ts'
import { type ClockError, SimProcess } from './sim-process.ts'
import { SimTime } from './sim-time.ts'
import type { Trace } from './trace.ts'
import { Watch } from './watch.ts'

export interface SiteLayout {
  /** The site of each node, in the order of the node ids. */
  readonly ofNodes: readonly number[]
  /** A site whose brokers get no replicas, so that it only breaks ties in the quorum. */
  readonly witness: number | undefined
}

export interface SimClusterOptions {
  readonly seed: number
  readonly nodeCount: number
  /** The first `voterCount` nodes are voters. The rest are only brokers. By default, all nodes are voters. */
  readonly voterCount?: number
  readonly sites?: SiteLayout | undefined
  readonly network: NetworkProfile
  readonly disk: DiskProfile
  readonly clockError: (id: number) => ClockError
  /** Additional server.properties lines, besides the node's id and addresses. */
  readonly properties: readonly string[]
  readonly logger: (clock: () => number) => Logger
  readonly toleratesLoss: boolean
  readonly logDirs: readonly string[]
  readonly trace: Trace
  readonly drain: () => void
  readonly inCallback: <Value>(task: () => Value) => Promise<Value>
  /** Another cluster, whose time and network this cluster shares. Node ids continue after that cluster's ids. */
  readonly beside?: SimCluster | undefined
  /** Returns additional parts of a node's platform. */
  readonly extendPlatform?: (process: SimProcess) => Partial<Platform>
}

const FIRST_CLIENT_HOST = 900
const EVENTS_PER_CHECK = 16

export class SimCluster implements ObservedCluster {
  readonly seed: number
  readonly time: SimTime
  readonly network: SimNetwork
  readonly nodes: readonly SimNode[]
  /** Only nodes configured with `bucketSettings` use the bucket. */
  readonly bucket: SimBucket
  readonly watch = new Watch()
  readonly random: SeededRandom
  /** A process that is never killed. Faults and final reads use its clock. */
  readonly clock: SimProcess
  readonly trace: Trace
  readonly clients: ClientConnections
  readonly #clientHosts: number[]
  readonly #firstId: number
  #neighbor: SimCluster | undefined
  /** Whether data survives the loss of one disk. This requires a min.insync.replicas of at least 2 on every topic. */
  readonly toleratesLoss: boolean
  readonly logDirs: readonly string[]
  /** This flag is set once all nodes are up. Any fault other than a slow process clears it. */
  onlySlow = false
  /** The only node that may lose its disk in this run. */
  lossyNode: SimNode | undefined
  readonly sites: readonly number[] | undefined
  lostSite: number | undefined

  constructor(options: SimClusterOptions) {
    const { seed, nodeCount, voterCount = nodeCount, trace, beside } = options
    const firstId = (this.#firstId = (beside?.nodes.length ?? 0) + 1)
    this.#clientHosts = beside === undefined ? [] : beside.#clientHosts
    if (beside !== undefined) beside.#neighbor = this
    this.seed = seed
    this.trace = trace
    this.toleratesLoss = options.toleratesLoss
    this.logDirs = options.logDirs
    this.sites = options.sites?.ofNodes
    this.random = new SeededRandom(seed)
    this.time =
      beside?.time ??
      new SimTime({
        drain: options.drain,
        inCallback: options.inCallback,
        onEvent: ({ atMs, process, label }) => trace.add(atMs, process?.name ?? 'world', label),
        afterEvent: ({ process }) => {
          if (process !== undefined) this.#afterEvent(process.host)
        }
      })
    this.network =
      beside?.network ?? new SimNetwork({ time: this.time, random: this.random.fork(), profile: options.network })
    const peers = new PeerWorld({
      network: this.network,
      onRaftSent: ({ host }, message) => this.watch.raftSent(this.node(host), message)
    })
    this.clients = beside?.clients ?? new ClientConnections(this.network)
    this.bucket = new SimBucket({
      time: this.time,
      random: new SeededRandom(seed ^ 0xb0c7),
      onChange: (change) => this.watch.bucketChanged(change)
    })
    const voters = Array.from(
      { length: voterCount },
      (_, index) => `${firstId + index}@node${firstId + index}:9093`
    ).join(',')
    const environment = {
      time: this.time,
      peers,
      bucket: this.bucket,
      clients: this.clients,
      extendPlatform: options.extendPlatform,
      watch: this.watch,
      logger: options.logger(() => this.time.nowMs),
      properties: (id: number) =>
        propertiesOf(id, voters, [
          `process.roles=${id < firstId + voterCount ? 'broker,controller' : 'broker'}`,
          `log.dirs=${options.logDirs.join()}`,
          ...locationOf(id, options.sites),
          ...options.properties
        ]),
      diskProfile: options.disk,
      clockError: options.clockError,
      note: (text: string) => this.note(text)
    }
    this.nodes = Array.from(
      { length: nodeCount },
      (_, index) => new SimNode(firstId + index, environment, this.random.fork())
    )
    this.clock = new SimProcess({ name: 'observer', host: FIRST_CLIENT_HOST - 1, time: this.time })
  }

  get nowMs(): number {
    return this.time.nowMs
  }

  node(id: number): SimNode {
    return this.nodes[id - this.#firstId]!
  }

  note(text: string): void {
    this.trace.add(this.time.nowMs, 'note', text)
  }

  clientProcess(name: string): SimProcess {
    const host = FIRST_CLIENT_HOST + this.#clientHosts.length
    this.#clientHosts.push(host)
    return new SimProcess({ name, host, time: this.time })
  }

  clientWorld(name: string): ClientWorld {
    const process = this.clientProcess(name)
    return {
      clock: process,
      scheduler: process,
      random: this.random.fork(),
      brokerIds: this.nodes.map(({ id }) => id),
      connect: (nodeId, handlers) => this.clients.connect(process, nodeId, handlers),
      note: (text) => this.note(`${name}: ${text}`)
    }
  }

  get hosts(): readonly number[] {
    return [...this.nodes.map(({ id }) => id), ...this.#clientHosts]
  }

  /** A node that believes it is the active controller. */
  get active(): RunningNode | undefined {
    return this.nodes.find(({ running }) => running?.controller.isActive === true)?.running
  }

  get allServe(): boolean {
    return this.nodes.every(({ running }) => running?.readiness.ready === true)
  }

  /** Whether every node is serving, every partition has a full ISR, and no reassignment is in progress. */
  isSettled(): boolean {
    const image = this.active?.controller.image
    if (!this.allServe || image === undefined) return false
    for (const { running } of this.nodes) {
      if (running!.controller.image.appliedIndex !== image.appliedIndex || !running!.replicas.settled) return false
    }
    if (image.reassignments.size > 0) return false
    for (const { fenced } of image.brokers.values()) if (fenced) return false
    for (const { partitions } of image.topics.values()) {
      for (const { replicas, isr, leader, elr } of partitions) {
        if (!isr.includes(leader) || isr.length !== replicas.length || elr.length > 0) return false
      }
    }
    return true
  }

  #afterEvent(host: number): void {
    const node = this.nodes[host - this.#firstId]
    if (node !== undefined) this.watch.afterEvent(node)
    else if (this.#neighbor !== undefined) this.#neighbor.#afterEvent(host)
  }

  /** Runs until `done` returns true, a failure occurs, or the time is up. `done` is polled periodically. */
  async run(forMs: number, done: () => boolean = () => false): Promise<boolean> {
    let events = 0
    const observeNow = (): boolean => events++ % EVENTS_PER_CHECK === 0 && done()
    await this.time.run(this.time.nowMs + forMs, () => this.watch.failure !== undefined || observeNow())
    return this.watch.failure === undefined && done()
  }
}

/** Each site is named like a rack, so that a client can use `client.rack` to select a replica in that site. */
function locationOf(id: number, sites: SiteLayout | undefined): string[] {
  const site = sites?.ofNodes[id - 1]
  if (site === undefined) return [`broker.rack=${rackOf(id)}`]
  return [`broker.rack=${rackOf(site)}/${id}`, ...(site === sites?.witness ? ['cordoned.log.dirs=*'] : [])]
}

function propertiesOf(id: number, voters: string, more: readonly string[]): string {
  return [
    `node.id=${id}`,
    `listeners=PLAINTEXT://node${id}:9092,CONTROLLER://node${id}:9093`,
    'controller.listener.names=CONTROLLER',
    `controller.quorum.voters=${voters}`,
    'admin.port=-1',
    ...more
  ].join('\n')
}
