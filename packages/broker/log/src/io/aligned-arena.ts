import { type AlignedUse, BLOCK_BYTES, bufferPool } from '@gregor/base'
import { HUGE_PAGE_BYTES, reserveHugePages } from './huge-pages.ts'
import { type Libc, withLibc } from './libc.ts'

/** From madvise(2). */
const MADV_DONTNEED = 4

interface Blocks {
  readonly first: number
  readonly count: number
}

const alignedBuffers = new WeakSet<ArrayBufferLike>()
const arenas: Record<AlignedUse, AlignedArena | undefined> = { write: undefined, read: undefined }

/** The size of the arenas' buffers. Node does not include them in `process.memoryUsage().arrayBuffers`. */
export const alignedBufferBytes = (): number => (arenas.write?.usedBytes ?? 0) + (arenas.read?.usedBytes ?? 0)

/** Whether a buffer is known to start at a block boundary. */
export const isAligned = (buffer: ArrayBufferLike): boolean => alignedBuffers.has(buffer)

/**
 * Lets the buffer pool allocate memory that direct I/O can use without a copy (ADR 0035). Reads have their own arena,
 * because the tail cache soon fills the one for writes. An arena is reserved when it is first needed. This function has
 * no effect without `node:ffi`.
 */
export function useAlignedArenas(bytesMax: Readonly<Record<AlignedUse, number>>): void {
  bufferPool.allocateAligned = (bytes, use) =>
    withLibc((libc) => (arenas[use] ??= openArena(libc, bytesMax[use]))?.allocate(bytes))
}

function openArena(libc: Libc, bytesMax: number): AlignedArena | undefined {
  const pages = Math.floor(bytesMax / HUGE_PAGE_BYTES)
  // With larger pages, freeing a buffer would also clear the start of the next one.
  if (pages === 0 || libc.functions.getpagesize() !== BLOCK_BYTES) return undefined
  const address = reserveHugePages(libc, pages)
  return address === undefined ? undefined : new AlignedArena(libc, address, pages * HUGE_PAGE_BYTES)
}

/** Divides a memory region into buffers. Like any other buffer, each is freed when it is garbage-collected. */
class AlignedArena {
  usedBytes = 0
  readonly #libc: Libc
  readonly #address: bigint
  /** One byte for each block, which is 0 if the block is free. */
  readonly #used: Buffer
  readonly #collected = new FinalizationRegistry<Blocks>((blocks) => this.#free(blocks))

  constructor(libc: Libc, address: bigint, bytes: number) {
    this.#libc = libc
    this.#address = address
    this.#used = Buffer.alloc(bytes / BLOCK_BYTES)
  }

  /** Returns undefined if the arena has no free range of this size. */
  allocate(bytes: number): Buffer | undefined {
    const count = Math.ceil(bytes / BLOCK_BYTES)
    const first = this.#used.indexOf(Buffer.alloc(count))
    if (first < 0) return undefined
    this.#used.fill(1, first, first + count)
    this.usedBytes += count * BLOCK_BYTES
    const view = this.#libc.ffi.toBuffer(this.#addressOf(first), bytes, false)
    // A subarray refers to the ArrayBuffer, and may outlive this view.
    this.#collected.register(view.buffer, { first, count })
    alignedBuffers.add(view.buffer)
    return view
  }

  #free({ first, count }: Blocks): void {
    this.#libc.functions.madvise(this.#addressOf(first), BigInt(count * BLOCK_BYTES), MADV_DONTNEED)
    this.#used.fill(0, first, first + count)
    this.usedBytes -= count * BLOCK_BYTES
  }

  #addressOf(block: number): bigint {
    return this.#address + BigInt(block * BLOCK_BYTES)
  }
}
