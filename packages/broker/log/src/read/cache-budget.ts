import type { Offset } from '@gregor/base'
import type { TailCache } from './tail-cache.ts'

/**
 * Batches above the high watermark get a higher cache limit, because followers may still need them. Their limit is the
 * log's usual cache limit multiplied by this factor.
 */
export const UNCOMMITTED_FACTOR = 8

/** The memory for recent batches, shared by all logs. Eviction starts with the log that has been idle the longest. */
export class CacheBudget {
  readonly #bytesMax: number
  readonly #bytesMaxPerLog: number
  /** The caches that may have batches to evict, ordered by the time of their last size change, oldest first. */
  readonly #caches = new Set<TailCache>()
  #bytes = 0
  /** The part of the budget that is in use elsewhere. The cache shrinks with the next append. */
  lentBytes = 0

  constructor(options: { readonly bytesMax: number; readonly bytesMaxPerLog: number }) {
    this.#bytesMax = options.bytesMax
    this.#bytesMaxPerLog = options.bytesMaxPerLog
  }

  get memoryBytes(): number {
    return this.#bytes
  }

  /**
   * Updates the recorded size of a cache. If a limit is exceeded, batches may be evicted from any of the caches. Only
   * batches that are already on disk are evicted.
   */
  account({ tail: cache, highWatermark }: { readonly tail: TailCache; readonly highWatermark: Offset }): void {
    cache.evict(this.#bytesMaxPerLog, highWatermark)
    cache.evict(this.#bytesMaxPerLog * UNCOMMITTED_FACTOR)
    if (cache.memoryBytes === cache.accountedBytes && this.#caches.has(cache)) return
    this.#caches.delete(cache)
    this.#record(cache)
    if (cache.memoryBytes > 0) this.#caches.add(cache)
    for (const oldest of this.#caches) {
      if (this.#bytes + this.lentBytes <= this.#bytesMax) return
      oldest.evict(0)
      this.#record(oldest)
      // Any remaining batches are unwritten. Their write adds the cache again, so other appends need not visit it.
      this.#caches.delete(oldest)
    }
  }

  #record(cache: TailCache): void {
    this.#bytes += cache.memoryBytes - cache.accountedBytes
    cache.accountedBytes = cache.memoryBytes
  }
}
