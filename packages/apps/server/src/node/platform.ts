import type { Clock, FileSystem, Logger, LoggerTree, Metrics, Random, Scheduler } from '@gregor/base'
import type { CheckSchemas, CreateClientListener, InterceptRequests, PrepareBatchInWorker } from '@gregor/kafka-api'
import type { LevelRaftStorageOptions, RaftStorage } from '@gregor/controller'
import type { HttpNode } from '@gregor/http'
import type { DirectoryLocks, DirectorySurvey, OpenCompactionPass } from '@gregor/log'
import type { PrepareBatch } from '@gregor/replication'
import type { LocalIdentity, Peers, PeerServer } from '@gregor/rpc'
import type { HttpParts, OpenHttp } from './lazy-http.ts'
import type { NodeTier, TierParts } from './node-tier.ts'

/** Everything outside of the process that a node uses. The daemon provides adapters, the simulator its own implementation. */
export interface Platform {
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  /** Loggers for the parts of the node, whose levels can be changed; default: all parts use `logger`. */
  readonly loggers?: LoggerTree
  readonly metrics: Metrics
  readonly fileSystem: FileSystem
  /** File operations of one log dir that may be in flight at a time; optional. */
  readonly fileOperationsMax?: number
  /** How many files and sockets the process may have open; default: no limit. */
  readonly openFilesLimit?: number
  readonly locks: DirectoryLocks
  /** Connects to other nodes. */
  readonly createPeers: (identity: LocalIdentity) => Peers
  /** Accepts connections of other nodes at `host` and `port`. */
  readonly createPeerServer: (options: {
    readonly identity: LocalIdentity
    readonly host: string
    readonly port: number
  }) => PeerServer
  /** The metadata log on disk. */
  readonly createRaftStorage: (options: LevelRaftStorageOptions) => RaftStorage
  /** Checks and recompresses batches of clients without blocking the event loop. */
  readonly prepareBatch: PrepareBatchInWorker
  /** Reads the records of compacted logs without blocking the event loop. */
  readonly openCompactionPass: OpenCompactionPass
  /** Reads the folders of many logs at a start; optional. */
  readonly directorySurvey?: DirectorySurvey
  /** Accepts connections of Kafka clients. */
  readonly createClientListener: CreateClientListener
  /** Loads what serves HTTP clients; optional. */
  readonly openHttp?: (parts: HttpParts) => Promise<OpenHttp>
  /** Checks records for topics that demand registered schemas. A platform without a schema registry takes all records. */
  readonly schemaChecks?: (http: () => Promise<HttpNode>, prepareBatch: PrepareBatch) => CheckSchemas
  /** Opens the bucket, and tiered storage on it. It is called only with `remote.log.storage.system.enable=true`. */
  readonly openTier?: ((parts: TierParts) => NodeTier) | undefined
  /** For tests that answer requests of clients in another way. */
  readonly interceptRequests?: InterceptRequests
}

/** The platform for one part of a node, with its own logger. */
export function platformFor<Part extends Pick<Platform, 'logger' | 'loggers'>>(platform: Part, part: string): Part {
  return { ...platform, logger: platform.loggers?.of(`gregor.${part}`) ?? platform.logger }
}
