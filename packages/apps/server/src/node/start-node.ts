import { bufferPool, type LoggerTree, ShortageRetry } from '@gregor/base'
import { createKafkaListener, LogLimiter } from '@gregor/kafka-api'
import { createLevelRaftStorage } from '@gregor/controller'
import { claimDirectories, type DirectoryLocks, nodeFileSystem, nodeDirectoryLocks } from '@gregor/log'
import { openMigrated, rejectKafkaDirectory } from '@gregor/migrate/io/start'
import { prepareZstd } from '@gregor/protocol'
import { createPeerServer, createPeers, type PeerServerOptions } from '@gregor/rpc'
import { watchCertificates } from '@gregor/tls'
import type { NodeConfig } from '../config/node-config.ts'
import type { AdminHttp } from '../io/network/admin-http.ts'
import { warnOfUnreachable } from '../io/network/advertised-check.ts'
import { avoidNodeAbort } from '../tuning/io/avoid-node-abort.ts'
import { delayMemoryReducer } from '../tuning/io/memory-reducer.ts'
import { BatchPreparer } from '../io/threads/batch-preparer.ts'
import { checkPorts } from '../io/network/check-ports.ts'
import { collectingAfterReads } from '../tuning/io/collect-garbage.ts'
import { CompactionThread } from '../io/threads/compaction-thread.ts'
import { nodeClock, nodeRandom, nodeScheduler } from '../io/node-ports.ts'
import { socketLimiter } from '../io/network/limit-sockets.ts'
import { type NodeTls, openTls } from '../io/network/open-tls.ts'
import { RunningServices } from '../services/service.ts'
import { consoleService, services } from '../services/table.ts'
import { followStores } from './services/follow-stores.ts'
import { warnOfRefusedClients, warnOfUnexpectedClients } from '../io/network/unexpected-clients.ts'
import { type PrometheusMetrics, createPrometheusMetrics } from '../io/monitoring/prometheus.ts'
import { openFilesLimit } from '../io/open-files-limit.ts'
import { registerProcessGauges } from '../io/monitoring/process-gauges.ts'
import { startAdmin } from '../io/network/start-admin.ts'
import { SurveyThreads } from '../io/threads/survey-threads.ts'
import { fileOperationsMax } from '../tuning/io/thread-pool.ts'
import { metricTables } from '../metric-tables.ts'
import { type AdminResponse, type AdminSources, adminResponse } from './admin/admin-responses.ts'
import { createAdminServer, secureAdminServer } from './admin/admin-server.ts'
import { CaughtUp } from './admin/caught-up.ts'
import { inSyncOf } from './admin/in-sync.ts'
import { endpointText } from './listen-problem.ts'
import { type Readiness, type RunningNode, runNode } from './node.ts'
import type { Platform } from './platform.ts'
import { schemaChecks } from './services/schema-checks.ts'
import { sinkState } from './services/sink-state.ts'

export interface GregorNode {
  /** Resolves when the node is serving clients or, for a controller-only node, when it has joined the quorum. */
  readonly ready: Promise<void>
  answer(url: string): Promise<AdminResponse>
  /** Serves an HTTP connection that the host process has accepted. */
  readonly accept: AdminHttp['accept']
  /** Transfers partition leadership, completes in-flight requests, then flushes and closes everything. */
  stop(): Promise<void>
}

export interface GregorNodeOptions {
  readonly config: NodeConfig
  readonly loggers: LoggerTree
  readonly lostLogLines: () => number
  /** Called when a failure requires the process to exit. */
  readonly onFailure: (error: Error) => void
  /** False if the node is embedded in an application. In that case, `stop` must release all resources. */
  readonly ownsProcess: boolean
  /** Set if the parent process owns the HTTP ports. Returns the metrics and health of all the host's brokers. */
  readonly askHost?: ((url: string) => Promise<AdminResponse>) | undefined
}

/**
 * The composition root. Starts a node and its admin server, using the host's clock, disks and network. All startup
 * checks run first, so a failed start changes nothing.
 */
