import { basename, dirname } from 'node:path'
import { type FileHandle, type FileSystem, invariant, type OpenMode, type Random } from '@gregor/base'
import { syncAfterWrites } from '../../src/files/wrap-files.ts'
import { type MemoryFileSystem, memoryFileSystem } from '../../src/index.ts'

/** The size of a sector. After a power failure, each unsynced sector is either kept or lost as a whole. */
const SECTOR_BYTES = 512
const ROOT = 0

/**
 * One operation that a process performed on its disk. Files and directories are identified by number, because an open
 * file may be unlinked.
 */
export type DiskOperation =
  | {
      readonly kind: 'create'
      readonly directory: number
      readonly name: string
      readonly node: number
      readonly of: Kind
    }
  | { readonly kind: 'rename'; readonly directory: number; readonly from: string; readonly to: string }
  | { readonly kind: 'remove'; readonly directory: number; readonly name: string }
  | { readonly kind: 'write'; readonly node: number; readonly position: number; readonly bytes: Buffer }
  | { readonly kind: 'truncate'; readonly node: number; readonly size: number }
  | { readonly kind: 'sync'; readonly node: number }

type Kind = 'file' | 'folder'

/**
 * Specifies which unsynced changes survive a power failure. File data can survive in full, not at all, or as any subset
 * of its sectors with the last sector torn. A file can also keep its new size but contain zeros instead of the new
 * data. Any subset of the directory changes (creations, renames and removals) can survive, including all or none.
 */
export interface Fate {
  readonly bytes: 'lost' | 'kept' | 'zeros' | Random
  readonly names: 'lost' | 'kept' | Random
}

/** The contents of a disk by path: the bytes of each file, and a marker for each directory. */
export type DiskContent = ReadonlyMap<string, Buffer | 'folder'>

interface File {
  readonly kind: 'file'
  current: Buffer
  synced: Buffer
}

interface Folder {
  readonly kind: 'folder'
  readonly names: Map<string, number>
  durable: Map<string, number>
  /** Changes since the last sync, in order. */
  changes: NameChange[]
}

type NameChange = Extract<DiskOperation, { readonly kind: 'create' | 'rename' | 'remove' }>

/** Models the state of a disk after a series of operations, as well as its possible states after a power failure. */
export class DiskModel {
  readonly nodes: (File | Folder)[] = [emptyFolder()]

  apply(operation: DiskOperation): void {
    if (operation.kind === 'write') writeTo(this.file(operation.node), operation)
    else if (operation.kind === 'truncate') truncateTo(this.file(operation.node), operation.size)
    else if (operation.kind === 'sync') sync(this.nodes[operation.node]!)
    else {
      const directory = this.directory(operation.directory)
      if (operation.kind === 'create')
        this.nodes[operation.node] = operation.of === 'file' ? emptyFile() : emptyFolder()
      changeName(directory.names, operation)
      directory.changes.push(operation)
    }
  }

  file(node: number): File {
    const found = this.nodes[node]
    invariant(found?.kind === 'file', 'the number of a file', { node })
    return found
  }

  directory(node: number): Folder {
    const found = this.nodes[node]
    invariant(found?.kind === 'folder', 'the node is a directory', { node })
    return found
  }

  survivors(fate: Fate): DiskContent {
    const content = new Map<string, Buffer | 'folder'>([['/', 'folder']])
    const visit = (directory: Folder, path: string): void => {
      for (const [name, number] of namesLeft(directory, fate.names)) {
        const node = this.nodes[number]!
        content.set(path + name, node.kind === 'folder' ? 'folder' : bytesLeft(node, fate.bytes))
        if (node.kind === 'folder') visit(node, `${path}${name}/`)
      }
    }
    visit(this.directory(ROOT), '/')
    return content
  }
}

/** A simulated disk that records every operation. A test can later simulate a power failure after any operation. */
export interface RecordingDisk extends FileSystem {
  readonly operations: readonly DiskOperation[]
}

/**
 * Creates a disk that is either empty or durably holds `content`. If `content` is given, the recording starts with the
 * operations that wrote it. If `random` is given, concurrent operations are reordered.
 */
export function recordingDisk(
  options: { readonly content?: DiskContent; readonly random?: Random } = {}
): RecordingDisk {
  return new Recorder(options)
}

/** Returns the file system as the machine would see it after power is restored. */
export function diskOf(content: DiskContent): MemoryFileSystem {
  return memoryFileSystem({ content })
}

