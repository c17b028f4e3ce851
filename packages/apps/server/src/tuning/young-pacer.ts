/** Buffer memory is measured each time this many bytes have been read or received. */
export const CHECK_INTERVAL_BYTES = 4 * 1024 * 1024

/** The young generation is collected when buffer memory has grown by this much. */
export const GROWTH_BYTES = 8 * 1024 * 1024

/**
 * Decides when traffic should trigger a young-generation collection. Node allocates a buffer for each socket read, and
 * that buffer becomes garbage immediately. When batches are large, few other objects are allocated. Without this class,
 * V8 would let 64 MB of these buffers accumulate and then run a marking pass over the whole heap.
 */
export class YoungPacer {
  readonly #bufferBytes: () => number
  #readBytes = 0
  #leastBytes = Infinity

  constructor(bufferBytes: () => number) {
    this.#bufferBytes = bufferBytes
  }

  /** Returns whether the young generation should be collected now that another `readBytes` bytes have been read. */
  isDue(readBytes: number): boolean {
    this.#readBytes += readBytes
    if (this.#readBytes < CHECK_INTERVAL_BYTES) return false
    this.#readBytes = 0
    const bytes = this.#bufferBytes()
    const isDue = bytes - this.#leastBytes >= GROWTH_BYTES
    // Garbage is freed in the background, so memory usage reaches its minimum some time after a collection.
    if (isDue || bytes < this.#leastBytes) this.#leastBytes = bytes
    return isDue
  }
}
