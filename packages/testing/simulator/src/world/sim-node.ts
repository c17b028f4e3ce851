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

/** What all nodes of a run share. */
export interface NodeEnvironment {
  readonly time: SimTime
  readonly peers: PeerWorld
  readonly bucket: SimBucket
  readonly clients: ClientConnections
  readonly watch: Watch
  readonly logger: Logger
  /** The text of a node's server.properties. */
  readonly properties: (id: number) => string
  readonly diskProfile: DiskProfile
  readonly clockError: (id: number) => ClockError
  /** A line for the trace. */
  readonly note: (text: string) => void
}

/** How long another thread may take for a piece of work. */
const THREAD_MS_MAX = 20

/** How long a supervisor waits before it starts a process again that ended by itself. */
const SUPERVISE_MS = 1_000

/** One machine of the cluster: a disk, and the processes that run on it one after the other. */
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
  /** The operator wants it up from now on. */
  #keptUp = false
  /** A bit of the logs of its partitions was flipped. */
  damaged = false
  /** A log dir of it failed for a while. */
  lostDir = false
  /** What the supervisor may do: not while the machine is without power. */
  supervised = true
  /** Changes the lines of its server.properties at each start. */
  editConfig = (lines: string[]): string[] => lines
  /** The least and the most that its wall clock has been ahead, in the whole milliseconds in which it is read. */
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
   * What an operator does when the trouble is over: starts what is down, and starts again what its disk failed. Damaged logs
   * are repaired without him, and what was short for a while needs nobody.
   */
  operate(): void {
    if (this.#process !== undefined && this.storage.failures > 0) this.kill()
    this.#keptUp = true
    this.boot()
  }

  /** Starts a process; what becomes of it shows later. */
  boot(): void {
    if (this.#process !== undefined) return
    this.incarnation++
    this.supervised = true
    this.#stopping = false
    const { time, properties, clockError, note } = this.#environment
    const process = new SimProcess({ name: `node${this.id}`, host: this.id, time, clockError: clockError(this.id) })
    this.#process = process
    this.storage.forgetTrouble()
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

  /** As kill -9: the operating system goes on, with its page cache and its connections to be reset. */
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

  /** The wall clock of a node that is up jumps, and is so far ahead from now on. */
  setClock(aheadMs: number): void {
    this.#process!.clockError.wallOffsetMs = aheadMs
    this.clockRange.leastMs = Math.min(this.clockRange.leastMs, Math.floor(aheadMs))
    this.clockRange.mostMs = Math.max(this.clockRange.mostMs, Math.ceil(aheadMs))
  }

  /** As SIGTERM; the process is gone when it has stopped in peace. */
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
      if (!this.storage.troubled)
        this.#environment.watch.fail(new Violation('stop', `node ${this.id}: ${String(error)}`))
      gone()
    })
  }

  /** The operator empties the disk of a node that is down; it will come back as a new one. */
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

  /** The process gives up. It may do so when its disk failed, and never otherwise. */
  #exits(process: SimProcess, error: Error): void {
    if (process.dead) return
    const { time, watch, note } = this.#environment
    if (!this.storage.troubled)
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
    const { peers, bucket, clients, logger, watch } = this.#environment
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
    return { ...platform, openTier: (parts) => new NodeTier(bucket.attach(process), parts) }
  }
}
