/** Buffers are counted after each so many bytes that were read. */
const CHECK_INTERVAL_BYTES = 4 * 1024 * 1024

/** Young garbage is collected when buffers have grown by so much. */
const GROWTH_BYTES = 8 * 1024 * 1024

/**
 * Decides when to collect young garbage because of reads from files. Their buffers die with their fetches, but few objects are
 * made beside them. From Node 24 on V8 then lets 64 MB pile up and marks the whole heap, which takes a third of the time of reads.
 * Writes must not count: their batches stay in the cache, and would only become old sooner.
 */
export class YoungPacer {
  readonly #bufferBytes: () => number
  #readBytes = 0
  #leastBytes = Infinity

  constructor(bufferBytes: () => number) {
    this.#bufferBytes = bufferBytes
  }

  /** Whether to collect young garbage, now that so many bytes more are read. */
  isDue(readBytes: number): boolean {
    this.#readBytes += readBytes
    if (this.#readBytes < CHECK_INTERVAL_BYTES) return false
    this.#readBytes = 0
    const bytes = this.#bufferBytes()
    const isDue = bytes - this.#leastBytes >= GROWTH_BYTES
    // Garbage is freed in the background, so the least is seen some time after a collection.
    if (isDue || bytes < this.#leastBytes) this.#leastBytes = bytes
    return isDue
  }
}
