import {
  BrokerId,
  NO_EPOCH,
  Offset,
  PartitionIndex,
  silentLogger,
  TopicId,
  type BrokerEpoch,
  type Logger,
  type Metrics
} from '@gregor/base'
import type { IsrChange, IsrChangeOutcome } from '@gregor/controller'
import type { CrashOptions, FileOperation, LogConfig, MemoryFileSystem, PartitionLog } from '@gregor/log'
import { batchesOf, buildRecordBatch, prepareBatch, recordsOf, type NewBatch } from '@gregor/protocol'
import {
  type AppendOutcome,
  type FetchEntry,
  type FetchOutcome,
  type FetchRequest,
  type FollowStream,
  type PrepareBatch,
  type ReplicationConfig,
  type ReplicationLimits
} from '../../src/index.ts'
import { SimController } from './sim-controller.ts'
import { SimLink } from './sim-link.ts'
import { SimNode, testLogConfig, type NodeWorld } from './sim-node.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'
import { SimTime } from './sim-time.ts'

export const topicId = TopicId('MkU3OEVBNTcwNTJENDM2Qg')
export const topic = 'orders'
export const p0 = PartitionIndex(0)

export interface SimClusterOptions {
  readonly brokers?: number
  readonly replicas?: readonly number[]
  readonly partitions?: number
  readonly minIsr?: number
  readonly flushBeforeAck?: boolean
  readonly seed?: number
  readonly config?: Partial<ReplicationConfig & ReplicationLimits>
  readonly logger?: Logger
  readonly metrics?: Metrics
  /** By default, batches are prepared in the same event-loop iteration. */
  readonly prepareBatch?: PrepareBatch
  /** `log.dirs` of all brokers. The default is a single dir. */
  readonly logDirs?: readonly string[]
}

interface Call {
  readonly from: SimNode
  readonly epoch: BrokerEpoch
  readonly changes: readonly IsrChange[]
  readonly resolve: (outcomes: readonly IsrChangeOutcome[]) => void
  readonly reject: (error: Error) => void
}

/** Simulates brokers, links, disks and a controller on one thread. Nothing happens unless the test triggers it. */
export class SimCluster implements NodeWorld {
  readonly time = new SimTime()
  readonly random
  readonly logger: Logger
  /** Changes to this config affect only brokers that are started later. */
  config: Partial<ReplicationConfig & ReplicationLimits>
  readonly controller: SimController
  readonly nodes = new Map<number, SimNode>()
  readonly disks = new Map<number, MemoryFileSystem>()
  readonly links: SimLink[] = []
  readonly calls: Call[] = []
  readonly heldOperations: (() => void)[] = []
  readonly peersDown: string[] = []
  /** The directions in which new links are blocked. Each entry has the form "1>2". */
  readonly cut = new Set<string>()
  /** Brokers that receive no metadata. */
  readonly outdated = new Set<number>()
  readonly metrics: Metrics | undefined
  readonly #defaultSettings: LogConfig
  readonly #settings = new Map<string, LogConfig>()
  /** Whether file operations are held until the test or `settle` releases them. */
  holdFiles = false
  /** The pending operations of each broker whose disk is not responding. */
  readonly #stuckDisks = new Map<number, { readonly dir: string; readonly operations: (() => void)[] }>()
  readonly #failingDisks = new Set<number>()
  readonly #fullDisks = new Set<number>()
  readonly #failingDirs = new Map<number, readonly string[]>()
  readonly logDirs: readonly string[]
  readonly prepareBatch: PrepareBatch
  /** Looks up the records in the bucket. Setting this field affects only brokers that are started afterward. */
  tierRemainsOf: NodeWorld['tierRemainsOf']
  delivered = 0
  /**
   * The number of requests that the controller has responded to. The next field indicates whether the controller is
   * currently silent.
   */
  answered = 0
  controllerSilent = false

