import { addressText } from '@gregor/base'
import { type NodeConfig, nodeRandom } from '@gregor/server/node'
import { SeededRandom, SimDisk } from '@gregor/simulator/world'
import { BrokerProcess, type BrokerEnvironment } from './broker-process.ts'
import { keepAlive } from './io/keep-alive.ts'
import type { ReservedPort } from './io/reserved-port.ts'
import { MisuseError } from './misuse.ts'

export interface TestBroker {
  /** The broker id, starting at 1. */
  readonly id: number
  /** The client address, as host:port. */
  readonly address: string
  readonly port: number
  /** A 'paused' broker is still alive but does not respond. */
  readonly state: 'running' | 'paused' | 'down'
  /** Simulates kill -9. Data that has not been written to disk is lost. */
  kill(): Promise<void>
  /** Performs a controlled shutdown, which transfers partition leadership first. */
  stop(): Promise<void>
  /** Starts or restarts the broker. Resolves once it is serving clients and its replicas are in sync. */
  restart(): Promise<void>
  /** Simulates kill -STOP. Connections stay open, but requests get no response. */
  pause(): void
  /** Resumes a paused broker. */
  resume(): void
  /** Simulates a full disk. Writes block, and the broker exits after ten seconds if it cannot write its metadata. */
  fillDisk(): void
  freeDisk(): void
}

/** How long a broker may take to start. */
const START_MS_MAX = 30_000

const runImmediately = { least: 0, most: 0 }

/** A machine with a disk. It runs a sequence of broker processes, one at a time. */
export class BrokerMachine implements TestBroker {
  readonly id: number
  readonly address: string
  readonly port: number
  readonly #config: NodeConfig
  readonly #environment: BrokerEnvironment
  readonly #disk: SimDisk
  readonly #onHostDisk: boolean
  /** Keeps the port reserved until the broker's first process listens on it. */
  #reserved: ReservedPort | undefined
  #process: BrokerProcess | undefined

  constructor(options: {
    readonly config: NodeConfig
    readonly port: ReservedPort
    readonly onHostDisk: boolean
    readonly environment: BrokerEnvironment
  }) {
    const { config, environment } = options
    this.id = config.nodeId
    this.address = addressText(config.clientListeners[0]!)
    this.port = options.port.port
    this.#config = config
    this.#environment = environment
    this.#onHostDisk = options.onHostDisk
    this.#reserved = options.port
    const random = new SeededRandom(nodeRandom.int(2 ** 32))
    this.#disk = new SimDisk({
      time: environment.time,
      random,
      profile: { syncMs: runImmediately, writeMs: runImmediately }
    })
  }

  get state(): TestBroker['state'] {
    if (this.#process === undefined) return 'down'
    return this.#process.paused ? 'paused' : 'running'
  }

  get serving(): BrokerProcess | undefined {
    return this.#process?.serving === true && !this.#process.paused ? this.#process : undefined
  }

  /** Starts a process. Resolves when it is serving clients and its replicas are in sync. */
  async start(): Promise<void> {
    const { host, log } = this.#environment
    this.#disk.resetFailures()
    const process = new BrokerProcess({
      config: this.#config,
      disk: this.#disk,
      onHostDisk: this.#onHostDisk,
      port: this.#reserved,
      environment: this.#environment
    })
    this.#reserved = undefined
    this.#process = process
    const ended = process.ended.then((reason) => {
      if (this.#process === process) this.#process = undefined
      throw reason
    })
    ended.catch(() => {})
    const started = process.start().then(() => process.knows(process.isInSync))
    const late = new Promise<never>((_resolve, reject) => {
      const timer = host.after(START_MS_MAX, () => reject(new Error(`not ready after 30 s: ${process.detail}`)))
      started.finally(() => timer.cancel()).catch(() => {})
    })
    try {
      await keepAlive(Promise.race([started, ended, late]))
    } catch (cause) {
      await process.end(cause as Error)
      throw new Error(`broker ${this.id} did not start: ${(cause as Error).message}\n${log.text}`, { cause })
    }
  }

  async kill(): Promise<void> {
    this.#existing('kill')
    await keepAlive(this.end())
  }

  async end(): Promise<void> {
    const process = this.#process
    this.#process = undefined
    await process?.end(new Error('killed'))
  }

  async stop(): Promise<void> {
    const process = this.#existing('stop')
    if (process.paused) throw new MisuseError(`broker(${this.id}).stop()`, 'it is paused: call resume() or kill()')
    await keepAlive(process.stop())
    this.#process = undefined
  }

  async restart(): Promise<void> {
    if (this.#process !== undefined) await this.stop()
    await this.start()
  }

  pause(): void {
    this.#existing('pause').pause()
  }

  resume(): void {
    this.#existing('resume').resume()
  }

  fillDisk(): void {
    Object.assign(this.#disk.faults, { full: true, freeBytes: 0 })
  }

  freeDisk(): void {
    Object.assign(this.#disk.faults, { full: false, freeBytes: Infinity })
  }

  #existing(method: string): BrokerProcess {
    if (this.#process === undefined)
      throw new MisuseError(`broker(${this.id}).${method}()`, 'it is down: call restart()')
    return this.#process
  }
}
