/** A collection is due only after the process has grown by this fraction of its limit since the last one. */
export const GROWTH = 1 / 32

/** After a collection, the broker runs for this many times the length of the pause before the next one. */
export const REST_FACTOR = 10

/** Above this multiple of the limit there is no rest, because the container's limit is near. */
export const URGENT = 9 / 8

/**
 * Decides when to free all garbage because the process as a whole has exceeded its limit. The other pacers each see only
 * one kind of garbage, and none sees native memory, such as that of TLS connections.
 */
export class ResidentPacer {
  readonly #bytesMax: number
  #bytesAfter = 0
  #restsUntilMs = -Infinity

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  isDue(bytes: number, nowMs: number): boolean {
    this.#bytesAfter = Math.min(this.#bytesAfter, bytes)
    const bytesMax = this.#bytesMax * (nowMs < this.#restsUntilMs ? URGENT : 1)
    return bytes > bytesMax && bytes - this.#bytesAfter > this.#bytesMax * GROWTH
  }

  collected(bytes: number, { startMs, endMs }: { readonly startMs: number; readonly endMs: number }): void {
    this.#bytesAfter = bytes
    this.#restsUntilMs = endMs + (endMs - startMs) * REST_FACTOR
  }
}
