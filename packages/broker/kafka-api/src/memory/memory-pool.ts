interface Waiter {
  readonly bytes: number
  readonly granted: () => void
}

/** This part of a pool stays available however much is borrowed, so that borrowers cannot starve the queue. */
const PART_KEPT = 1 / 12

/**
 * A byte budget shared by connections. Requests that do not fit are queued and served in order, so that small requests
 * cannot starve large ones.
 *
 * While there are waiters, memory is granted only if usage stays below `bytesResume`. This keeps sockets from
 * constantly pausing and resuming. A request larger than the entire pool is granted when the pool is otherwise unused.
 */
export class MemoryPool {
  readonly bytesMax: number
  readonly #bytesResume: number
  readonly #waiters = new Set<Waiter>()
  #used = 0
  #lent = 0
  #borrowed = 0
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
    return Math.max(0, this.bytesMax - this.#lent - this.#used)
  }

  get waiting(): number {
    return this.#waiters.size
  }

  /** The total number of waits since startup. */
  get waitCount(): number {
    return this.#waits
  }

  /** Reserves bytes that are already in memory, even if doing so takes the pool over its limit. */
  take(bytes: number): void {
    this.#used += bytes
  }

  /** Like `take`, but for work that has a limit of its own and never queues here. */
  borrow(bytes: number): void {
    this.#borrowed += bytes
    this.take(bytes)
  }

  giveBack(bytes: number): void {
    this.#borrowed -= bytes
    this.release(bytes)
  }

  /** Reserves the bytes if they are available and there are no waiters. Returns true on success. */
  tryTake(bytes: number): boolean {
    if (this.#waiters.size > 0 || !this.#fits(bytes, this.bytesMax)) return false
    this.#used += bytes
    return true
  }

  /** Reserves the bytes once they are available, then calls `granted` asynchronously. Returns a cancel function. */
  waitFor(bytes: number, granted: () => void): () => void {
    const waiter = { bytes, granted }
    this.#waiters.add(waiter)
    this.#waits++
    return () => {
      // This waiter may have been the only thing blocking the waiters behind it.
      if (this.#waiters.delete(waiter)) this.#grant()
    }
  }

  release(bytes: number): void {
    this.#used -= bytes
    if (bytes > 0) this.#grant()
  }

  /** Makes the pool smaller by `bytes` in total, because that memory is in use elsewhere. */
  lend(bytes: number): void {
    this.#lent = bytes
    this.#grant()
  }

  #fits(bytes: number, limit: number): boolean {
    if (this.#lent + this.#used + bytes <= limit || this.#used === 0) return true
    return this.#used - this.#borrowed + bytes <= this.bytesMax * PART_KEPT
  }

  /** If a `granted` callback releases bytes synchronously, the outer call's loop grants them to the next waiters. */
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
