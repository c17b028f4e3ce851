import { dirname } from 'node:path'
import { invariant, type FileHandle, type FileSystem, type OpenMode, type Random } from '@gregor/base'
import { type FileOperation, syncAfterWrites } from './wrap-files.ts'

/** The size of a sector. After a power failure, each unsynced sector is either kept or lost as a whole. */
const SECTOR_BYTES = 512

export interface MemoryFileSystemOptions {
  /** The durable contents of the disk, by path. Every directory needs an entry, including "/". Default: empty. */
  readonly content?: ReadonlyMap<string, Buffer | 'folder'>
  /** Called before each operation. If it throws (EIO, ENOSPC …), the operation fails with that error. */
  readonly before?: (operation: FileOperation) => void | Promise<void>
}

/** Controls what happens to unsynced data in a power failure. Without `random`, all of that data is lost. */
export interface CrashOptions {
  readonly random?: Random
  /**
   * With 'tail' (the default), a file keeps a random prefix of its unsynced bytes. With 'sectors', a random subset of
   * the unsynced sectors is written, and the other sectors keep their old contents or read as zeros. Each creation,
   * rename and removal in an unsynced directory survives or is lost independently of the others.
   */
  readonly tear?: 'tail' | 'sectors'
}

/** An in-memory file system for tests and simulations. */
export interface MemoryFileSystem extends FileSystem {
  /** Number of operations started so far. */
  readonly operations: number
  /** Simulates a power failure and returns the rebooted file system. Later calls on this instance hang. */
  crash(options?: CrashOptions): MemoryFileSystem
  /** Simulates a killed process. Like `crash`, but the page cache survives. */
  kill(): MemoryFileSystem
  intercept(before: MemoryFileSystemOptions['before']): void
  readonly openFiles: number
  /** Supplies the value that `freeBytes` reports. The default is Infinity. The value does not limit writes. */
  room: () => number
}

interface File {
  data: Buffer
  size: number
  /** The contents that would survive a power failure. */
  synced: Buffer
  /** The buffer that backs `synced`, with spare capacity. */
  syncedCapacity: Buffer
  /**
   * The ranges that were written since the last sync. The next sync makes them durable. After a failed sync, the page
   * cache treats all bytes as clean (Rebello et al., Can Applications Recover from fsync Failures?, ATC 2020).
   */
  dirty: Range[]
  /**
   * The file's smallest size since the last successful sync. Truncated data does not reappear after a power failure.
   */
  leastSize: number
}

interface Range {
  readonly start: number
  readonly end: number
}

type Node = File | 'folder'
type Names = Map<string, Node>

export function memoryFileSystem(options: MemoryFileSystemOptions = {}): MemoryFileSystem {
  const names: Names = new Map([['/', 'folder']])
  for (const [path, bytes] of options.content ?? []) names.set(path, bytes === 'folder' ? bytes : durableFile(bytes))
  return new SimulatedDisk(names, new Map(names), options.before)
}

class SimulatedDisk implements MemoryFileSystem {
  operations = 0
  openFiles = 0
  room = (): number => Infinity
  #dead = false
  #before: MemoryFileSystemOptions['before']
  readonly #names: Names
  /** The directory entries that survive a power failure. */
  readonly #durable: Names
  /** The old and new names of each unsynced rename. A rename is atomic, so both changes survive or neither does. */
  readonly #renamed = new Map<string, object>()

  constructor(names: Names, durable: Names, before?: MemoryFileSystemOptions['before']) {
    this.#names = names
    this.#durable = durable
    this.#before = before
  }

  intercept(before: MemoryFileSystemOptions['before']): void {
    this.#before = before
  }

