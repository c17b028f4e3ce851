import type { Clock, FileSystem, Logger, LoggerTree, Metrics, Random, Scheduler } from '@gregor/base'
import type { CheckSchemas, CreateClientListener, InterceptRequests, PrepareBatchInWorker } from '@gregor/kafka-api'
import type { LevelRaftStorageOptions, RaftStorage } from '@gregor/controller'
import type { HttpNode } from '@gregor/http'
import type { DirectoryLocks, DirectorySurvey, OpenCompactionPass } from '@gregor/log'
import type { PrepareBatch } from '@gregor/replication'
import type { LocalIdentity, Peers, PeerServer } from '@gregor/rpc'
import type { HttpParts, OpenHttp } from './lazy-http.ts'
import type { NodeTier, TierParts } from './node-tier.ts'

/**
 * Everything outside the process that a node uses. The daemon provides real adapters, and the simulator provides
 * simulated ones.
 */
export interface Platform {
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  /** Per-component loggers with adjustable levels. By default, all components use `logger`. */
  readonly loggers?: LoggerTree
  readonly metrics: Metrics
  readonly fileSystem: FileSystem
  /** Maximum number of in-flight file operations per log directory. */
  readonly fileOperationsMax?: number
  /** The limit on open files and sockets. Defaults to unlimited. */
  readonly openFilesLimit?: number
  readonly locks: DirectoryLocks
  /** Connects to other nodes. */
  readonly createPeers: (identity: LocalIdentity) => Peers
  /** Accepts connections from other nodes on `host` and `port`. */
  readonly createPeerServer: (options: {
    readonly identity: LocalIdentity
    readonly host: string
    readonly port: number
  }) => PeerServer
  /** Creates the on-disk storage for the metadata log. */
  readonly createRaftStorage: (options: LevelRaftStorageOptions) => RaftStorage
  /** Validates and recompresses client batches without blocking the event loop. */
  readonly prepareBatch: PrepareBatchInWorker
  /** Reads the records of compacted logs without blocking the event loop. */
  readonly openCompactionPass: OpenCompactionPass
  /** Speeds up reading many partition directories at startup. */
  readonly directorySurvey?: DirectorySurvey
  /** Accepts connections from Kafka clients. */
  readonly createClientListener: CreateClientListener
  /** Loads the HTTP services, if the platform has them. */
  readonly openHttp?: (parts: HttpParts) => Promise<OpenHttp>
  /**
   * Validates records for topics that require registered schemas. A platform without a schema registry accepts all
   * records.
   */
  readonly schemaChecks?: (http: () => Promise<HttpNode>, prepareBatch: PrepareBatch) => CheckSchemas
  /** Opens the bucket and tiered storage. Called only if `remote.log.storage.system.enable=true`. */
  readonly openTier?: ((parts: TierParts) => NodeTier) | undefined
  /** Lets tests intercept client requests. */
  readonly interceptRequests?: InterceptRequests
}

/** Returns the platform for one component of a node, with that component's logger. */
export function platformFor<Part extends Pick<Platform, 'logger' | 'loggers'>>(platform: Part, part: string): Part {
  return { ...platform, logger: platform.loggers?.of(`gregor.${part}`) ?? platform.logger }
}
