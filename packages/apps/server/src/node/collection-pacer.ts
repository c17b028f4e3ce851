/** Garbage is collected only when buffers use this fraction of their memory limit. */
const FULL = 3 / 4

/**
 * This fraction of the limit must be allocated between two collections, because collecting is useless if all buffers
 * are live.
 */
const GROWTH = 1 / 8

/**
 * Decides when buffer usage should trigger a garbage collection. V8 looks only at the object heap and its size after
 * the last collection, so it would keep the buffers of completed requests until they used several times the limit.
 */
export class CollectionPacer {
  readonly #bytesMax: number
  #bytesAfter = 0

  /** `bytesMax` is the memory limit for all buffers, live or garbage. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** Returns whether to collect garbage, given the current buffer memory. */
  isDue(bytes: number): boolean {
    // V8 may have collected garbage in the meantime.
    this.#bytesAfter = Math.min(this.#bytesAfter, bytes)
    return bytes > this.#bytesMax * FULL && bytes - this.#bytesAfter > this.#bytesMax * GROWTH
  }

  /** Records the buffer memory that remains after a collection. */
  collected(bytes: number): void {
    this.#bytesAfter = bytes
  }
}
