import { join } from 'node:path'
import {
  asError,
  backoffMs,
  type Clock,
  type FileSystem,
  type Logger,
  type Metrics,
  type Random,
  type Scheduler,
  type Timer
} from '@gregor/base'
import { brokerValues } from '@gregor/config'
import type { ControllerNode } from '@gregor/controller'
import type { LogManager, PartitionLog } from '@gregor/log'
import type { MetadataDelta, MetadataImage } from '@gregor/metadata'
import type { ColdRecordsOf, LeadershipEvent, Replicas, SaveTierStart, TierRemainsOf } from '@gregor/replication'
import type { Bucket } from '@gregor/s3'
import {
  ClusterPrefix,
  HeartbeatWatch,
  probeConditionalWrites,
  RemoteLogManager,
  type TierReport,
  TopicKeeper,
  type TopicRecovery,
  topicRecovery
} from '@gregor/tier'
import type { NodeConfig } from '../../config/node-config.ts'

export interface TierParts {
  readonly config: NodeConfig
  readonly platform: {
    readonly clock: Clock
    readonly scheduler: Scheduler
    readonly random: Random
    readonly logger: Logger
    readonly metrics: Metrics
    readonly fileSystem: FileSystem
  }
  readonly image: MetadataImage
  readonly controller: ControllerNode
  readonly logs: LogManager
  readonly replicas: Replicas
}

/** The whole bucket, with the prefixes of all clusters. `close` releases its connections, if any. */
type WholeBucket = Bucket & { readonly stall?: string | undefined; close?(): void }

/** Kafka uses the same name for this directory. */
const CACHE_DIRECTORY = 'remote-log-index-cache'
const claimBackoff = { minMs: 1000, maxMs: 60_000 }

/** Manages tiered storage on a node that has a bucket configured. Other nodes do not load this file. */
export class NodeTier {
  /** `prefix.bucket` is this cluster's part of the bucket. */
  readonly prefix: ClusterPrefix
  readonly recovery: TopicRecovery
  readonly #keeper: TopicKeeper
  readonly #heartbeats: HeartbeatWatch
  readonly #parts: TierParts
  readonly #whole: WholeBucket
  /** Undefined on a controller-only node. */
  readonly #manager: RemoteLogManager | undefined
  /**
   * The logs of the partitions that this node leads. They are tracked here because the log manager may already have
   * dropped a log by the time leadership ends.
   */
  readonly #led = new Map<string, PartitionLog>()
  #claimProblem: string | undefined
  #claimTimer: Timer | undefined
  #isClosed = false

  constructor(bucket: WholeBucket, parts: TierParts) {
    const { config, platform, image, controller, logs, replicas } = parts
    this.#parts = parts
    this.#whole = bucket
    this.prefix = new ClusterPrefix({
      bucket,
      prefix: config.values['gregor.tier.prefix'],
      clock: platform.clock,
      clusterId: () => image.clusterId
    })
    const topicPorts = { ...platform, nodeId: config.nodeId, config: config.broker, prefix: this.prefix, controller }
    this.#keeper = new TopicKeeper(topicPorts)
    this.#heartbeats = new HeartbeatWatch(topicPorts)
    this.recovery = topicRecovery(topicPorts)
    if (!config.roles.broker) return
    const logDir = logs.paths.find((path) => !logs.offlineDirs.includes(path)) ?? config.metadataDir
    this.#manager = new RemoteLogManager(
      {
        ...platform,
        bucket: this.prefix.bucket,
        nodeId: config.nodeId,
        image,
        clockSkewMs: () => controller.lifecycle.clockSkewMs,
        cacheDirectory: join(logDir, CACHE_DIRECTORY),
        deleteRecords: (entry, options) => replicas.deleteRecords(entry, options)
      },
      config.values
    )
    replicas.onLeadership((event) => this.#noteLeadership(event))
  }

  readonly coldRecordsOf: ColdRecordsOf = (log) => this.#manager?.coldRecordsOf(log)

  readonly remainsOf: TierRemainsOf = (log, options) => this.#manager!.remains.of(log, options)

  readonly saveStart: SaveTierStart = (log, offset) => this.#manager!.saveStart(log, offset)

  reports(): TierReport[] {
    return this.#manager?.reports() ?? []
  }

  /** Explains why this node or the active controller cannot use the bucket, and what to do. */
  get bucketProblem(): string | undefined {
    return this.#claimProblem ?? this.#whole.stall ?? this.#heartbeats.problem
  }

  apply(delta: MetadataDelta): void {
    const { configs, clusterIdSet } = delta
    this.#keeper.apply(delta)
    const { config, image } = this.#parts
    if (configs.length > 0) this.#manager?.configure(brokerValues(image, config.nodeId, config.broker))
    if (clusterIdSet) void this.#claim()
  }

  close(): void {
    this.#isClosed = true
    this.#claimTimer?.cancel()
    this.#keeper.close()
    this.#heartbeats.close()
    this.#manager?.close()
    this.#whole.close?.()
  }

  #noteLeadership({ topicId, partition, leading, leaderEpoch }: LeadershipEvent): void {
    const name = `${topicId}/${partition}`
    const before = this.#led.get(name)
    if (before !== undefined) this.#manager!.resign(before)
    this.#led.delete(name)
    const log = leading && !this.#isClosed ? this.#parts.logs.get(topicId, partition) : undefined
    if (log === undefined) return
    this.#led.set(name, log)
    this.#manager!.becomeLeader(log, leaderEpoch)
  }

  /** Runs in the background, so that a misconfiguration is reported at startup rather than at the first upload. */
  async #claim(retry = 0): Promise<void> {
    const { logger, scheduler } = this.#parts.platform
    try {
      const root = await this.prefix.claim()
      const conditionalWrites = await probeConditionalWrites(this.prefix.bucket, `probe-${this.#parts.config.nodeId}`)
      this.#claimProblem = undefined
      if (conditionalWrites !== 'supported') {
        logger.warn(
          { conditionalWrites },
          `the object store ${conditionalWrites === 'refused' ? 'rejects' : 'ignores'} conditional writes (If-None-Match), so two clusters that start at the same time can both claim the same prefix. Give each cluster its own gregor.tier.prefix`
        )
      }
      logger.info({ bucket: this.#parts.config.values['gregor.tier.bucket'], root }, 'the bucket is ready')
    } catch (error) {
      if (this.#isClosed) return
      const { message } = asError(error)
      if (message !== this.#claimProblem) logger.warn({}, `tiered storage cannot use the bucket: ${message}`)
      this.#claimProblem = message
      this.#claimTimer?.cancel()
      this.#claimTimer = scheduler.after(backoffMs(retry, claimBackoff), () => void this.#claim(retry + 1))
    }
  }
}