export async function startNode(options: GregorNodeOptions): Promise<GregorNode> {
  const { config, loggers } = options
  avoidNodeAbort()
  if (process.env['GREGOR_POISON_BUFFERS'] === '1') bufferPool.poisons = true
  rejectKafkaDirectory(config)
  const directories = await claimDirectories({
    directories: config.logDirs,
    metadataDirectory: config.metadataDir,
    locks: nodeDirectoryLocks,
    fileSystem: nodeFileSystem,
    logger: loggers.root
  })
  try {
    const node = await startOnDirectories(options, directories.locks)
    return {
      ...node,
      stop: async () => {
        await node.stop()
        await directories.release()
      }
    }
  } catch (error) {
    await directories.release()
    throw error
  }
}

async function startOnDirectories(
  { config, loggers, lostLogLines, onFailure, ownsProcess, askHost }: GregorNodeOptions,
  locks: DirectoryLocks
): Promise<GregorNode> {
  const logger = loggers.root
  const takenOver = await openMigrated(config, logger)
  const migration =
    takenOver &&
    (await (await import('./storage/migration-check.ts')).openMigrationCheck(takenOver, { config, logger }))
  await prepareZstd()
  const metrics = createPrometheusMetrics({ tables: metricTables, clock: nodeClock, ofProcess: ownsProcess })
  let node: RunningNode | undefined
  const starting: Readiness = { ready: false, detail: 'starting: opening the logs and the metadata' }
  const readiness = (): Readiness => node?.readiness ?? starting
  // A running broker is also considered not ready if it would delay or reject client requests.
  const readinessForClients = (): Readiness => {
    const own = readiness()
    const shortages = own.ready ? node!.shortages : []
    return shortages.length === 0 ? own : { ready: false, detail: shortages.join('\n') }
  }
  let tls: NodeTls
  let stopping = false
  const stopGauges = registerProcessGauges(metrics, {
    state: () => (stopping ? 6 : readiness().ready ? 3 : 1),
    lostLogLines
  })
  const log = new LogLimiter(logger, nodeClock)
  const preparer = new BatchPreparer()
  const compaction = new CompactionThread()
  const directorySurvey = new SurveyThreads()
  const kafkaAddresses = config.advertised.map(endpointText)
  let caughtUp: CaughtUp | undefined
  const sources: AdminSources = {
    scrape: () => metrics.scrape(),
    readiness: readinessForClients,
    inSync: () => (readiness().ready ? inSyncOf(node!.controller.image, config.nodeId) : readiness()),
    caughtUp: () => {
      const own = readinessForClients()
      return own.ready ? (caughtUp ??= new CaughtUp(node!.controller, config.nodeId)).check() : own
    }
  }
  const answer = (url: string): Promise<AdminResponse> => adminResponse(sources, url)
  const admin = createAdminServer({ config, answer: askHost ?? answer, node: () => node, log })
  const openHttp: Platform['openHttp'] = async (parts) => {
    const loaded = await import('../http/io/open-http.ts')
    return loaded.openHttp(parts, {
      config,
      tls,
      running: () => node!,
      recorder: () => started.stateOf(consoleService),
      sources: () => sources
    })
  }
  try {
    const served = askHost === undefined ? withAdminPort(config, await startAdmin(admin, config, log)) : config
    tls = await openTls({ config, logger, metrics })
    secureAdminServer(admin, config, tls)
    await checkPorts(config)
    const threads = { prepareBatch: preparer.prepare, openCompactionPass: compaction.open, directorySurvey }
    const tier = config.values['remote.log.storage.system.enable'] ? await import('../io/open-tier.ts') : undefined
    node = await runNode({
      config: served,
      takenOver: migration?.takenOver,
      platform: hostPlatform({
        ownsProcess,
        loggers,
        metrics,
        locks,
        threads,
        openHttp,
        openLinks: async (parts) => (await import('../io/open-links.ts')).openLinks(parts, config),
        openTier: tier?.openTier,
        onUnexpectedClient: warnOfUnexpectedClients({
          port: config.rpc.port,
          listener: config.peerListener,
          kafkaAddresses,
          log
        }),
        onRefusedClient: warnOfRefusedClients({ port: config.rpc.port, logger, clock: nodeClock }),
        tls,
        logDirs: config.logDirs.length
      }),
      onFailure
    })
  } catch (error) {
    stopGauges()
    admin.close()
    throw error
  }
  const running = node
  if (ownsProcess) delayMemoryReducer(running.logs.found.length + running.logs.foundUnwritten.length)
  const migrationCheck = migration?.start(running)
  const started = new RunningServices(services, { node: running, metrics, logger })
  const listeners = [...tls.clients.values(), ...(tls.peers === undefined ? [] : [tls.peers.tls])]
  const certificates = watchCertificates(listeners, nodeScheduler)
  followStores({ config, tls, metadata: running.controller, logger })
  const ready = config.roles.broker ? running.controller.lifecycle.ready : Promise.resolve()
  // The failure is reported to callers through `ready`.
  ready.then(
    () => (config.roles.broker ? warnOfUnreachable(config.advertised, logger) : undefined),
    () => {}
  )
  return {
    ready,
    answer,
    accept: (socket, first) => admin.accept(socket, first),
    stop: async () => {
      stopping = true
      certificates.cancel()
      await started.stop()
      await Promise.all([migrationCheck?.stop(), running.stop()])
      await Promise.all([preparer.close(), compaction.close(), directorySurvey.close()])
      stopGauges()
      admin.close()
    }
  }
}

