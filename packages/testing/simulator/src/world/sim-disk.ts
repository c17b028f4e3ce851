import { transientErrorCode, ShortageRetry, silentLogger } from '@gregor/base'
import { type FileOperation, LOG_SUFFIX, type MemoryFileSystem, memoryFileSystem } from '@gregor/log'
import { RaftDisk } from './raft-disk.ts'
import type { SeededRandom } from './random.ts'
import type { SimProcess } from './sim-process.ts'
import type { WorldTime } from './world-time.ts'

/** How long the operations of a disk take. Most are quick. */
export interface DiskProfile {
  readonly syncMs: { readonly least: number; readonly most: number }
  readonly writeMs: { readonly least: number; readonly most: number }
}

/** What is wrong with a disk at the moment. */
export interface DiskFaults {
  /** Nothing can be written: ENOSPC. */
  full: boolean
  /** The process has no file descriptors left: EMFILE. */
  noDescriptors: boolean
  /** The room that the disk says it has left. */
  freeBytes: number
  /** The probability that a sync, a write or a read fails: EIO. */
  errors: number
  /** Every sync takes so much longer. */
  slowMs: number
  /** Whether every operation in the log dir that is on a disk of its own fails: EIO. */
  spareFails: boolean
}

/** Nothing is wrong. */
export function workingDisk(): DiskFaults {
  return { full: false, noDescriptors: false, freeBytes: Infinity, errors: 0, slowMs: 0, spareFails: false }
}

/** For these a process opens a file. */
const opening: ReadonlySet<FileOperation['kind']> = new Set(['open', 'replace'])

/** Some disks find out that they are full only when they sync. */
function isWriting(kind: FileOperation['kind'], path: string): boolean {
  return kind === 'write' || kind === 'replace' || kind === 'folder' || (kind === 'sync' && path.endsWith(LOG_SUFFIX))
}

/** The metadata log waits so long for room, as the one in LevelDB does. */
const METADATA_WAIT_MS = 10_000

/** The log dir that has the metadata log, and one on a disk of its own that some clusters have. */
export const mainDir = '/data'
export const spareDir = '/spare'

/** The disk of one node: its log dirs and its metadata log. It outlives processes. */
export class SimDisk {
  readonly raft = new RaftDisk()
  readonly faults: DiskFaults = workingDisk()
  fileSystem: MemoryFileSystem = memoryFileSystem()
  /** Operations that failed since the last look, those left out that failed because something was short. */
  failures = 0
  /** Those. */
  shortages = 0
  readonly #time: WorldTime
  readonly #random: SeededRandom
  readonly #profile: DiskProfile

  constructor(options: { readonly time: WorldTime; readonly random: SeededRandom; readonly profile: DiskProfile }) {
    this.#time = options.time
    this.#random = options.random
    this.#profile = options.profile
  }

  /** From now on `process` uses it. */
  attach(process: SimProcess): MemoryFileSystem {
    this.fileSystem.intercept((operation) => this.before(process, operation))
    this.fileSystem.room = () => this.faults.freeBytes
    return this.fileSystem
  }

  /** The process was killed: what it wrote is in the page cache. */
  kill(): void {
    this.fileSystem = this.fileSystem.kill()
  }

  /** What was not synced is lost, or torn, or there. */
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

  /** An empty disk takes the place of the one that has the second log dir; no process runs. Done before time goes on. */
  async replaceSpare(): Promise<void> {
    this.fileSystem = memoryFileSystem({ content: await this.#contentOf([mainDir]) })
  }

  /** Copies the disk while no process runs. The result puts the copy back, as often as it is called. */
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

  /** For the metadata log, which has no file operations of its own here. */
  readonly raftWait = async (process: SimProcess, kind: 'read' | 'write' | 'sync'): Promise<void> => {
    const retry = new ShortageRetry({ clock: process, scheduler: process, logger: silentLogger })
    retry.waitUpTo(METADATA_WAIT_MS)
    await retry.run('/metadata', async () => this.before(process, { kind, path: '/metadata' }))
    if (process.dead) await new Promise(() => {})
  }

  /** Whether something went wrong for which a process may end. */
  get troubled(): boolean {
    return this.failures + this.shortages > 0
  }

  /** A process starts: nothing has gone wrong for it yet. */
  forgetTrouble(): void {
    this.failures = 0
    this.shortages = 0
  }

  /** What an operation of a process meets first: it may have to wait, or fail. */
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
    return new Promise((resolve) => {
      this.#time.plan({ delayMs, process, label, run: resolve })
    })
  }

  #failed(code: string, path: string): Error {
    const error = Object.assign(new Error(`${code}: ${path}`), { code, path })
    if (transientErrorCode(error) === undefined) this.failures++
    else this.shortages++
    return error
  }
}
