/** A garbage collection is triggered only once buffer memory has reached this fraction of its limit. */
export const FULL = 3 / 4

/**
 * The fraction of the limit that must be allocated between two collections. Without this minimum, a large amount of
 * live buffer memory would cause constant garbage collection.
 */
export const GROWTH = 1 / 8

/** Buffer memory is measured each time this fraction of the limit has been read or received. */
export const CHECK_INTERVAL = 1 / 64

/**
 * Decides when buffer usage should trigger a garbage collection. V8 considers only the object heap and its size after
 * the last collection. If V8 decided alone, the buffers of completed requests would accumulate to several times the
 * limit.
 */
export class CollectionPacer {
  readonly #bytesMax: number
  #bytesAfter = 0
  #readBytes = 0

  /** `bytesMax` is the memory limit for all buffers, including those that are waiting for garbage collection. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** Returns whether buffer memory should be measured now that another `readBytes` bytes have been read. */
  isCheckDue(readBytes: number): boolean {
    this.#readBytes += readBytes
    if (this.#readBytes < this.#bytesMax * CHECK_INTERVAL) return false
    this.#readBytes = 0
    return true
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
