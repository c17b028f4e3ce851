import { addressText } from '@gregor/base'
import { type NodeConfig, nodeRandom } from '@gregor/server/node'
import { SeededRandom, SimDisk } from '@gregor/simulator/world'
import { BrokerProcess, type Surroundings } from './broker-process.ts'
import { keepAlive } from './io/keep-alive.ts'
import type { ReservedPort } from './io/reserved-port.ts'
import { MisuseError } from './misuse.ts'

/** One broker of a cluster. */
export interface TestBroker {
  /** From 1. */
  readonly id: number
  /** Where clients reach it: host:port. */
  readonly address: string
  readonly port: number
  /** 'paused': it exists, and does nothing. */
  readonly state: 'running' | 'paused' | 'down'
  /** As kill -9: what it had not written to its disk is lost. */
  kill(): Promise<void>
  /** As a planned shutdown: it hands over its partitions first. */
  stop(): Promise<void>
  /** Starts it, after a stop if it runs. Resolves when it serves clients and its replicas are in sync. */
  restart(): Promise<void>
  /** As kill -STOP: connections stay open, and nothing is answered. */
  pause(): void
  /** Ends a pause. */
  resume(): void
  /** Its disk is full. Writes wait; without room for its metadata it ends after ten seconds. */
  fillDisk(): void
  /** Its disk has room again. */
  freeDisk(): void
}

/** How long a broker may take to start. */
const START_MS_MAX = 30_000

const atOnce = { least: 0, most: 0 }

/** A machine with a disk, and the processes that run on it one after the other. */
export class BrokerMachine implements TestBroker {
  readonly id: number
  readonly address: string
  readonly port: number
  readonly #config: NodeConfig
  readonly #surroundings: Surroundings
  readonly #disk: SimDisk
  readonly #onHostDisk: boolean
  /** Until the first process listens. */
  #reserved: ReservedPort | undefined
  #process: BrokerProcess | undefined

  constructor(options: {
    readonly config: NodeConfig
    readonly port: ReservedPort
    readonly onHostDisk: boolean
    readonly surroundings: Surroundings
  }) {
    const { config, surroundings } = options
    this.id = config.nodeId
    this.address = addressText(config.clientListeners[0]!)
    this.port = options.port.port
    this.#config = config
    this.#surroundings = surroundings
    this.#onHostDisk = options.onHostDisk
    this.#reserved = options.port
    const random = new SeededRandom(nodeRandom.int(2 ** 32))
    this.#disk = new SimDisk({ time: surroundings.time, random, temper: { syncMs: atOnce, writeMs: atOnce } })
  }

  get state(): TestBroker['state'] {
    if (this.#process === undefined) return 'down'
    return this.#process.paused ? 'paused' : 'running'
  }

  /** Its process, if that serves clients at the moment. */
  get serving(): BrokerProcess | undefined {
    return this.#process?.serving === true && !this.#process.paused ? this.#process : undefined
  }

  /** Starts a process; resolves when it serves clients and its replicas are in sync. */
  async start(): Promise<void> {
    const { host, log } = this.#surroundings
    this.#disk.forgetTrouble()
    const process = new BrokerProcess({
      config: this.#config,
      disk: this.#disk,
      onHostDisk: this.#onHostDisk,
      port: this.#reserved,
      surroundings: this.#surroundings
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

  /** Ends its process at once, if it has one. */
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
