import { BrokerId, LoggerTree } from '@gregor/base'
import { type ApiRegistry, type ClientListener, createKafkaListener } from '@gregor/kafka-api'
import { anonymousPrincipal } from '@gregor/metadata'
import type { MetadataImage } from '@gregor/metadata'
import { type Api, Reader, Writer } from '@gregor/protocol'
import { nodeRandom, type NodeConfig, type Platform, type RunningNode, runNode } from '@gregor/server/node'
import { type PeerWorld, type SimDisk, SimProcess, worldPlatform } from '@gregor/simulator/world'
import type { PlannedFault } from './faults/fault.ts'
import { interceptWith } from './faults/intercept.ts'
import { FolderFiles } from './io/folder-files.ts'
import type { HostTime } from './io/host-time.ts'
import type { ReservedPort } from './io/reserved-port.ts'
import type { KeptLog } from './kept-log.ts'

/** What the brokers of a cluster share. */
export interface Surroundings {
  readonly time: HostTime
  readonly peers: PeerWorld
  readonly log: KeptLog
  readonly faults: readonly PlannedFault[]
  /** What waits outside of all brokers. */
  readonly host: SimProcess
}

export interface BrokerProcessOptions {
  readonly config: NodeConfig
  readonly disk: SimDisk
  /** Whether the log dirs are folders of this host, and not in memory. */
  readonly onHostDisk: boolean
  /** Keeps the port for the first process. */
  readonly port: ReservedPort | undefined
  readonly surroundings: Surroundings
}

/** The name and address that the cluster itself has as a client of its brokers. */
const ownConnection = {
  id: 0,
  listener: 'PLAINTEXT',
  remoteAddress: '127.0.0.1',
  remotePort: 0,
  principal: anonymousPrincipal
}

/** One process of a broker, from its start to its end. */
export class BrokerProcess {
  /** Resolves with the reason when it has ended. */
  readonly ended: Promise<Error>
  /** It is ready for clients. */
  serving = false
  readonly #options: BrokerProcessOptions
  readonly #process: SimProcess
  readonly #listeners: ClientListener[] = []
  #onEnd!: (reason: Error) => void
  #files: FolderFiles | undefined
  #apis: ApiRegistry | undefined
  #node: RunningNode | undefined

  constructor(options: BrokerProcessOptions) {
    const { config, surroundings } = options
    this.#options = options
    this.#process = new SimProcess({ name: `broker ${config.nodeId}`, host: config.nodeId, time: surroundings.time })
    this.ended = new Promise((resolve) => {
      this.#onEnd = resolve
    })
  }

  get paused(): boolean {
    return this.#process.frozen
  }

  /** Its metadata, once it serves clients. */
  get image(): MetadataImage {
    return this.#node!.controller.image
  }

  /** Why it does not serve clients yet. */
  get detail(): string {
    return this.#node?.readiness.detail ?? 'it is opening its logs'
  }

  /** Resolves when it serves clients; rejects when it cannot start. */
  async start(): Promise<void> {
    const { config } = this.#options
    const onFailure = (error: Error): void => void this.end(error)
    this.#node = await runNode({ config, platform: this.#platform(), onFailure })
    await this.#node.controller.lifecycle.ready
    this.serving = true
  }

  pause(): void {
    this.#process.frozen = true
  }

  resume(): void {
    this.#process.thaw()
  }

  /** Hands over leaderships, and closes everything. */
  async stop(): Promise<void> {
    await this.#node?.stop()
    await this.end(new Error(`broker ${this.#options.config.nodeId} was stopped`))
  }

  /** As kill -9. Resolves when its port is free and its files are closed. */
  async end(reason: Error): Promise<void> {
    if (this.#process.dead) return
    const { surroundings, disk, config, port } = this.#options
    this.#process.dead = true
    surroundings.log.logger(config.nodeId).info({}, `the process exited: ${reason.message}`)
    disk.kill()
    surroundings.time.clear(this.#process)
    surroundings.peers.gone(this.#process, true)
    port?.release()
    await Promise.all(this.#listeners.map((listener) => listener.stop({ graceMs: 0 })))
    await this.#files?.close()
    this.#onEnd(reason)
  }

  /** Resolves when its metadata meet a condition. */
  knows(condition: (image: MetadataImage) => boolean): Promise<void> {
    const { controller } = this.#node!
    if (condition(controller.image)) return Promise.resolve()
    return new Promise((resolve) => {
      const stop = controller.onDelta((_delta, image) => {
        if (!condition(image)) return
        stop()
        resolve()
      })
    })
  }

  /** Whether all partitions that have a leader count this broker's replicas as in sync. */
  readonly isInSync = (image: MetadataImage): boolean => {
    const id = BrokerId(this.#options.config.nodeId)
    for (const { leader, isr } of image.partitionsOf(id)) {
      if (image.brokers.get(leader)?.fenced === false && !isr.includes(id)) return false
    }
    return true
  }

  /** Has a request served as if a client had sent it, untouched by faults. */
  async ask<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    request: RequestInput
  ): Promise<ResponseInput> {
    const { handler } = this.#apis!.get(api.key)!
    const version = api.versions.max
    const writer = new Writer()
    // What a decoder adds to it are the defaults.
    api.encodeRequest(writer, request, version)
    const decoded = api.decodeRequest(new Reader(writer.toBuffer()), version)
    const response = await handler.handle(decoded, {
      connection: ownConnection,
      apiVersion: version,
      correlationId: 0,
      clientId: 'gregor/testing',
      onGone: () => () => {},
      memory: undefined
    })
    return response as ResponseInput
  }

  #platform(): Platform {
    const { surroundings, disk, onHostDisk, config, port } = this.#options
    const { peers, log, faults, host } = surroundings
    this.#files = onHostDisk ? new FolderFiles(this.#process, disk) : undefined
    const intercept = interceptWith(faults, this.#process)
    const loggers = new LoggerTree(log.logger(config.nodeId), 'INFO')
    return {
      ...worldPlatform({
        process: this.#process,
        disk,
        peers,
        random: nodeRandom,
        logger: loggers.root,
        inThread: async (work) => work(),
        onRaftWritten: () => {},
        createClientListener: (options) => {
          // It is closed after the end of the process too.
          const listener = createKafkaListener({ ...options, scheduler: host, background: true })
          this.#listeners.push(listener)
          return {
            get port() {
              return listener.port
            },
            get connectionCount() {
              return listener.connectionCount
            },
            start: () => {
              port?.release()
              return listener.start()
            },
            stop: (stopping) => listener.stop(stopping)
          }
        }
      }),
      ...(this.#files && { fileSystem: this.#files.fileSystem }),
      loggers,
      interceptRequests: (apis, image) => {
        this.#apis = apis
        return intercept(apis, image)
      }
    }
  }
}
