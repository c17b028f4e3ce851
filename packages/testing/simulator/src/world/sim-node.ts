import { asError, type Logger } from '@gregor/base'
import type { MemoryFileSystem } from '@gregor/log'
import { NodeTier, type Platform, readNodeConfig, type RunningNode, runNode } from '@gregor/server/node'
import type { HardState } from 'raft-ts'
import { type ObservedNode, Violation } from '../types.ts'
import type { ClientConnections } from './client-connections.ts'
import type { PeerWorld } from './peers.ts'
import type { SeededRandom } from './random.ts'
import type { SimBucket } from './sim-bucket.ts'
import { SimDisk, type DiskProfile } from './sim-disk.ts'
import { type ClockError, SimProcess } from './sim-process.ts'
import type { SimTime } from './sim-time.ts'
import type { Watch } from './watch.ts'
import { worldPlatform } from './world-platform.ts'

export interface NodeEnvironment {
  readonly time: SimTime
  readonly peers: PeerWorld
  readonly bucket: SimBucket
  readonly clients: ClientConnections
  readonly watch: Watch
  readonly logger: Logger
  readonly properties: (id: number) => string
  readonly diskProfile: DiskProfile
  readonly clockError: (id: number) => ClockError
  readonly note: (text: string) => void
  readonly extendPlatform?: ((process: SimProcess) => Partial<Platform>) | undefined
}

/** The maximum simulated time that a worker thread takes for one task. */
const THREAD_MS_MAX = 20

const SUPERVISE_MS = 1_000

/** One machine in the cluster. It has a disk, and it runs one process at a time. */
export class SimNode implements ObservedNode {
  readonly id: number
  readonly storage: SimDisk
  readonly #environment: NodeEnvironment
  readonly #random: SeededRandom
  incarnation = 0
  wipes = 0
  #process: SimProcess | undefined
  #running: RunningNode | undefined
  #stopping = false
  /** Whether the node must be restarted after a clean shutdown. This is required once fault injection has ended. */
  #keptUp = false
  damaged = false
  lostDir = false
  /** Whether the supervisor may restart the process. False while the machine has no power. */
  supervised = true
  /** Called on each start to edit the lines of the node's server.properties. */
  editConfig = (lines: string[]): string[] => lines
  /** The minimum and maximum clock skew seen on this node so far, in whole milliseconds. */
  readonly clockRange: { leastMs: number; mostMs: number }

  constructor(id: number, environment: NodeEnvironment, random: SeededRandom) {
    this.id = id
    this.#environment = environment
    this.#random = random
    const { time, diskProfile } = environment
    this.storage = new SimDisk({ time, random: random.fork(), profile: diskProfile })
    const { wallOffsetMs } = environment.clockError(id)
    this.clockRange = { leastMs: Math.floor(wallOffsetMs), mostMs: Math.ceil(wallOffsetMs) }
  }

  get up(): boolean {
    return this.#process !== undefined
  }

  get process(): SimProcess | undefined {
    return this.#process
  }

  get running(): RunningNode | undefined {
    return this.#running
  }

  get disk(): MemoryFileSystem {
    return this.storage.fileSystem
  }

  get durableVote(): HardState | undefined {
    return this.storage.raft.durableVote
  }

  get metadataLosses(): number {
    return this.storage.raft.losses
  }

  get stopping(): boolean {
    return this.#stopping
  }

