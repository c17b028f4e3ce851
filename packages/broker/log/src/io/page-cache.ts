import { type Libc, withLibc } from './libc.ts'

/** From mmap(2). */
const [PROT_READ, MAP_SHARED] = [1, 1]
/** A mapping grows in steps of this size, so that a sequential reader rarely needs a new one. */
const MAPPING_STEP_BYTES = 64 * 1024 * 1024

let pageBytes: number | undefined

interface Mapping {
  readonly address: bigint
  readonly bytes: number
}

/**
 * Checks which parts of an open file are in the page cache. mincore(2) needs a memory mapping, which is kept until
 * `close` because creating it costs more than the check. The mapping is never accessed, so no page is loaded.
 */
export class PageCacheProbe {
  /** Undefined once the file has been closed, because the descriptor may have been reused for another file. */
  #descriptor: number | undefined
  #mapping: Mapping | undefined

  constructor(descriptor: number) {
    this.#descriptor = descriptor
  }

  /** Whether every page of the range is cached. Returns undefined if that cannot be determined. */
  isCached(position: number, length: number): boolean | undefined {
    return withLibc((libc) => {
      const address = this.#mapUpTo(libc, position + length)
      if (address === undefined) return undefined
      pageBytes ??= libc.functions.getpagesize()
      const start = position - (position % pageBytes)
      const pages = Buffer.allocUnsafe(Math.ceil((position + length - start) / pageBytes))
      const isKnown = libc.functions.mincore(address + BigInt(start), BigInt(pages.length * pageBytes), pages) === 0
      return isKnown ? !pages.includes(0) : undefined
    })
  }

  /** Call this before closing the file. A mapping would keep a deleted file's disk space in use. */
  close(): void {
    this.#descriptor = undefined
    this.#unmap()
  }

  #unmap(): void {
    const mapping = this.#mapping
    this.#mapping = undefined
    if (mapping !== undefined) withLibc(({ functions }) => functions.munmap(mapping.address, BigInt(mapping.bytes)))
  }

  /** Returns the address of the file's first byte, or undefined if the file cannot be mapped. */
  #mapUpTo({ functions }: Libc, end: number): bigint | undefined {
    if (this.#mapping !== undefined && end <= this.#mapping.bytes) return this.#mapping.address
    if (this.#descriptor === undefined) return undefined
    this.#unmap()
    const bytes = Math.ceil(end / MAPPING_STEP_BYTES) * MAPPING_STEP_BYTES
    const address = functions.mmap(0n, BigInt(bytes), PROT_READ, MAP_SHARED, this.#descriptor, 0n)
    if (address === -1n) return undefined
    this.#mapping = { address, bytes }
    return address
  }
}
