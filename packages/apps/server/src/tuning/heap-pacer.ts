/**
 * Decides when garbage in the old generation should trigger a collection. V8 lets the heap grow to five times its live
 * size (`heap-growth.ts`). That suits a small heap, but the objects of many waiting requests would use up all memory.
 */
export class HeapPacer {
  readonly #garbageBytesMax: number
  #bytesAfter = Infinity

  constructor(garbageBytesMax: number) {
    this.#garbageBytesMax = garbageBytesMax
  }

  /** A large heap may grow by half, because its collections take longer. */
  isDue(bytes: number): boolean {
    // V8 may have collected garbage in the meantime.
    this.#bytesAfter = Math.min(this.#bytesAfter, bytes)
    return bytes - this.#bytesAfter > Math.max(this.#garbageBytesMax, this.#bytesAfter / 2)
  }

  collected(bytes: number): void {
    this.#bytesAfter = bytes
  }
}