  /**
   * Does what an operator would do after the faults have ended. It starts the node if it is stopped, and restarts it if
   * its disk has failed. Damaged logs and temporary resource shortages need no intervention.
   */
  operate(): void {
    if (this.#process !== undefined && this.storage.failures > 0) this.kill()
    this.#keptUp = true
    this.boot()
  }

  /** Starts a process but does not wait for it to finish starting. */
  boot(): void {
    if (this.#process !== undefined) return
    this.incarnation++
    this.supervised = true
    this.#stopping = false
    const { time, properties, clockError, note } = this.#environment
    const process = new SimProcess({ name: `node${this.id}`, host: this.id, time, clockError: clockError(this.id) })
    this.#process = process
    this.storage.resetFailures()
    note(`boot ${this.id}`)
    const config = readNodeConfig(
      `node${this.id}.properties`,
      this.editConfig(properties(this.id).split('\n')).join('\n')
    )
    const onFailure = (error: Error): void => this.#exits(process, error)
    runNode({ config, platform: this.#world(process), onFailure }).then(
      (running) => this.#started(process, running),
      (error: unknown) => this.#exits(process, asError(error))
    )
  }

  /** Simulates kill -9. The operating system keeps its page cache and resets the process's connections. */
  kill(): void {
    const process = this.#end('kill')
    if (process === undefined) return
    this.storage.kill()
    this.#gone(process, true)
  }

  powerCut(): void {
    const process = this.#end('power cut')
    if (process !== undefined) this.#gone(process, false)
    this.storage.powerCut()
    this.supervised = false
  }

  freeze(): void {
    if (this.#process !== undefined) this.#process.frozen = true
  }

  thaw(): void {
    if (this.#process?.frozen === true) this.#process.thaw()
  }

  /** Sets a running node's wall clock to simulated time plus `aheadMs`. */
  setClock(aheadMs: number): void {
    this.#process!.clockError.wallOffsetMs = aheadMs
    this.clockRange.leastMs = Math.min(this.clockRange.leastMs, Math.floor(aheadMs))
    this.clockRange.mostMs = Math.max(this.clockRange.mostMs, Math.ceil(aheadMs))
  }

  /** Simulates SIGTERM. The process exits after a clean shutdown. */
  stop(): void {
    const process = this.#process
    const running = this.#running
    if (process === undefined || running === undefined || this.#stopping) return
    this.#stopping = true
    this.#environment.note(`stop ${this.id}`)
    const gone = (): void => {
      if (process.dead) return
      this.#end('stopped')
      this.storage.kill()
      this.#gone(process, true)
      this.#stopping = false
      if (this.#keptUp) this.boot()
    }
    running.stop().then(gone, (error: unknown) => {
      if (!this.storage.hasFailed)
        this.#environment.watch.fail(new Violation('stop', `node ${this.id}: ${String(error)}`))
      gone()
    })
  }

  /** Wipes the disk of a stopped node. The node then restarts as a new node. */
  wipe(): void {
    this.#environment.note(`wipe ${this.id}`)
    this.wipes++
    this.storage.wipe()
    this.damaged = false
    this.lostDir = false
  }

  #started(process: SimProcess, running: RunningNode): void {
    if (process.dead) return
    this.#running = running
    this.#environment.watch.started(this)
  }

  #end(how: string): SimProcess | undefined {
    const process = this.#process
    if (process === undefined) return undefined
    this.#environment.note(`${how} ${this.id}`)
    process.dead = true
    this.#process = undefined
    const ran = this.#running !== undefined
    this.#running = undefined
    if (ran) this.#environment.watch.stopped(this)
    return process
  }

  #gone(process: SimProcess, hostRuns: boolean): void {
    this.#environment.peers.gone(process, hostRuns)
    this.#environment.clients.gone(process, hostRuns)
  }

  /** Handles a process that exits on its own. Such an exit is allowed only after a disk failure. */
  #exits(process: SimProcess, error: Error): void {
    if (process.dead) return
    const { time, watch, note } = this.#environment
    if (!this.storage.hasFailed)
      watch.fail(new Violation('exit', `node ${this.id} exited unexpectedly: ${error.stack ?? error.message}`))
    note(`exit ${this.id}: ${error.message}`)
    this.kill()
    time.plan({
      delayMs: SUPERVISE_MS,
      process: undefined,
      label: 'supervisor',
      run: () => {
        if (this.supervised && !this.up) this.boot()
      }
    })
  }

  #world(process: SimProcess): Platform {
    const { peers, bucket, clients, logger, watch, extendPlatform } = this.#environment
    const platform = worldPlatform({
      process,
      disk: this.storage,
      peers,
      random: this.#random.fork(),
      logger: logger.child({ node: this.id }),
      inThread: (work) =>
        new Promise((resolve) => {
          process.after(this.#random.int(THREAD_MS_MAX), () => resolve(work()))
        }),
      onRaftWritten: (write) => watch.raftWritten(this, write),
      createClientListener: (options) => clients.listener(process, options)
    })
    return {
      ...platform,
      ...extendPlatform?.(process),
      openTier: (parts) => new NodeTier(bucket.attach(process), parts)
    }
  }
}