class Recorder implements RecordingDisk {
  readonly operations: DiskOperation[] = []
  readonly #model = new DiskModel()
  readonly #random: Random | undefined

  constructor(options: { readonly content?: DiskContent; readonly random?: Random }) {
    this.#random = options.random
    for (const [path, bytes] of [...(options.content ?? [])].sort(([a], [b]) => (a < b ? -1 : 1))) {
      if (path === '/') continue
      const node = this.#create(path, bytes === 'folder' ? 'folder' : 'file')
      if (bytes !== 'folder') this.#note({ kind: 'write', node, position: 0, bytes })
      this.#note({ kind: 'sync', node })
      this.#note({ kind: 'sync', node: this.#nodeOf(dirname(path)) })
    }
  }

  async open(path: string, mode: OpenMode): Promise<FileHandle> {
    await this.#turn()
    let node = this.#find(path)
    if (node === undefined && (mode === 'create' || mode === 'durable')) node = this.#create(path, 'file')
    if (node === undefined) throw fileError('ENOENT', path)
    const handle = this.#handle(node)
    return mode === 'durable' ? syncAfterWrites(handle) : handle
  }

  async readFile(path: string): Promise<Buffer> {
    await this.#turn()
    const node = this.#nodeOf(path)
    if (this.#model.nodes[node]!.kind === 'folder') throw fileError('EISDIR', path)
    return Buffer.from(this.#model.file(node).current)
  }

  /** Uses the same steps as the real file system adapter. */
  async replaceFile(path: string, content: Uint8Array | string): Promise<void> {
    const temporary = await this.open(`${path}.tmp`, 'create')
    await temporary.truncate(0)
    await temporary.write([typeof content === 'string' ? Buffer.from(content) : content], 0)
    await temporary.sync()
    await this.rename(`${path}.tmp`, path)
    await this.syncDirectory(dirname(path))
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#turn()
    this.#nodeOf(from)
    invariant(dirname(from) === dirname(to), 'renames stay in their folder', { from, to })
    this.#note({ kind: 'rename', directory: this.#nodeOf(dirname(from)), from: basename(from), to: basename(to) })
  }

  async remove(path: string): Promise<void> {
    await this.#turn()
    if (this.#find(path) === undefined) return
    this.#note({ kind: 'remove', directory: this.#nodeOf(dirname(path)), name: basename(path) })
  }

  async removeDirectory(path: string): Promise<void> {
    if (this.#find(path) === undefined) return
    for (const name of await this.list(path)) await this.remove(`${path}/${name}`)
    await this.remove(path)
  }

  async makeDirectory(path: string): Promise<void> {
    await this.#turn()
    const missing: string[] = []
    for (let directory = path; this.#find(directory) === undefined; directory = dirname(directory))
      missing.unshift(directory)
    for (const directory of missing) this.#create(directory, 'folder')
    for (const directory of missing.toReversed()) await this.syncDirectory(dirname(directory))
  }

  async list(path: string): Promise<string[]> {
    await this.#turn()
    return [...this.#model.directory(this.#nodeOf(path)).names.keys()].sort()
  }

  async stat(path: string): Promise<{ size: number; folder: boolean; modifiedMs: number } | undefined> {
    await this.#turn()
    const number = this.#find(path)
    const node = number === undefined ? undefined : this.#model.nodes[number]!
    if (node === undefined) return undefined
    return { size: node.kind === 'file' ? node.current.length : 0, folder: node.kind === 'folder', modifiedMs: 0 }
  }

  async syncDirectory(path: string): Promise<void> {
    await this.#turn()
    this.#note({ kind: 'sync', node: this.#nodeOf(path) })
  }

  async freeBytes(): Promise<number> {
    await this.#turn()
    return Infinity
  }

  async diskSize(): ReturnType<FileSystem['diskSize']> {
    await this.#turn()
    return { totalBytes: Infinity, usedBytes: Infinity }
  }

  #handle(node: number): FileHandle {
    const file = this.#model.file(node)
    const work = async <Value>(effect: () => Value): Promise<Value> => {
      await this.#turn()
      return effect()
    }
    return {
      read: (target, position) =>
        work(() => file.current.copy(target, 0, Math.min(position, file.current.length), position + target.length)),
      write: (chunks, position) =>
        work(() => this.#note({ kind: 'write', node, position, bytes: Buffer.concat(chunks) })),
      sync: () => work(() => this.#note({ kind: 'sync', node })),
      truncate: (size) => work(() => this.#note({ kind: 'truncate', node, size })),
      size: () => work(() => file.current.length),
      close: () => work(() => undefined)
    }
  }

  #note(operation: DiskOperation): void {
    this.operations.push(operation)
    this.#model.apply(operation)
  }

  #create(path: string, of: Kind): number {
    const node = this.#model.nodes.length
    this.#note({ kind: 'create', directory: this.#nodeOf(dirname(path)), name: basename(path), node, of })
    return node
  }

  async #turn(): Promise<void> {
    await Promise.resolve()
    for (let turns = this.#random?.int(6) ?? 0; turns > 0; turns--) await Promise.resolve()
  }

  #nodeOf(path: string): number {
    const node = this.#find(path)
    if (node === undefined) throw fileError('ENOENT', path)
    return node
  }

  #find(path: string): number | undefined {
    let number: number | undefined = ROOT
    for (const name of path.split('/').filter((part) => part !== '')) {
      const node: File | Folder | undefined = number === undefined ? undefined : this.#model.nodes[number]
      number = node?.kind === 'folder' ? node.names.get(name) : undefined
    }
    return number
  }
}

function emptyFile(): File {
  return { kind: 'file', current: Buffer.alloc(0), synced: Buffer.alloc(0) }
}

function emptyFolder(): Folder {
  return { kind: 'folder', names: new Map(), durable: new Map(), changes: [] }
}

/** Never writes in place, because the old buffer may be shared with the synced contents. */
function writeTo(file: File, { position, bytes }: { readonly position: number; readonly bytes: Buffer }): void {
  const written = Buffer.alloc(Math.max(file.current.length, position + bytes.length))
  file.current.copy(written)
  bytes.copy(written, position)
  file.current = written
}

function truncateTo(file: File, size: number): void {
  const { current } = file
  file.current = size <= current.length ? current.subarray(0, size) : Buffer.concat([current], size)
}

function sync(node: File | Folder): void {
  if (node.kind === 'file') node.synced = node.current
  else {
    node.durable = new Map(node.names)
    node.changes = []
  }
}

function changeName(names: Map<string, number>, change: NameChange): void {
  if (change.kind === 'create') names.set(change.name, change.node)
  else if (change.kind === 'remove') names.delete(change.name)
  else {
    const node = names.get(change.from)
    if (node === undefined) return
    names.delete(change.from)
    names.set(change.to, node)
  }
}

function namesLeft(directory: Folder, fate: Fate['names']): ReadonlyMap<string, number> {
  if (fate === 'kept') return directory.names
  const names = new Map(directory.durable)
  if (fate === 'lost') return names
  // Keep either a prefix of the changes, as a journaling file system does, or an arbitrary subset.
  const kept = fate.int(2) === 0 ? directory.changes.slice(0, fate.int(directory.changes.length + 1)) : undefined
  for (const change of kept ?? directory.changes.filter(() => fate.int(2) === 0)) changeName(names, change)
  return names
}

function bytesLeft({ current, synced }: File, fate: Fate['bytes']): Buffer {
  if (fate === 'lost' || current === synced) return synced
  if (fate === 'kept') return current
  if (current.length < synced.length) return fate === 'zeros' || fate.int(2) === 0 ? synced : current
  if (fate === 'zeros') return Buffer.concat([synced], current.length)
  const size = synced.length + fate.int(current.length - synced.length + 1)
  const left = Buffer.from(current.subarray(0, size))
  if (fate.int(3) === 0) return left
  for (let start = 0; start < size; start += SECTOR_BYTES) if (fate.int(2) === 0) loseSector(left, synced, start)
  return left
}

/** A lost sector keeps its old contents. Any part beyond the old end of the file is filled with zeros. */
function loseSector(left: Buffer, synced: Buffer, start: number): void {
  const end = Math.min(start + SECTOR_BYTES, left.length)
  left.fill(0, start, end)
  if (start < synced.length) synced.copy(left, start, start, Math.min(end, synced.length))
}

function fileError(code: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${path}`), { code, path })
}

/** Formats an operation as one line for a failure report. */
export function describeOperation(operation: DiskOperation): string {
  return JSON.stringify(operation, (key, value: unknown) =>
    key === 'bytes' ? `${(value as { readonly data: readonly number[] }).data.length} bytes` : value
  )
}