function hostPlatform({
  ownsProcess,
  loggers,
  metrics,
  locks,
  threads,
  tls,
  logDirs,
  openHttp,
  openLinks,
  openTier,
  ...wrongClients
}: Pick<PeerServerOptions, 'onUnexpectedClient' | 'onRefusedClient'> & {
  readonly ownsProcess: boolean
  readonly loggers: LoggerTree
  readonly metrics: PrometheusMetrics
  readonly locks: DirectoryLocks
  readonly threads: Pick<Platform, 'prepareBatch' | 'openCompactionPass' | 'directorySurvey'>
  readonly openHttp: NonNullable<Platform['openHttp']>
  readonly openLinks: NonNullable<Platform['openLinks']>
  readonly openTier: Platform['openTier']
  readonly tls: NodeTls
  readonly logDirs: number
}): Platform {
  const logger = loggers.of('gregor.rpc')
  return {
    clock: nodeClock,
    scheduler: nodeScheduler,
    random: nodeRandom,
    logger: loggers.root,
    loggers,
    metrics,
    fileSystem: ownsProcess ? collectingAfterReads(nodeFileSystem) : nodeFileSystem,
    openFilesLimit: openFilesLimit(),
    fileOperationsMax: fileOperationsMax(logDirs),
    locks,
    createPeers: (identity) => createPeers({ identity, logger, metrics, security: tls.peers }),
    createPeerServer: (options) =>
      createPeerServer({ ...options, logger, metrics, security: tls.peers, ...wrongClients }),
    createRaftStorage: (options) =>
      createLevelRaftStorage(
        options,
        logger,
        new ShortageRetry({ clock: nodeClock, scheduler: nodeScheduler, logger })
      ),
    ...threads,
    openHttp,
    openLinks,
    openTier,
    schemaChecks,
    sinkState,
    createClientListener: (options) =>
      createKafkaListener({
        ...options,
        tls: tls.clients.get(options.address.name),
        limitSockets: socketLimiter(
          options.config['gregor.memory.max.bytes'] * options.config['gregor.processes'],
          loggers.of('gregor.broker')
        )
      })
  }
}

/** Commands find the admin server through a node's configs, so the node must report the port that it has opened. */
function withAdminPort(config: NodeConfig, port: number | undefined): NodeConfig {
  if (config.admin === undefined || port === undefined) return { ...config, admin: undefined }
  const values = { ...config.values, 'admin.port': port }
  return { ...config, admin: { ...config.admin, port }, values, broker: { ...config.broker, values } }
}
