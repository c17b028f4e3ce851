import { join } from 'node:path'
import { Semaphore } from '@gregor/base'
import { FilePool } from '@gregor/log'
import type { Bucket } from '../bucket.ts'
import type { TierObject } from '../core/object-keys.ts'
import type { TierPorts } from '../ports.ts'
import { SpareBuffers } from './spare-buffers.ts'

/** One request fetches so much. Smaller ones would cost more than the storage does (aiven#538). */
export const CHUNK_BYTES = 4 * 1024 * 1024
/** A batch may lie in two chunks. With less room each fetch would cost a request. */
const BYTES_MIN = 2 * CHUNK_BYTES
/** Requests at a time. Each holds its chunk in memory until the file has it. */
const FETCHES_MAX = 8
/** Chunks that are fetched only because a reader may soon need them leave room for those that one needs now. */
const AHEAD_FETCHES_MAX = 6
/** Chunks that stay in memory while the disk does not take them. */
const UNWRITTEN_MAX = 4
/** To open and close a chunk for each fetch would take longer than to read it. */
const OPEN_FILES = { openMax: 16, idleMs: 5000, dirs: 1, dirOf: () => undefined }

interface Chunk {
  readonly path: string
  readonly sizeBytes: number
  /** Its bytes, if the disk did not take them. */
  unwritten: Buffer | undefined
  readers: number
}

/** The batches of objects, in chunks on the local disk. Those that were used last stay. Readers of one chunk share its request. */
export class ChunkCache {
  readonly #ports: Pick<TierPorts, 'fileSystem' | 'cacheDirectory'>
  readonly #bucket: Pick<Bucket, 'get'>
  /** The one that was used last is last. */
  readonly #chunks = new Map<string, Chunk>()
  readonly #loading = new Map<string, Promise<Chunk>>()
  readonly #fetches = new Semaphore(FETCHES_MAX)
  readonly #open: FilePool
  readonly #spares: SpareBuffers
  #emptied: Promise<void> | undefined
  #files = 0
  #bytes = 0
  #bytesMax = Infinity
  #unwritten = 0

  constructor(ports: Pick<TierPorts, 'fileSystem' | 'cacheDirectory' | 'scheduler'>, bucket: Pick<Bucket, 'get'>) {
    this.#ports = ports
    this.#bucket = bucket
    this.#open = new FilePool({ ...ports, ...OPEN_FILES })
    this.#spares = new SpareBuffers(ports.scheduler, CHUNK_BYTES)
  }

  get bytes(): number {
    return this.#bytes
  }

  get bytesMax(): number {
    return this.#bytesMax
  }

  /** Whoever lowers it wants the room now, even if nothing is read. */
  set bytesMax(bytes: number) {
    this.#bytesMax = Math.max(BYTES_MIN, bytes)
    this.#evictToFit()
  }

