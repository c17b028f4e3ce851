import { transientErrorCode, ShortageRetry, silentLogger } from '@gregor/base'
import { type FileOperation, LOG_SUFFIX, type MemoryFileSystem, memoryFileSystem } from '@gregor/log'
import { RaftDisk } from './raft-disk.ts'
import type { SeededRandom } from './random.ts'
import type { SimProcess } from './sim-process.ts'
import type { WorldTime } from './world-time.ts'

/** The latency ranges of disk operations. Most values are near the low end. */
export interface DiskProfile {
  readonly syncMs: { readonly least: number; readonly most: number }
  readonly writeMs: { readonly least: number; readonly most: number }
}

export interface DiskFaults {
  /** If true, writes fail with ENOSPC. */
  full: boolean
  /** If true, opening a file fails with EMFILE. */
  noDescriptors: boolean
  freeBytes: number
  /** The probability that a sync, write or read fails with EIO. */
  errors: number
  slowMs: number
  /** Whether every operation in the second log directory fails with EIO. That directory is on a separate disk. */
  spareFails: boolean
}

export function workingDisk(): DiskFaults {
  return { full: false, noDescriptors: false, freeBytes: Infinity, errors: 0, slowMs: 0, spareFails: false }
}

const opening: ReadonlySet<FileOperation['kind']> = new Set(['open', 'replace'])

/** Some disks do not report that they are full until a file is synced. */
function isWriting(kind: FileOperation['kind'], path: string): boolean {
  return kind === 'write' || kind === 'replace' || kind === 'folder' || (kind === 'sync' && path.endsWith(LOG_SUFFIX))
}

/** How long the metadata log waits for free disk space. The real LevelDB storage also waits in this case. */
const METADATA_WAIT_MS = 10_000

/** The main log directory contains the metadata log. Some clusters have a second log directory on a separate disk. */
export const mainDir = '/data'
export const spareDir = '/spare'

/** One node's disk, with its log directories and metadata log. It outlives the node's processes. */
export class SimDisk {
  readonly raft = new RaftDisk()
  readonly faults: DiskFaults = workingDisk()
  fileSystem: MemoryFileSystem = memoryFileSystem()
  /** How many operations have failed since the last reset. Failures caused by a resource shortage do not count. */
  failures = 0
  shortages = 0
  readonly #time: WorldTime
  readonly #random: SeededRandom
  readonly #profile: DiskProfile

  constructor(options: { readonly time: WorldTime; readonly random: SeededRandom; readonly profile: DiskProfile }) {
    this.#time = options.time
    this.#random = options.random
    this.#profile = options.profile
  }

  attach(process: SimProcess): MemoryFileSystem {
    this.fileSystem.intercept((operation) => this.before(process, operation))
    this.fileSystem.room = () => this.faults.freeBytes
    return this.fileSystem
  }

  /** Simulates a killed process. Its writes survive in the page cache. */
  kill(): void {
    this.fileSystem = this.fileSystem.kill()
  }

  /** Simulates a power failure. Unsynced data may be lost, torn or intact. */
  powerCut(): void {
    const tear = this.#random.chance(0.5) ? 'sectors' : 'tail'
    const survives = this.#random.chance(0.8)
    this.fileSystem = this.fileSystem.crash(survives ? { random: this.#random, tear } : {})
    this.raft.powerCut(this.#random)
  }

  wipe(): void {
    this.fileSystem = memoryFileSystem()
    this.raft.wipe()
  }

  /** Replaces the second log directory's disk with an empty one while the node is down. Takes no simulated time. */
  async replaceSpare(): Promise<void> {
    this.fileSystem = memoryFileSystem({ content: await this.#contentOf([mainDir]) })
  }

  /** Copies the disk while the node is down. The returned function restores the copy each time it is called. */
  async backUp(): Promise<() => void> {
    const content = await this.#contentOf([mainDir, spareDir])
    const restoreRaft = this.raft.backUp()
    return () => {
      this.fileSystem = memoryFileSystem({ content })
      restoreRaft()
    }
  }

  async #contentOf(dirs: readonly string[]): Promise<Map<string, Buffer | 'folder'>> {
    const { fileSystem } = this
    fileSystem.intercept(undefined)
    const content = new Map<string, Buffer | 'folder'>([['/', 'folder']])
    const keep = async (path: string): Promise<void> => {
      const found = await fileSystem.stat(path)
      if (found === undefined) return
      content.set(path, found.folder ? 'folder' : await fileSystem.readFile(path))
      if (found.folder) for (const name of await fileSystem.list(path)) await keep(`${path}/${name}`)
    }
    for (const dir of dirs) await keep(dir)
    return content
  }

  /** Applies disk latency and faults to the metadata log. In the simulation, that log does not use file operations. */
  readonly raftWait = async (process: SimProcess, kind: 'read' | 'write' | 'sync'): Promise<void> => {
    const retry = new ShortageRetry({ clock: process, scheduler: process, logger: silentLogger })
    retry.waitUpTo(METADATA_WAIT_MS)
    await retry.run('/metadata', async () => this.before(process, { kind, path: '/metadata' }))
    if (process.dead) await new Promise(() => {})
  }

  /** True if the disk has had a fault that is a valid reason for the process to exit. */
  get hasFailed(): boolean {
    return this.failures + this.shortages > 0
  }

  resetFailures(): void {
    this.failures = 0
    this.shortages = 0
  }

  /** Runs before each file operation, and may delay the operation or make it fail. */
  before(process: SimProcess, { kind, path }: FileOperation): Promise<void> | undefined {
    const { full, noDescriptors, errors, slowMs, spareFails } = this.faults
    if (spareFails && path.startsWith(spareDir)) throw this.#failed('EIO', path)
    if (full && isWriting(kind, path)) throw this.#failed('ENOSPC', path)
    if (noDescriptors && opening.has(kind)) throw this.#failed('EMFILE', path)
    if (errors > 0 && (kind === 'sync' || kind === 'write' || kind === 'read') && this.#random.chance(errors)) {
      throw this.#failed('EIO', path)
    }
    const { syncMs, writeMs } = this.#profile
    if (kind === 'sync' || kind === 'replace') {
      return this.#pass(process, kind, this.#random.skewed(syncMs.least, syncMs.most) + slowMs)
    }
    if (kind !== 'write' || writeMs.most === 0) return undefined
    return this.#pass(process, kind, this.#random.skewed(writeMs.least, writeMs.most))
  }

  #pass(process: SimProcess, label: string, delayMs: number): Promise<void> {
    return new Promise((resolve) => void this.#time.plan({ delayMs, process, label, run: resolve }))
  }

  #failed(code: string, path: string): Error {
    const error = Object.assign(new Error(`${code}: ${path}`), { code, path })
    if (transientErrorCode(error) === undefined) this.failures++
    else this.shortages++
    return error
  }
}
