/** A garbage collection is triggered only after buffers have reached this fraction of their memory limit. */
const FULL = 3 / 4

/** The fraction of the limit to allocate between collections. Without it, live buffers would cause constant GC. */
const GROWTH = 1 / 8

/**
 * Decides when buffer usage should trigger a garbage collection. V8 considers only the object heap and its size after
 * the last collection. On its own, V8 would let the buffers of completed requests grow to several times the limit.
 */
export class CollectionPacer {
  readonly #bytesMax: number
  #bytesAfter = 0

  /** `bytesMax` is the memory limit for all buffers, including those that are waiting for garbage collection. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  isDue(bytes: number): boolean {
    // V8 may have collected garbage in the meantime.
    this.#bytesAfter = Math.min(this.#bytesAfter, bytes)
    return bytes > this.#bytesMax * FULL && bytes - this.#bytesAfter > this.#bytesMax * GROWTH
  }

  collected(bytes: number): void {
    this.#bytesAfter = bytes
  }
}