  /** How many bytes of an object are here from a position on, up to `wantedBytes`. */
  bytesFrom(object: TierObject, position: number, wantedBytes: number): number {
    const end = Math.min(object.recordBytes, position + wantedBytes)
    let reached = position
    while (reached < end && this.#chunks.has(nameOf(object, chunkAt(reached))))
      reached = (chunkAt(reached) + 1) * CHUNK_BYTES
    return Math.max(0, Math.min(reached, end) - position)
  }

  /** Resolves when these bytes are here. */
  async load(object: TierObject, position: number, length: number): Promise<void> {
    await Promise.all(chunksOf(object, position, length).map((number) => this.#load(object, number)))
  }

  /** Begins to fetch these bytes, as far as there is room for requests and in the cache. */
  loadAhead(object: TierObject, position: number, length: number): void {
    for (const number of chunksOf(object, position, length)) {
      if (this.#loading.size >= Math.min(AHEAD_FETCHES_MAX, this.bytesMax / CHUNK_BYTES / 4)) return
      // Whoever needs it asks again, and learns of the failure.
      this.#load(object, number).catch(() => {})
    }
  }

  /** Waits for what is not here. */
  async read(object: TierObject, position: number, length: number): Promise<Buffer> {
    const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(length, object.recordBytes - position)))
    for (const number of chunksOf(object, position, length)) {
      const from = Math.max(position, number * CHUNK_BYTES)
      const target = bytes.subarray(from - position, (number + 1) * CHUNK_BYTES - position)
      await this.#readChunk(object, number, target, from - number * CHUNK_BYTES)
    }
    return bytes
  }

  /** Drops the chunks that have these bytes, so that the next read fetches them from the bucket. */
  evict(object: TierObject, position: number, length: number): void {
    for (const number of chunksOf(object, position, length)) {
      const chunk = this.#chunks.get(nameOf(object, number))
      if (chunk !== undefined) this.#drop(nameOf(object, number), chunk)
    }
  }

  close(): void {
    void this.#open.close()
    this.#spares.close()
  }

  async #readChunk(object: TierObject, number: number, target: Buffer, position: number): Promise<void> {
    const chunk = await this.#load(object, number)
    if (chunk.unwritten !== undefined) return void chunk.unwritten.copy(target, 0, position)
    chunk.readers++
    const isRead = await this.#readFile(chunk, target, position).catch(() => false)
    chunk.readers--
    this.#evictToFit()
    if (isRead) return
    // The file is only a copy.
    this.#drop(nameOf(object, number), chunk)
    target.set(await this.#bucket.get(object.key, { position: number * CHUNK_BYTES + position, length: target.length }))
  }

  async #readFile({ path }: Chunk, target: Buffer, position: number): Promise<boolean> {
    return (await this.#open.use(path, 'write', (file) => file.read(target, position))) === target.length
  }

  async #load(object: TierObject, number: number): Promise<Chunk> {
    const name = nameOf(object, number)
    const chunk = this.#chunks.get(name)
    if (chunk !== undefined) {
      this.#chunks.delete(name)
      this.#chunks.set(name, chunk)
      return chunk
    }
    const loading =
      this.#loading.get(name) ??
      this.#fetches.run(() => this.#fetch(object, number)).finally(() => this.#loading.delete(name))
    this.#loading.set(name, loading)
    return loading
  }

  async #fetch(object: TierObject, number: number): Promise<Chunk> {
    const position = number * CHUNK_BYTES
    const length = Math.min(CHUNK_BYTES, object.recordBytes - position)
    const bytes = await this.#bucket.get(object.key, { position, length, into: this.#spares.take(length) })
    const path = join(this.#ports.cacheDirectory, `${this.#files++}.chunk`)
    this.#bytes += bytes.length
    this.#evictToFit()
    const isWritten = await this.#write(path, bytes).then(
      () => true,
      () => false
    )
    const chunk = { path, sizeBytes: bytes.length, unwritten: isWritten ? undefined : bytes, readers: 0 }
    if (isWritten) this.#spares.give(bytes)
    else this.#unwritten++
    this.#evictToFit()
    this.#chunks.set(nameOf(object, number), chunk)
    return chunk
  }

  async #write(path: string, bytes: Buffer): Promise<void> {
    const { fileSystem, cacheDirectory } = this.#ports
    this.#emptied ??= fileSystem.removeDirectory(cacheDirectory).then(() => fileSystem.makeDirectory(cacheDirectory))
    await this.#emptied.catch((error: unknown) => {
      this.#emptied = undefined
      throw error
    })
    await this.#open.use(path, 'create', (file) => file.write([bytes], 0))
  }

  /** A disk that takes no chunk gets back the room of all others. */
  #evictToFit(): void {
    for (const [name, chunk] of this.#chunks) {
      if (this.#bytes <= this.bytesMax && this.#unwritten <= UNWRITTEN_MAX) return
      if (chunk.readers === 0) this.#drop(name, chunk)
    }
  }

  #drop(name: string, chunk: Chunk): void {
    if (this.#chunks.get(name) !== chunk) return
    this.#chunks.delete(name)
    this.#bytes -= chunk.sizeBytes
    if (chunk.unwritten !== undefined) this.#unwritten--
    // The next start empties the folder.
    this.#open
      .forget(chunk.path)
      .then(() => this.#ports.fileSystem.remove(chunk.path))
      .catch(() => {})
  }
}

const chunkAt = (position: number): number => Math.floor(position / CHUNK_BYTES)
const nameOf = ({ key }: TierObject, number: number): string => `${number}:${key}`

function chunksOf({ recordBytes }: TierObject, position: number, length: number): number[] {
  const end = Math.min(recordBytes, position + length)
  if (end <= position) return []
  return Array.from({ length: chunkAt(end - 1) - chunkAt(position) + 1 }, (_, index) => chunkAt(position) + index)
}
