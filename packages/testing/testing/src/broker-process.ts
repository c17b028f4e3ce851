import { BrokerId, LoggerTree } from '@gregor/base'
import { type ApiRegistry, type ClientListener, createKafkaListener } from '@gregor/kafka-api'
import { anonymousPrincipal, type MetadataImage } from '@gregor/metadata'
import { type Api, Reader, Writer } from '@gregor/protocol'
import { nodeRandom, type NodeConfig, type Platform, type RunningNode, runNode } from '@gregor/server/node'
import { type PeerWorld, type SimDisk, SimProcess, worldPlatform } from '@gregor/simulator/world'
import type { PlannedFault } from './faults/fault.ts'
import { interceptWith } from './faults/intercept.ts'
import { DirectoryFiles } from './io/directory-files.ts'
import type { HostTime } from './io/host-time.ts'
import type { ReservedPort } from './io/reserved-port.ts'
import type { KeptLog } from './kept-log.ts'

export interface BrokerEnvironment {
  readonly time: HostTime
  readonly peers: PeerWorld
  readonly log: KeptLog
  readonly faults: readonly PlannedFault[]
  /** Owns the timers that do not belong to any broker. */
  readonly host: SimProcess
}

export interface BrokerProcessOptions {
  readonly config: NodeConfig
  readonly disk: SimDisk
  /** Whether the log directories are on the host's disk instead of in memory. */
  readonly onHostDisk: boolean
  /** The port that is reserved for the broker's first process. */
  readonly port: ReservedPort | undefined
  readonly environment: BrokerEnvironment
}

/** The identity that the test cluster uses when it sends requests to its own brokers. */
const ownConnection = {
  id: 0,
  listener: 'PLAINTEXT',
  remoteAddress: '127.0.0.1',
  remotePort: 0,
  principal: anonymousPrincipal
}

export class BrokerProcess {
  /** Resolves with the exit reason once the process has exited. */
  readonly ended: Promise<Error>
  serving = false
  readonly #options: BrokerProcessOptions
  readonly #process: SimProcess
  readonly #listeners: ClientListener[] = []
  #onEnd!: (reason: Error) => void
  #files: DirectoryFiles | undefined
  #apis: ApiRegistry | undefined
  #node: RunningNode | undefined

  constructor(options: BrokerProcessOptions) {
    const { config, environment } = options
    this.#options = options
    this.#process = new SimProcess({ name: `broker ${config.nodeId}`, host: config.nodeId, time: environment.time })
    this.ended = new Promise((resolve) => (this.#onEnd = resolve))
  }

  get paused(): boolean {
    return this.#process.frozen
  }

  /** The broker's metadata image, available once it is serving clients. */
  get image(): MetadataImage {
    return this.#node!.controller.image
  }

  get detail(): string {
    return this.#node?.readiness.detail ?? 'it is opening its logs'
  }

  /** Resolves when the broker is serving clients, and rejects if it cannot start. */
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

  /** Transfers partition leadership and shuts down cleanly. */
  async stop(): Promise<void> {
    await this.#node?.stop()
    await this.end(new Error(`broker ${this.#options.config.nodeId} was stopped`))
  }

  /** Simulates kill -9. Resolves when the port is free and all files are closed. */
  async end(reason: Error): Promise<void> {
    if (this.#process.dead) return
    const { environment, disk, config, port } = this.#options
    this.#process.dead = true
    environment.log.logger(config.nodeId).info({}, `the process exited: ${reason.message}`)
    disk.kill()
    environment.time.clear(this.#process)
    environment.peers.gone(this.#process, true)
    port?.release()
    await Promise.all(this.#listeners.map((listener) => listener.stop({ graceMs: 0 })))
    await this.#files?.close()
    this.#onEnd(reason)
  }

  /** Resolves when the broker's metadata satisfies `condition`. */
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

  /** Whether this broker is in the ISR of all its partitions. Partitions without a leader are ignored. */
  readonly isInSync = (image: MetadataImage): boolean => {
    const id = BrokerId(this.#options.config.nodeId)
    for (const { leader, isr } of image.partitionsOf(id)) {
      if (image.brokers.get(leader)?.fenced === false && !isr.includes(id)) return false
    }
    return true
  }

  /** Handles a request as if a client had sent it, bypassing injected faults. */
  async ask<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    request: RequestInput
  ): Promise<ResponseInput> {
    const { handler } = this.#apis!.get(api.key)!
    const version = api.versions.max
    const writer = new Writer()
    // Encode and decode the request to fill in its default values.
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
    const { environment, disk, onHostDisk, config, port } = this.#options
    const { peers, log, faults, host } = environment
    this.#files = onHostDisk ? new DirectoryFiles(this.#process, disk) : undefined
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
          // The listener uses the host's scheduler, because it must still be able to close after the process has been
          // killed.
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