  constructor(options: SimClusterOptions = {}) {
    this.random = seededRandom(options.seed ?? 1)
    this.logger = options.logger ?? silentLogger
    this.metrics = options.metrics
    this.logDirs = options.logDirs ?? ['/data']
    this.prepareBatch = options.prepareBatch ?? (async (batch, rules) => prepareBatch(batch, rules, 1 << 20))
    this.config = { 'replica.lag.time.max.ms': 10_000, ...options.config }
    const { minIsr = 1, flushBeforeAck = true } = options
    this.controller = new SimController(minIsr)
    this.#defaultSettings = { ...testLogConfig, 'min.insync.replicas': minIsr, 'flush.before.ack': flushBeforeAck }
  }

  /** Starts brokers 1 … n, which host one partition of the topic "orders". */
  static async start(options: SimClusterOptions = {}): Promise<SimCluster> {
    const cluster = new SimCluster(options)
    const count = options.brokers ?? 3
    for (let id = 1; id <= count; id++) await cluster.boot(id)
    const replicas = options.replicas ?? Array.from({ length: count }, (_, index) => index + 1)
    const partitions = Array.from({ length: options.partitions ?? 1 }, () => replicas.map(BrokerId))
    cluster.controller.createTopic(topicId, topic, partitions)
    await cluster.settle()
    return cluster
  }

  node(id: number): SimNode {
    return this.nodes.get(id)!
  }

  log(id: number, partition = 0): PartitionLog {
    return this.node(id).log(topicId, PartitionIndex(partition))!
  }

  get image(): ReturnType<SimController['store']['partition']> & object {
    return this.controller.store.partition(topicId, p0)!
  }

  // --- processes

  /** Starts, registers and unfences a broker. */
  async boot(id: number): Promise<SimNode> {
    const node = await this.bootFenced(id)
    await this.settle()
    this.controller.unfence(BrokerId(id))
    await this.settle()
    return node
  }

  /** Starts a broker and registers it; it stays fenced. */
  async bootFenced(id: number): Promise<SimNode> {
    const node = await this.restart(id)
    node.registered(this.controller.register(BrokerId(id)))
    return node
  }

  /** Starts a broker that has not registered yet. */
  async restart(id: number): Promise<SimNode> {
    const node = new SimNode(BrokerId(id), this, this.disks.get(id))
    this.disks.set(id, node.disk)
    this.nodes.set(id, node)
    const booting = node.boot()
    while (!node.booted) await this.pump()
    await booting
    return node
  }

  /** Cuts the power to one broker. The controller does not notice yet. */
  crash(id: number, options?: CrashOptions): void {
    const node = this.node(id)
    this.disks.set(id, node.crash(options))
    for (const link of this.links) if (link.followerId === id || link.leaderId === id) link.end('broken')
  }

  /** Like `crash`, but the controller notices the failure. */
  async kill(id: number, options?: CrashOptions): Promise<void> {
    this.crash(id, options)
    this.controller.fence(BrokerId(id))
    await this.settle()
  }

  /** Returns the current link from `follower` to `leader`. */
  link(follower: number, leader: number): SimLink {
    return this.liveLinks().find((link) => link.followerId === follower && link.leaderId === leader)!
  }

  // --- the ports that the nodes use

  settings(name: string): LogConfig {
    return this.#settings.get(name) ?? this.#defaultSettings
  }

  setSettings(name: string, settings: Partial<LogConfig>): void {
    this.#settings.set(name, { ...this.settings(name), ...settings })
    this.controller.commit([
      { type: 'config', resourceType: 2, resourceName: name, key: 'changed', value: String(this.controller.log.length) }
    ])
  }

  openLink(from: SimNode, to: number): FollowStream {
    const link = new SimLink(from.id, to)
    const target = this.nodes.get(to)
    if (target?.alive !== true || !target.booted || this.cut.has(`${from.id}>${to}`)) {
      this.time.deferred.push({ owner: from.scheduler, run: () => link.end('broken') })
      return link.follower
    }
    this.links.push(link)
    target.manager.acceptFollower(link.leader, { nodeId: from.id, incarnationId: `i${from.brokerEpoch}` })
    return link.follower
  }

