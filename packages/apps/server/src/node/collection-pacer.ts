/** Garbage among buffers is looked for only when this part of their memory is used. */
const FULL = 3 / 4

/** Between two collections this part of the memory has to be allocated: when all of it is in use, there is no garbage. */
const GROWTH = 1 / 8

/**
 * Decides when to collect garbage because of buffers. The collector of V8 considers the heap of objects and its size after the
 * last run, and would keep the buffers of answered requests until they take several times as much.
 */
export class CollectionPacer {
  readonly #bytesMax: number
  #bytesAfter = 0

  /** `bytesMax`: the limit for the memory of buffers, in use or not. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** Whether to collect garbage, now that buffers take this many bytes. */
  isDue(bytes: number): boolean {
    // V8 may have collected garbage in the meantime.
    this.#bytesAfter = Math.min(this.#bytesAfter, bytes)
    return bytes > this.#bytesMax * FULL && bytes - this.#bytesAfter > this.#bytesMax * GROWTH
  }

  /** Garbage was collected, and this many bytes are left. */
  collected(bytes: number): void {
    this.#bytesAfter = bytes
  }
}
