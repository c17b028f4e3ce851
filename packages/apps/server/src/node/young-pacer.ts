/** Buffer memory is measured each time this many bytes have been read. */
const CHECK_INTERVAL_BYTES = 4 * 1024 * 1024

/** The young generation is collected when buffer memory has grown by this much. */
const GROWTH_BYTES = 8 * 1024 * 1024

/**
 * Decides when file reads should trigger a young-generation collection. A read buffer becomes garbage when its fetch
 * completes, but reads allocate few other objects. Since Node 24, V8 therefore lets 64 MB accumulate and then marks the
 * whole heap, which takes a third of the time spent on reads. Writes do not trigger a collection: written batches stay
 * in the cache, so collecting would only promote them sooner.
 */
export class YoungPacer {
  readonly #bufferBytes: () => number
  #readBytes = 0
  #leastBytes = Infinity

  constructor(bufferBytes: () => number) {
    this.#bufferBytes = bufferBytes
  }

  /** Returns whether to collect the young generation after reading `readBytes` more bytes. */
  isDue(readBytes: number): boolean {
    this.#readBytes += readBytes
    if (this.#readBytes < CHECK_INTERVAL_BYTES) return false
    this.#readBytes = 0
    const bytes = this.#bufferBytes()
    const isDue = bytes - this.#leastBytes >= GROWTH_BYTES
    // Garbage is freed in the background, so the minimum is observed some time after a collection.
    if (isDue || bytes < this.#leastBytes) this.#leastBytes = bytes
    return isDue
  }
}
