/** A trim that drops less than this is not worth a garbage collection. */
export const TRIMMED_BYTES_MIN = 8 * 1024 * 1024

/** The broker counts as idle once it has not used the buffer pool for this long. */
export const IDLE_MS = 10_000

/** A broker that never becomes idle collects the dropped buffers after this long. */
export const DELAY_MS_MAX = 300_000

/**
 * Decides when to collect the buffers that the pool has dropped. V8 does not collect them in a process that allocates
 * little. A full collection pauses requests for tens of milliseconds, so it is delayed while the pool is in use.
 */
export class TrimPacer {
  #wasUsed = false
  #usedMs = -Infinity
  /** The time of the oldest trim whose buffers have not been collected. */
  #trimmedMs: number | undefined

  notePoolUse(): void {
    this.#wasUsed = true
  }

  /** Returns whether a collection is due now that the pool has dropped another `trimmedBytes`. Call this regularly. */
  isDue(trimmedBytes: number, nowMs: number): boolean {
    if (this.#wasUsed) this.#usedMs = nowMs
    this.#wasUsed = false
    if (trimmedBytes >= TRIMMED_BYTES_MIN) this.#trimmedMs ??= nowMs
    if (this.#trimmedMs === undefined) return false
    return nowMs - this.#usedMs >= IDLE_MS || nowMs - this.#trimmedMs >= DELAY_MS_MAX
  }

  collected(): void {
    this.#trimmedMs = undefined
  }
}
