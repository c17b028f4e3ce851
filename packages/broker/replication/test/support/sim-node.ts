import {
  BrokerEpoch,
  noMetrics,
  type BrokerId,
  type Logger,
  type Metrics,
  type PartitionIndex,
  type Random,
  type TopicId
} from '@gregor/base'
import { defaultBrokerConfig, defaultTopicConfig } from '@gregor/config'
import type { IsrChange, IsrChangeOutcome } from '@gregor/controller'
import {
  memoryFileSystem,
  noDirectoryLocks,
  openLogManager,
  type CrashOptions,
  type FileOperation,
  type LogConfig,
  type LogManager,
  type MemoryFileSystem,
  type PartitionLog
} from '@gregor/log'
import { MetadataStore, type MetadataRecord } from '@gregor/metadata'
import { FailureDetector } from '@gregor/rpc'
import {
  ReplicaManager,
  type FollowStream,
  type PrepareBatch,
  type ReplicationConfig,
  type ReplicationLimits,
  type TierRemainsOf
} from '../../src/index.ts'
import type { SimScheduler, SimTime } from './sim-time.ts'

export const testLogConfig: LogConfig = {
  ...defaultTopicConfig,
  'segment.bytes': 1 << 16,
  'index.interval.bytes': 256,
  'retention.ms': -1,
  'max.message.bytes': 1 << 20,
  'producer.id.expiration.ms': 86_400_000
}

/** The parts of the simulation that a node can access. */
export interface NodeWorld {
  readonly time: SimTime
  readonly random: Random
  readonly logger: Logger
  readonly metrics: Metrics | undefined
  readonly config: Partial<ReplicationConfig & ReplicationLimits>
  readonly prepareBatch: PrepareBatch
  settings(topic: string): LogConfig
  openLink(from: SimNode, to: number): FollowStream
  alterPartition(from: SimNode, changes: readonly IsrChange[]): Promise<readonly IsrChangeOutcome[]>
  peerDown(reporter: SimNode, peer: BrokerId): void
  /** Called before each file operation. The returned promise can delay the operation. */
  onFileOperation(node: SimNode, operation: FileOperation): Promise<void> | undefined
  readonly logDirs: readonly string[]
  readonly tierRemainsOf?: TierRemainsOf | undefined
}

/** One broker process. It runs replication with the real log on a simulated disk. */
export class SimNode {
  readonly id: BrokerId
  readonly scheduler: SimScheduler
  readonly store = new MetadataStore()
  readonly #world: NodeWorld
  #fileSystem: MemoryFileSystem
  #logs: LogManager | undefined
  #manager: ReplicaManager | undefined
  brokerEpoch = BrokerEpoch(-1)
  alive = true
  /** The metadata indexes at which all partitions had taken their assigned roles. */
  readonly settledAt: number[] = []

  constructor(id: BrokerId, world: NodeWorld, fileSystem: MemoryFileSystem = memoryFileSystem()) {
    this.id = id
    this.#world = world
    this.#fileSystem = fileSystem
    this.scheduler = world.time.scheduler()
    fileSystem.intercept((operation) => world.onFileOperation(this, operation))
  }

  get manager(): ReplicaManager {
    return this.#manager!
  }

  get booted(): boolean {
    return this.#manager !== undefined
  }

  get disk(): MemoryFileSystem {
    return this.#fileSystem
  }

  log(topicId: TopicId, partition: PartitionIndex): PartitionLog | undefined {
    return this.#logs?.get(topicId, partition)
  }

  async boot(): Promise<void> {
    const { time, random, metrics, config } = this.#world
    const logger = this.#world.logger.child({ node: this.id })
    const common = { clock: time, scheduler: this.scheduler, logger, metrics: metrics ?? noMetrics }
    this.#logs = await openLogManager({
      ...defaultBrokerConfig,
      ...common,
      directories: this.#world.logDirs,
      fileSystem: this.#fileSystem,
      locks: noDirectoryLocks,
      random,
      cacheBytesMaxPerLog: 8192
    })
    this.#manager = new ReplicaManager({
      ...common,
      self: { brokerId: this.id, brokerEpoch: () => this.brokerEpoch },
      image: this.store,
      logs: this.#logs,
      topicSettings: (topic) => this.#world.settings(topic),
      tierRemainsOf: this.#world.tierRemainsOf,
      detector: new FailureDetector(),
      isrAuthority: { alterPartition: (changes) => this.#world.alterPartition(this, changes) },
      controller: { silentSinceMs: () => undefined, probe: () => {} },
      prepareBatch: this.#world.prepareBatch,
      openFollowStream: (leader) => this.#world.openLink(this, leader.nodeId),
      onSettled: () => this.settledAt.push(this.store.appliedIndex),
      reportPeerDown: (peer) => this.#world.peerDown(this, peer),
      config: { ...defaultBrokerConfig, ...config },
      limits: config
    })
    this.#manager.start()
  }

  registered(epoch: BrokerEpoch): void {
    this.brokerEpoch = epoch
    this.#manager?.brokerEpochChanged()
  }

  applyMetadata(index: number, records: readonly MetadataRecord[]): void {
    const delta = this.store.replay(index, records)
    this.#manager?.apply(delta)
  }

  /** Simulates a power failure, and returns what is left on the disk. */
  crash(options?: CrashOptions): MemoryFileSystem {
    this.alive = false
    this.scheduler.stopped = true
    return this.#fileSystem.crash(options)
  }
}