  crash(options: CrashOptions = {}): MemoryFileSystem {
    this.#dead = true
    const names: Names = new Map()
    const fates = new Map<object | string, boolean>()
    for (const path of new Set([...this.#durable.keys(), ...this.#names.keys()])) {
      const node = this.#survivor(path, options, fates)
      if (node !== undefined) names.set(path, node === 'folder' ? node : survivingFile(node, options))
    }
    for (const path of names.keys()) if (!hasParents(names, path)) names.delete(path)
    return new SimulatedDisk(names, new Map(names))
  }

  kill(): MemoryFileSystem {
    this.#dead = true
    return new SimulatedDisk(new Map(this.#names), new Map(this.#durable))
  }

  #survivor(path: string, options: CrashOptions, fates: Map<object | string, boolean>): Node | undefined {
    const [before, after] = [this.#durable.get(path), this.#names.get(path)]
    if (before === after || options.random === undefined) return before
    // The files of a renamed directory move with it.
    const key = this.#renamed.get(path) ?? this.#renamed.get(dirname(path)) ?? path
    const happened = fates.get(key) ?? options.random.int(2) === 1
    fates.set(key, happened)
    return happened ? after : before
  }

  async open(path: string, mode: OpenMode): Promise<FileHandle> {
    await this.#begin('open', path)
    let node = this.#names.get(path)
    if (node === undefined && (mode === 'create' || mode === 'durable')) {
      this.#requireDirectory(dirname(path))
      node = durableFile(Buffer.alloc(0))
      this.#names.set(path, node)
    }
    if (node === undefined) throw fileError('ENOENT', path)
    if (node === 'folder') throw fileError('EISDIR', path)
    this.openFiles++
    const handle = this.#handle(node, path)
    return mode === 'durable' ? syncAfterWrites(handle) : handle
  }

  async readFile(path: string): Promise<Buffer> {
    await this.#begin('read', path)
    const file = this.#file(path)
    return Buffer.from(file.data.subarray(0, file.size))
  }

  async replaceFile(path: string, content: Uint8Array | string): Promise<void> {
    await this.#begin('replace', path)
    this.#requireDirectory(dirname(path))
    this.#names.set(path, durableFile(Buffer.from(content)))
    this.#syncNames(dirname(path))
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#begin('rename', from)
    const node = this.#names.get(from)
    if (node === undefined) throw fileError('ENOENT', from)
    this.#requireDirectory(dirname(to))
    const joined = this.#renamed.get(from) ?? this.#renamed.get(to) ?? {}
    this.#renamed.set(from, joined).set(to, joined)
    for (const [path, child] of Array.from(this.#names)) {
      if (path !== from && !path.startsWith(`${from}/`)) continue
      this.#names.delete(path)
      this.#names.set(to + path.slice(from.length), child)
    }
    if (node === 'folder') this.#moveDurable(from, to)
  }

  async remove(path: string): Promise<void> {
    await this.#begin('remove', path)
    if (this.#names.get(path) === 'folder') throw fileError('EISDIR', path)
    this.#names.delete(path)
  }

  async removeDirectory(path: string): Promise<void> {
    await this.#begin('remove', path)
    for (const child of Array.from(this.#names.keys())) {
      if (child === path || child.startsWith(`${path}/`)) this.#names.delete(child)
    }
  }

  async makeDirectory(path: string): Promise<void> {
    await this.#begin('folder', path)
    for (let directory = path; !this.#names.has(directory); directory = dirname(directory)) {
      this.#names.set(directory, 'folder')
      this.#syncNames(dirname(directory))
    }
  }

  async list(path: string): Promise<string[]> {
    await this.#begin('look', path)
    this.#requireDirectory(path)
    return this.#children(this.#names, path).sort()
  }

  async stat(
    path: string
  ): Promise<{ readonly size: number; readonly folder: boolean; readonly modifiedMs: number } | undefined> {
    await this.#begin('look', path)
    const node = this.#names.get(path)
    if (node === undefined) return undefined
    return { size: node === 'folder' ? 0 : node.size, folder: node === 'folder', modifiedMs: 0 }
  }

  async freeBytes(path: string): Promise<number> {
    await this.#begin('look', path)
    return this.room()
  }

  async diskSize(path: string): ReturnType<FileSystem['diskSize']> {
    await this.#begin('look', path)
    return { totalBytes: Infinity, usedBytes: Infinity }
  }

  async syncDirectory(path: string): Promise<void> {
    await this.#begin('sync', path)
    this.#requireDirectory(path)
    this.#syncNames(path)
  }

  /** Every operation yields to the microtask queue. No operation completes after the simulated process has crashed. */
  async #begin(kind: FileOperation['kind'], path: string): Promise<void> {
    this.operations++
    if (this.#dead) await never()
    await this.#before?.({ kind, path })
    if (this.#dead) await never()
  }

  #handle(file: File, path: string): FileHandle {
    let open = true
    const begin = async (kind: FileOperation['kind']): Promise<void> => {
      invariant(open, 'a file must not be used after it is closed', { path, kind })
      await this.#begin(kind, path)
    }
    return {
      async read(target, position) {
        await begin('read')
        const available = file.data.subarray(Math.min(position, file.size), file.size)
        target.set(available.subarray(0, target.length))
        return Math.min(available.length, target.length)
      },
      async write(chunks, position) {
        await begin('write')
        let at = position
        for (const chunk of chunks) {
          writeAt(file, chunk, at)
          at += chunk.length
        }
      },
      async sync() {
        try {
          await begin('sync')
        } catch (error) {
          file.dirty = []
          throw error
        }
        makeDurable(file)
      },
      async truncate(size) {
        await begin('truncate')
        if (size > file.size) writeAt(file, Buffer.alloc(size - file.size), file.size)
        file.size = size
        file.leastSize = Math.min(file.leastSize, size)
      },
      async size() {
        await begin('look')
        return file.size
      },
      close: async () => {
        await begin('look')
        open = false
        this.openFiles--
      }
    }
  }

  #file(path: string): File {
    const node = this.#names.get(path)
    if (node === undefined) throw fileError('ENOENT', path)
    if (node === 'folder') throw fileError('EISDIR', path)
    return node
  }

  #requireDirectory(path: string): void {
    const node = this.#names.get(path)
    if (node === undefined) throw fileError('ENOENT', path)
    if (node !== 'folder') throw fileError('ENOTDIR', path)
  }

  #children(names: Names, directory: string): string[] {
    const prefix = directory === '/' ? '/' : `${directory}/`
    const children: string[] = []
    for (const path of names.keys()) if (isChild(path, prefix)) children.push(path.slice(prefix.length))
    return children
  }

  #syncNames(directory: string): void {
    const prefix = directory === '/' ? '/' : `${directory}/`
    for (const path of this.#durable.keys()) {
      if (isChild(path, prefix) && !this.#names.has(path)) this.#dropDurable(path)
    }
    for (const [path, node] of this.#names) if (isChild(path, prefix)) this.#durable.set(path, node)
    this.#durable.set(directory, 'folder')
    for (const path of this.#renamed.keys()) if (dirname(path) === directory) this.#renamed.delete(path)
  }

  /** Also drops the directory's contents, which must not reappear in a later directory with the same name. */
  #dropDurable(path: string): void {
    if (this.#durable.get(path) === 'folder') {
      for (const inside of this.#durable.keys()) if (inside.startsWith(`${path}/`)) this.#durable.delete(inside)
    }
    this.#durable.delete(path)
  }

  /** The entries of a renamed directory stay durable under the new path. */
  #moveDurable(from: string, to: string): void {
    for (const [path, node] of Array.from(this.#durable)) {
      if (path.startsWith(`${from}/`)) this.#durable.set(to + path.slice(from.length), node)
    }
  }
}

/** Whether a path is a direct child of the directory `prefix`, which ends with a slash. */
function isChild(path: string, prefix: string): boolean {
  return path.length > prefix.length && path.startsWith(prefix) && !path.includes('/', prefix.length)
}

/** Copies only the changed ranges, because logs keep growing and are synced after each write. */
function makeDurable(file: File): void {
  const { data, size, synced, dirty, leastSize } = file
  const kept = Math.min(leastSize, size, synced.length)
  if (size > file.syncedCapacity.length) {
    file.syncedCapacity = Buffer.alloc(Math.max(size, file.syncedCapacity.length * 2))
    synced.copy(file.syncedCapacity, 0, 0, kept)
  }
  file.syncedCapacity.fill(0, kept, size)
  for (const { start, end } of dirty) data.copy(file.syncedCapacity, start, start, Math.min(end, size))
  file.synced = file.syncedCapacity.subarray(0, size)
  file.dirty = []
  file.leastSize = size
}

function writeAt(file: File, chunk: Uint8Array, position: number): void {
  const end = position + chunk.length
  if (end > file.data.length) {
    const grown = Buffer.alloc(Math.max(end, file.data.length * 2))
    file.data.copy(grown, 0, 0, file.size)
    file.data = grown
  }
  if (position > file.size) file.data.fill(0, file.size, position)
  file.data.set(chunk, position)
  file.size = Math.max(file.size, end)
  const last = file.dirty.at(-1)
  if (last?.end === position) file.dirty[file.dirty.length - 1] = { start: last.start, end }
  else file.dirty.push({ start: position, end })
}

/** Returns the file's state after a power failure. Data is lost at random, as specified by the options. */
function survivingFile(file: File, options: CrashOptions): File {
  const current = file.data.subarray(0, file.size)
  const data = options.random === undefined ? file.synced : tornData(file.synced, current, options.random, options.tear)
  return durableFile(data)
}

/** The live and synced contents use separate buffers, because writes modify the live contents in place. */
function durableFile(bytes: Buffer): File {
  const size = bytes.length
  const synced = Buffer.from(bytes)
  return { data: Buffer.from(bytes), size, synced, syncedCapacity: synced, dirty: [], leastSize: size }
}

function tornData(synced: Buffer, current: Buffer, random: Random, tear: CrashOptions['tear']): Buffer {
  if (synced.equals(current)) return synced
  if (random.int(4) === 0) return synced
  if (random.int(4) === 0) return current
  if (current.length < synced.length) return random.int(2) === 0 ? synced : current
  const size = synced.length + random.int(current.length - synced.length + 1)
  const torn = Buffer.from(current.subarray(0, size))
  if (tear !== 'sectors') return torn
  for (let start = 0; start < size; start += SECTOR_BYTES) {
    if (random.int(2) === 0) loseSector(torn, synced, start)
  }
  return torn
}

/** Restores a sector's previous contents. Bytes beyond the old file size become zeros. Synced bytes do not change. */
function loseSector(torn: Buffer, synced: Buffer, start: number): void {
  const end = Math.min(start + SECTOR_BYTES, torn.length)
  torn.fill(0, Math.max(start, Math.min(synced.length, end)), end)
  if (start < synced.length) synced.copy(torn, start, start, Math.min(end, synced.length))
}

function hasParents(names: Names, path: string): boolean {
  for (let directory = dirname(path); directory !== '/'; directory = dirname(directory)) {
    if (names.get(directory) !== 'folder') return false
  }
  return true
}

function never(): Promise<never> {
  return new Promise(() => {})
}

function fileError(code: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${path}`), { code, path })
}
