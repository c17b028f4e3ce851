import { invariant } from './invariant.ts'

/** The minimum and maximum size of a pooled buffer. Larger buffers are not reused. */
const POOLED_BYTES_MIN = 4096
export const POOLED_BYTES_MAX = 4 * 1024 * 1024
/** An aligned buffer has extra blocks, and must still be small enough to be pooled. */
export const ALIGNED_BYTES_MAX = POOLED_BYTES_MAX / 2

/** Direct I/O requires file positions, lengths and memory addresses to have this alignment on common disks. */
export const BLOCK_BYTES = 4096

/** A buffer is dropped after it has been unused for this long. */
const TRIM_MS = 10_000

const POISON = 0xdb

/** The direct I/O operation that an aligned buffer is used for. */
export type AlignedUse = 'write' | 'read'

/** The sizes differ, so that the tail cache cannot take the idle buffers of reads and keep them for a long time. */
const EXTRA_BYTES: Readonly<Record<AlignedUse, number>> = { write: BLOCK_BYTES, read: 2 * BLOCK_BYTES }

interface Block {
  readonly bytes: Buffer
  readonly pool: BufferPool
  leases: number
}

/**
 * Permission to use a pooled buffer. The buffer is reused once all of its leases have been released. Releasing a lease
 * is optional: a buffer with an unreleased lease is never reused and is garbage-collected like any other. Code that
 * cannot tell when its last view of the buffer goes away must not release the lease.
 */
export class Lease {
  readonly #block: Block
  #isReleased = false

  constructor(block: Block) {
    block.leases++
    this.#block = block
  }

  /** The entire buffer, which may be larger than requested. Its initial contents are arbitrary. */
  get bytes(): Buffer {
    return this.#block.bytes
  }

  /** Returns another lease on the same buffer. */
  share(): Lease {
    invariant(!this.#isReleased, 'a released lease cannot be shared')
    return new Lease(this.#block)
  }

  /** The holder must not use the buffer, or any view of it, after this call. Further calls have no effect. */
  release(): void {
    if (this.#isReleased) return
    this.#isReleased = true
    if (--this.#block.leases === 0) this.#block.pool.recycle(this.#block.bytes)
  }
}

/**
 * Reuses the buffers that hold record data. V8 runs a full mark phase whenever another 64 MB of buffers have outlived
 * the young generation. Without a pool, marking would take a quarter of a busy broker's CPU time (ADR 0023).
 */
export class BufferPool {
  /** The maximum total size of unused buffers. */
  idleBytesMax = 16 * 1024 * 1024
  /** If true, each released buffer is overwritten, so that tests detect any use-after-release. */
  poisons = false
  /** Called with the size of each buffer taken from the pool. The sizes indicate the volume of record traffic. */
  onTake: ((bytes: number) => void) | undefined
  /** Supplies the memory for `takeAligned`. */
  allocateAligned: ((bytes: number, use: AlignedUse) => Buffer | undefined) | undefined
  /** Unused buffers by size. The most recently used one is last, as it is most likely to be in the CPU cache. */
  readonly #idle = new Map<number, Buffer[]>()
  #idleBytes = 0
  /** The lowest value of `#idleBytes` since the last trim. */
  #unneededBytes = 0
  /** If this field started as an integer, the first trim would make V8 discard the code that uses the pool. */
  #trimmedMs = -Infinity

  get idleBytes(): number {
    return this.#idleBytes
  }

  /** Counts a short-lived buffer from elsewhere as record traffic, which is what paces the garbage collector. */
  noteUnpooled(bytes: number): void {
    this.onTake?.(bytes)
  }

  take(bytesMin: number): Lease {
    const size = sizeClassOf(bytesMin)
    this.onTake?.(size)
    return new Lease({ bytes: this.#reuse(size) ?? Buffer.allocUnsafeSlow(size), pool: this, leases: 0 })
  }

  /**
   * Takes a buffer that starts at a block boundary, or returns undefined if none is available. The data can start
   * anywhere in the first block. From 32 KiB on, no buffer for another use has the same size.
   */
  takeAligned(bytesMin: number, use: AlignedUse): Lease | undefined {
    const size = sizeClassOf(bytesMin) + EXTRA_BYTES[use]
    const bytes = this.#reuse(size) ?? this.allocateAligned?.(size, use)
    if (bytes === undefined) return undefined
    this.onTake?.(size)
    return new Lease({ bytes, pool: this, leases: 0 })
  }

  #reuse(size: number): Buffer | undefined {
    const reused = this.#idle.get(size)?.pop()
    if (reused !== undefined) this.#idleBytes -= size
    if (this.#idleBytes < this.#unneededBytes) this.#unneededBytes = this.#idleBytes
    return reused
  }

  /** In tests, overwrites a buffer that is about to be reused. */
  poison(bytes: Buffer): void {
    if (this.poisons) bytes.fill(POISON)
  }

  /** Called when the last lease of a buffer is released. */
  recycle(bytes: Buffer): void {
    this.poison(bytes)
    if (bytes.length > POOLED_BYTES_MAX) return
    const idle = this.#idle.get(bytes.length)
    if (idle === undefined) this.#idle.set(bytes.length, [bytes])
    else idle.push(bytes)
    this.#idleBytes += bytes.length
    while (this.#idleBytes > this.idleBytesMax) this.#dropOne()
  }

  /** Drops the buffers that have been unused for several seconds and returns their size. Call this regularly. */
  trim(nowMs: number): number {
    if (nowMs - this.#trimmedMs < TRIM_MS) return 0
    const before = this.#idleBytes
    while (this.#idleBytes > Math.max(0, before - this.#unneededBytes)) this.#dropOne()
    this.#trimmedMs = nowMs
    this.#unneededBytes = this.#idleBytes
    return before - this.#idleBytes
  }

  dropUnused(): void {
    this.#idle.clear()
    this.#idleBytes = 0
    this.#unneededBytes = 0
  }

  /** Drops a buffer from the size class that uses the most memory, so that obsolete sizes cannot fill the pool. */
  #dropOne(): void {
    let largest = 0
    let largestBytes = 0
    for (const [size, idle] of this.#idle) {
      if (size * idle.length > largestBytes) [largest, largestBytes] = [size, size * idle.length]
    }
    this.#idle.get(largest)!.shift()
    this.#idleBytes -= largest
  }
}

/** Rounds up to 1 or 1.5 times a power of two, so that at most a third of a buffer is unused. */
function sizeClassOf(bytes: number): number {
  if (bytes > POOLED_BYTES_MAX) return bytes
  if (bytes <= POOLED_BYTES_MIN) return POOLED_BYTES_MIN
  const step = 1 << (30 - Math.clz32(bytes - 1))
  return Math.ceil(bytes / step) * step
}

/** Like Node's own pool for small buffers, this pool is shared by everything in the process. */
export const bufferPool = new BufferPool()
