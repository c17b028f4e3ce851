/** Confirms an observation once it has been repeated for some time without interruption. */
export class Suspicion {
  #key: string | number | undefined
  #sinceMs = 0
  #count = 0

  /** Returns true once the same `key` has been observed at least three times, over at least `durationMs`. */
  observe(key: string | number, nowMs: number, durationMs: number): boolean {
    if (key !== this.#key) [this.#key, this.#sinceMs, this.#count] = [key, nowMs, 0]
    return ++this.#count >= 3 && nowMs - this.#sinceMs >= durationMs
  }

  clear(): void {
    this.#key = undefined
  }
}
