/** A connection that waits for memory. */
interface Waiter {
  readonly bytes: number
  readonly granted: () => void
}

/**
 * A part of the broker's memory that connections share, counted in bytes. Requests that do not fit are queued and served in
 * order, so that large ones are not starved by small ones.
 *
 * While somebody waits, memory is granted only when it fits below `bytesResume`, so that sockets do not pause and resume all the
 * time. A request larger than the whole pool is granted when nothing else is used.
 */
export class MemoryPool {
  readonly bytesMax: number
  readonly #bytesResume: number
  readonly #waiters = new Set<Waiter>()
  #used = 0
  #waits = 0
  #granting = false

  constructor(options: { readonly bytesMax: number; readonly bytesResume?: number }) {
    this.bytesMax = options.bytesMax
    this.#bytesResume = options.bytesResume ?? options.bytesMax
  }

  get usedBytes(): number {
    return this.#used
  }

  get freeBytes(): number {
    return Math.max(0, this.bytesMax - this.#used)
  }

  /** How many wait now. */
  get waiting(): number {
    return this.#waiters.size
  }

  /** How many had to wait since the start. */
  get waitCount(): number {
    return this.#waits
  }

  /** Counts bytes that are already in memory, even beyond the limit. */
  take(bytes: number): void {
    this.#used += bytes
  }

  /** Takes the bytes when they fit and nobody waits; false = not taken. */
  tryTake(bytes: number): boolean {
    if (this.#waiters.size > 0 || !this.#fits(bytes, this.bytesMax)) return false
    this.#used += bytes
    return true
  }

  /**
   * Takes the bytes as soon as they fit, and then calls `granted`; never from within this call. Returns a function that gives
   * up.
   */
  waitFor(bytes: number, granted: () => void): () => void {
    const waiter = { bytes, granted }
    this.#waiters.add(waiter)
    this.#waits++
    return () => {
      // The next ones may have waited only for this one.
      if (this.#waiters.delete(waiter)) this.#grant()
    }
  }

  /** Gives bytes back. */
  release(bytes: number): void {
    this.#used -= bytes
    if (bytes > 0) this.#grant()
  }

  #fits(bytes: number, limit: number): boolean {
    return this.#used + bytes <= limit || this.#used === 0
  }

  /** `granted` may release bytes at once: the loop that is running continues with them. */
  #grant(): void {
    if (this.#granting) return
    this.#granting = true
    for (const waiter of this.#waiters) {
      if (!this.#fits(waiter.bytes, this.#bytesResume)) break
      this.#waiters.delete(waiter)
      this.#used += waiter.bytes
      waiter.granted()
    }
    this.#granting = false
  }
}
