import type { Clock, FileSystem, HostPort, Logger, LoggerTree, Metrics, Random, Scheduler } from '@gregor/base'
import type {
  CheckSchemas,
  SinkState,
  CreateClientListener,
  InterceptRequests,
  PrepareBatchInWorker
} from '@gregor/kafka-api'
import type { LevelRaftStorageOptions, RaftStorage } from '@gregor/controller'
import type { HttpNode } from '@gregor/http'
import type { Links } from '@gregor/link'
import type { DirectoryLocks, DirectorySurvey, OpenCompactionPass } from '@gregor/log'
import type { PrepareBatch } from '@gregor/replication'
import type { LocalIdentity, Peers, PeerServer } from '@gregor/rpc'
import type { HttpParts, OpenHttp } from './admin/lazy-http.ts'
import type { LinkParts } from './services/node-links.ts'
import type { NodeTier, TierParts } from './services/node-tier.ts'

/** A node's interface to the outside world. The daemon provides real adapters, and the simulator provides fakes. */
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
  readonly createPeers: (identity: LocalIdentity) => Peers
  readonly createPeerServer: (options: HostPort & { readonly identity: LocalIdentity }) => PeerServer
  readonly createRaftStorage: (options: LevelRaftStorageOptions) => RaftStorage
  /** Validates and recompresses client batches without blocking the event loop. */
  readonly prepareBatch: PrepareBatchInWorker
  /** Runs the record scans for log compaction without blocking the event loop. */
  readonly openCompactionPass: OpenCompactionPass
  /** Speeds up startup if there are many partition directories to read. */
  readonly directorySurvey?: DirectorySurvey
  readonly createClientListener: CreateClientListener
  /** Loads the HTTP services, if the platform has them. */
  readonly openHttp?: (parts: HttpParts) => Promise<OpenHttp>
  /** Validates records for topics that require registered schemas. If this is absent, all records are accepted. */
  readonly schemaChecks?: (http: () => Promise<HttpNode>, prepareBatch: PrepareBatch) => CheckSchemas
  /** Looks up sink connectors, if the platform runs jobs. */
  readonly sinkState?: (http: () => Promise<HttpNode>) => SinkState
  /** Opens the bucket and tiered storage. Called only if `remote.log.storage.system.enable=true`. */
  readonly openTier?: ((parts: TierParts) => NodeTier) | undefined
  /** Loads the cluster link code. Links also need `openHttp`. */
  readonly openLinks?: (parts: LinkParts) => Promise<Links>
  readonly interceptRequests?: InterceptRequests
}

export function platformFor<Part extends Pick<Platform, 'logger' | 'loggers'>>(platform: Part, part: string): Part {
  return { ...platform, logger: platform.loggers?.of(`gregor.${part}`) ?? platform.logger }
}