  alterPartition(from: SimNode, changes: readonly IsrChange[]): Promise<readonly IsrChangeOutcome[]> {
    return new Promise((resolve, reject) => {
      this.calls.push({ from, epoch: from.brokerEpoch, changes, resolve, reject })
    })
  }

  peerDown(reporter: SimNode, peer: BrokerId): void {
    this.peersDown.push(`${reporter.id}>${peer}`)
  }

  onFileOperation(node: SimNode, { kind, path }: FileOperation): Promise<void> | undefined {
    if (this.#failingDirs.get(node.id)?.some((dir) => path.startsWith(dir)) === true) {
      return Promise.reject(Object.assign(new Error(`EIO: ${path}`), { code: 'EIO' }))
    }
    if (this.#fullDisks.has(node.id) && (kind === 'write' || kind === 'replace'))
      return Promise.reject(Object.assign(new Error(`ENOSPC: ${path}`), { code: 'ENOSPC' }))
    const stuckDisk = this.#stuckDisks.get(node.id)
    const stuck = stuckDisk !== undefined && path.startsWith(stuckDisk.dir) ? stuckDisk.operations : undefined
    const isCheckpoint = kind === 'replace' && path.endsWith('-offset-checkpoint')
    if (!node.booted || !(kind === 'sync' || kind === 'write' || (isCheckpoint && stuck !== undefined)))
      return undefined
    if (this.#failingDisks.has(node.id)) return Promise.reject(Object.assign(new Error('disk error'), { code: 'EIO' }))
    if (stuck !== undefined) return new Promise((resolve) => stuck.push(resolve))
    if (!this.holdFiles) return undefined
    return new Promise((resolve) => this.heldOperations.push(resolve))
  }

  /** Makes a broker's disk, or one of its log dirs, hang until `freeDisk` is called. */
  stickDisk(id: number, dir = ''): void {
    this.#stuckDisks.set(id, { dir, operations: [] })
  }

  freeDisk(id: number): void {
    const { operations } = this.#stuckDisks.get(id) ?? { operations: [] }
    this.#stuckDisks.delete(id)
    for (const release of operations) release()
  }

  /** Makes all writes to a broker's disk fail until space is freed. */
  fillDisk(id: number, isFull = true): void {
    if (isFull) this.#fullDisks.add(id)
    else this.#fullDisks.delete(id)
  }

  /**
   * Makes the given log dirs of a broker return errors. Any other log dirs on that broker that were failing start
   * working again.
   */
  failDirs(id: number, ...dirs: string[]): void {
    this.#failingDirs.set(id, dirs)
  }

  /** Makes a broker's disk return errors from now on. */
  failDisk(id: number): void {
    this.#failingDisks.add(id)
  }

  // --- driving the simulation

  /** Runs promise continuations until none can make progress. */
  async pump(): Promise<void> {
    await new Promise(setImmediate)
  }

  answerCall(index = 0): void {
    const [call] = this.calls.splice(index, 1)
    if (call === undefined) return
    this.answered++
    const outcomes = this.controller.alterPartition(call.from.id, call.epoch, call.changes)
    if (call.from.alive) call.resolve(outcomes)
  }

  deliverMetadata(node: SimNode): boolean {
    const records = this.controller.log[node.store.appliedIndex]
    if (records === undefined || !node.alive || this.outdated.has(node.id)) return false
    node.applyMetadata(node.store.appliedIndex + 1, records)
    return true
  }

  liveLinks(): SimLink[] {
    return this.links.filter((link) => !link.ended)
  }

  /** Runs everything that can run without advancing the clock. */
  async settle(): Promise<void> {
    for (let rounds = 0; ; rounds++) {
      if (rounds > 10_000) throw new Error('the cluster does not come to rest')
      await this.pump()
      let busy = false
      for (const node of this.nodes.values()) while (this.deliverMetadata(node)) busy = true
      while (this.time.deferred.length > 0) {
        this.time.runDeferred(0)
        busy = true
      }
      for (const link of this.liveLinks()) {
        while (link.pending > 0) {
          this.delivered++
          link.deliverToLeader()
          link.deliverToFollower()
          busy = true
        }
      }
      for (const release of this.heldOperations.splice(0)) {
        release()
        busy = true
      }
      while (this.calls.length > 0 && !this.controllerSilent) {
        this.answerCall()
        busy = true
      }
      if (!busy) return
    }
  }

  /** Advances the time, and lets all work settle after each timer fires. */
  async advance(ms: number): Promise<void> {
    const endMs = this.time.nowMs + ms
    await this.settle()
    while (this.time.nowMs < endMs) {
      this.time.step(endMs - this.time.nowMs)
      await this.settle()
    }
  }

  // --- clients

  append(
    id: number,
    values: readonly string[],
    options: {
      readonly acks?: -1 | 0 | 1
      readonly timeoutMs?: number
      readonly batch?: Partial<NewBatch>
      readonly topicId?: TopicId
      readonly partition?: number
    } = {}
  ): { outcome?: AppendOutcome } {
    const slot: { outcome?: AppendOutcome } = {}
    const records = batchOf(values, options.batch)
    const { acks = -1, timeoutMs = 30_000, partition = 0 } = options
    const entry = { topicId: options.topicId ?? topicId, partition: PartitionIndex(partition), records }
    this.node(id).manager.append({ acks, timeoutMs, origin: 'client', entries: [entry] }, ([outcome]) => {
      slot.outcome = outcome!
    })
    return slot
  }

  fetch(
    id: number,
    from: number,
    options: Partial<FetchRequest> & Partial<FetchEntry> = {}
  ): { outcome?: FetchOutcome; readonly cancel: () => void } {
    const entry = {
      topicId,
      partition: p0,
      fetchOffset: Offset(from),
      maxBytes: 1 << 20,
      currentLeaderEpoch: NO_EPOCH,
      lastFetchedEpoch: NO_EPOCH
    }
    const request = { maxWaitMs: 0, minBytes: 1, maxBytes: 1 << 20, readCommitted: false, entries: [] }
    const slot: { outcome?: FetchOutcome; cancel: () => void } = { cancel: () => {} }
    slot.cancel = this.node(id).manager.fetch(
      { ...request, ...options, entries: [{ ...entry, ...options }] },
      ([outcome]) => {
        slot.outcome = outcome!
      }
    )
    return slot
  }
}

export function batchOf(values: readonly string[], batch: Partial<NewBatch> = {}): Buffer {
  const records = values.map((value) => ({ key: null, value: Buffer.from(value), timestamp: 1_700_000_000_000 }))
  return buildRecordBatch({ ...batch, records })
}

/** Returns "offset:value" for all records in the given complete batches. */
export function valuesIn(records: Buffer): string[] {
  const values: string[] = []
  for (const { position } of batchesOf(records)) {
    for (const record of recordsOf(records, { at: position, decompressedBytesMax: 1 << 20 })) {
      values.push(`${record.offset}:${record.value?.toString() ?? 'null'}`)
    }
  }
  return values
}

/** Everything in a log, as "offset:value". */
export async function valuesOf(log: PartitionLog, upTo: Offset = log.logEndOffset): Promise<string[]> {
  const values: string[] = []
  let next = log.logStartOffset
  while (next < upTo) {
    const read = await log.read(next, { maxBytes: 1 << 20, upTo, minOneBatch: true })
    if (read.nextOffset <= next) throw new Error(`nothing at offset ${next}`)
    values.push(...valuesIn(read.records))
    next = read.nextOffset
  }
  return values
}
