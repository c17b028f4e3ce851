import { join } from 'node:path'
import { Semaphore, type Timer } from '@gregor/base'
import { FilePool } from '@gregor/log'
import type { Bucket } from '@gregor/s3'
import type { TierObject } from '../core/object-keys.ts'
import type { TierPorts } from '../ports.ts'
import { SpareBuffers } from './spare-buffers.ts'

/** The number of bytes fetched per request. With smaller chunks, requests would cost more than storage (aiven#538). */
export const CHUNK_BYTES = 4 * 1024 * 1024
/** A batch can span two chunks. With a smaller cache, every fetch would need a request to the bucket. */
const BYTES_MIN = 2 * CHUNK_BYTES
/** The maximum number of concurrent requests. Each request holds a chunk in memory until the chunk is on disk. */
const FETCHES_MAX = 8
/** Prefetches get a lower limit, which leaves request slots for chunks that a reader needs immediately. */
const AHEAD_FETCHES_MAX = 6
/** The maximum number of chunks kept in memory while disk writes are failing. */
const UNWRITTEN_MAX = 4
/** Producers can fill the disk while nothing is read, so a large cache checks the free space at this interval. */
const MEASURE_INTERVAL_MS = 1000
/** Chunk files are kept open, because opening and closing a file for each fetch would take longer than the read. */
const OPEN_FILES = { openMax: 16, idleMs: 5000, dirs: 1, dirOf: () => undefined }

type CachePorts = Pick<TierPorts, 'fileSystem' | 'cacheDirectory' | 'scheduler'>

interface Chunk {
  readonly path: string
  readonly sizeBytes: number
  /** The chunk's bytes, if they could not be written to disk. */
  unwritten: Buffer | undefined
  readers: number
}

/** An LRU cache of object data on local disk, stored in chunks. Concurrent readers of a chunk share one request. */
export class ChunkCache {
  /** The cache shrinks, down to its minimum size, so that this much of its disk stays free. */
  freeBytesMin = 0
  readonly #ports: CachePorts
  readonly #bucket: Pick<Bucket, 'get'>
  /** Ordered from least to most recently used. */
  readonly #chunks = new Map<string, Chunk>()
  readonly #loading = new Map<string, Promise<Chunk>>()
  readonly #fetches = new Semaphore(FETCHES_MAX)
  readonly #open: FilePool
  readonly #spares: SpareBuffers
  readonly #emptied: Promise<void>
  #created: Promise<void> | undefined
  #measureTimer: Timer | undefined
  #isClosed = false
  #files = 0
  #bytes = 0
  #bytesMax = Infinity
  /** The size that the disk had space for at the last measurement. */
  #fittingBytes = Infinity
  #unwritten = 0

  constructor(ports: CachePorts, bucket: Pick<Bucket, 'get'>) {
    this.#ports = ports
    this.#bucket = bucket
    this.#open = new FilePool({ ...ports, ...OPEN_FILES })
    this.#spares = new SpareBuffers(ports.scheduler, CHUNK_BYTES)
    // Files of an earlier process are never read, so a failure to remove them only wastes space.
    this.#emptied = ports.fileSystem.removeDirectory(ports.cacheDirectory).catch(() => {})
  }

  get bytes(): number {
    return this.#bytes
  }

  get bytesMax(): number {
    return Math.max(BYTES_MIN, Math.min(this.#bytesMax, this.#fittingBytes))
  }

  /** Lowering the limit evicts chunks immediately, even if nothing is being read. */
  set bytesMax(bytes: number) {
    this.#bytesMax = bytes
    this.#evictToFit()
  }

  /** Returns how many of the object's bytes are cached from `position` onward. The result is at most `wantedBytes`. */
  bytesFrom(object: TierObject, position: number, wantedBytes: number): number {
    const end = Math.min(object.recordBytes, position + wantedBytes)
    let reached = position
    while (reached < end && this.#chunks.has(nameOf(object, chunkAt(reached))))
      reached = (chunkAt(reached) + 1) * CHUNK_BYTES
    return Math.max(0, Math.min(reached, end) - position)
  }

  /** Resolves when the range is in the cache. */
  async load(object: TierObject, position: number, length: number): Promise<void> {
    await Promise.all(chunksOf(object, position, length).map((number) => this.#load(object, number)))
  }

  /** Starts prefetching the range, as far as the free request slots and cache space allow. */
  loadAhead(object: TierObject, position: number, length: number): void {
    for (const number of chunksOf(object, position, length)) {
      if (this.#loading.size >= Math.min(AHEAD_FETCHES_MAX, this.bytesMax / CHUNK_BYTES / 4)) return
      // Ignore the error. A reader that needs the chunk will request it again and see the failure.
      this.#load(object, number).catch(() => {})
    }
  }

  /** Reads the range, waiting for any chunks that are not cached yet. */
  async read(object: TierObject, position: number, length: number): Promise<Buffer> {
    const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(length, object.recordBytes - position)))
    for (const number of chunksOf(object, position, length)) {
      const from = Math.max(position, number * CHUNK_BYTES)
      const target = bytes.subarray(from - position, (number + 1) * CHUNK_BYTES - position)
      await this.#readChunk(object, number, target, from - number * CHUNK_BYTES)
    }
    return bytes
  }

  /** Drops the chunks that contain the range, so that the next read fetches them from the bucket. */
  evict(object: TierObject, position: number, length: number): void {
    for (const number of chunksOf(object, position, length)) {
      const chunk = this.#chunks.get(nameOf(object, number))
      if (chunk !== undefined) this.#drop(nameOf(object, number), chunk)
    }
  }

  close(): void {
    this.#isClosed = true
    this.#measureTimer?.cancel()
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
    // The file is only a cached copy, so it is safe to drop.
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
    await this.#measureDisk()
    const chunk = { path, sizeBytes: bytes.length, unwritten: isWritten ? undefined : bytes, readers: 0 }
    if (isWritten) this.#spares.give(bytes)
    else this.#unwritten++
    this.#evictToFit()
    this.#chunks.set(nameOf(object, number), chunk)
    return chunk
  }

  async #write(path: string, bytes: Buffer): Promise<void> {
    const { fileSystem, cacheDirectory } = this.#ports
    this.#created ??= this.#emptied.then(() => fileSystem.makeDirectory(cacheDirectory))
    await this.#created.catch((error: unknown) => {
      this.#created = undefined
      throw error
    })
    await this.#open.use(path, 'create', (file) => file.write([bytes], 0))
  }

  async #measureDisk(): Promise<void> {
    const { fileSystem, cacheDirectory, scheduler } = this.#ports
    const freeBytes = await fileSystem.freeBytes(cacheDirectory).catch(() => Infinity)
    this.#fittingBytes = freeBytes + this.#bytes - this.freeBytesMin
    this.#measureTimer?.cancel()
    if (this.#bytes <= BYTES_MIN || this.#isClosed) return
    this.#measureTimer = scheduler.after(
      MEASURE_INTERVAL_MS,
      () => void this.#measureDisk().then(() => this.#evictToFit())
    )
  }

  /** Evicts unused chunks until the cache is within both its total size limit and its memory limit. */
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
    // Errors are ignored, because the directory is emptied at the next startup anyway.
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
