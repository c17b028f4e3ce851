import type { TailCache } from './tail-cache.ts'

/** The memory for recent batches, shared by all logs. Eviction starts with the log that has been idle the longest. */
export class CacheBudget {
  readonly #bytesMax: number
  readonly #bytesMaxPerLog: number
  /** The last known size of each log's cache, ordered by last append, oldest first. */
  readonly #caches = new Map<TailCache, number>()
  #bytes = 0

  constructor(options: { readonly bytesMax: number; readonly bytesMaxPerLog: number }) {
    this.#bytesMax = options.bytesMax
    this.#bytesMaxPerLog = options.bytesMaxPerLog
  }

  get memoryBytes(): number {
    return this.#bytes
  }

  /** Records the size of a cache. If a limit is exceeded, evicts already written batches from any cache. */
  account(cache: TailCache): void {
    if (cache.memoryBytes > this.#bytesMaxPerLog) cache.evict(this.#bytesMaxPerLog)
    const before = this.#caches.get(cache) ?? 0
    if (cache.memoryBytes === before) return
    this.#caches.delete(cache)
    if (cache.memoryBytes > 0) this.#caches.set(cache, cache.memoryBytes)
    this.#bytes += cache.memoryBytes - before
    if (this.#bytes > this.#bytesMax) this.#evictOldest()
  }

  #evictOldest(): void {
    for (const [cache, bytes] of this.#caches) {
      cache.evict(0)
      this.#bytes += cache.memoryBytes - bytes
      if (cache.memoryBytes > 0) this.#caches.set(cache, cache.memoryBytes)
      else this.#caches.delete(cache)
      if (this.#bytes <= this.#bytesMax) return
    }
  }
}
