import { type FileHandle, type FileSystem, KeyedSemaphore, type Scheduler, type Timer } from '@gregor/base'

interface PooledFile {
  readonly path: string
  readonly handle: Promise<FileHandle>
  users: number
  usedSinceSweep: boolean
  forgotten: boolean
}

export interface FilePoolOptions {
  readonly fileSystem: FileSystem
  readonly scheduler: Scheduler
  readonly openMax: number
  /** Each log dir gets an equal share of the open-file limit, so that one hung disk cannot use up the whole limit. */
  readonly dirOf: (path: string) => string | undefined
  readonly dirs: number
  /** A file is closed after it has been idle for this long. */
  readonly idleMs: number
}

/** A pool of open log files, keyed by path. Files are opened on first use and closed when idle or evicted. */
export class FilePool {
  readonly #options: FilePoolOptions
  /** Least recently used first. */
  readonly #files = new Map<string, PooledFile>()
  /** Limits how many callers can use the files of a log dir at the same time. */
  readonly #semaphores: KeyedSemaphore<string | undefined>
  #sweep: Timer | undefined
  #closed = false

  constructor(options: FilePoolOptions) {
    this.#options = options
    this.#semaphores = new KeyedSemaphore(Math.max(1, Math.floor(options.openMax / options.dirs)))
  }

  get openFiles(): number {
    return this.#files.size
  }

  /** Runs `work` on the open file. Mode 'create' creates the file if it is missing. */
  use<Value>(path: string, mode: 'write' | 'create', work: (file: FileHandle) => Promise<Value>): Promise<Value> {
    return this.#semaphores.of(this.#options.dirOf(path)).run(() => this.#use(path, mode, work))
  }

  async #use<Value>(
    path: string,
    mode: 'write' | 'create',
    work: (file: FileHandle) => Promise<Value>
  ): Promise<Value> {
    const file = this.#acquire(path, mode)
    try {
      return await work(await file.handle)
    } finally {
      file.users--
      if (file.users === 0 && file.forgotten) void closeQuietly(file)
    }
  }

  /** Closes the file once its last user is done. Call this before a rename, or when the file is no longer needed. */
  async forget(path: string): Promise<void> {
    const file = this.#files.get(path)
    if (file === undefined) return
    this.#files.delete(path)
    file.forgotten = true
    if (file.users === 0) await closeQuietly(file)
  }

  async forgetDirectory(directory: string): Promise<void> {
    const inDirectory = Array.from(this.#files.keys()).filter((path) => path.startsWith(`${directory}/`))
    await Promise.all(inDirectory.map((path) => this.forget(path)))
  }

  /** Closes all files. A file that is in use is closed when its last user releases it. */
  async close(): Promise<void> {
    this.#closed = true
    this.#sweep?.cancel()
    await Promise.all(Array.from(this.#files.keys(), (path) => this.forget(path)))
  }

  #acquire(path: string, mode: 'write' | 'create'): PooledFile {
    let file = this.#files.get(path)
    if (file === undefined) {
      this.#evictIdle()
      const handle = this.#options.fileSystem.open(path, mode)
      file = { path, handle, users: 0, usedSinceSweep: true, forgotten: false }
      handle.catch(() => this.#dropFailed(path, handle))
    } else {
      this.#files.delete(path)
    }
    this.#files.set(path, file)
    file.users++
    file.usedSinceSweep = true
    this.#scheduleSweep()
    return file
  }

  #dropFailed(path: string, handle: Promise<FileHandle>): void {
    if (this.#files.get(path)?.handle === handle) this.#files.delete(path)
  }

  /** Closes the least recently used idle file to free a slot. */
  #evictIdle(): void {
    if (this.#files.size < this.#options.openMax) return
    for (const file of this.#files.values()) if (file.users === 0) return void this.forget(file.path)
  }

  #scheduleSweep(): void {
    if (this.#sweep !== undefined || this.#closed) return
    this.#sweep = this.#options.scheduler.after(this.#options.idleMs, () => {
      this.#sweep = undefined
      for (const file of this.#files.values()) {
        if (file.users === 0 && !file.usedSinceSweep) void this.forget(file.path)
        file.usedSinceSweep = false
      }
      if (this.#files.size > 0) this.#scheduleSweep()
    })
  }
}

/** A failed close loses no data, because anything that had to be durable was already synced. */
async function closeQuietly(file: PooledFile): Promise<void> {
  const handle = await file.handle.catch(() => undefined)
  await handle?.close().catch(() => undefined)
}
