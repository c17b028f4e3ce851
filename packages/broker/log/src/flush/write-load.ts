const SECOND_MS = 1000
/** Below this rate, filling the page cache takes less than 5% of a core. */
export const BUSY_BYTES_PER_SECOND = 16 * 1024 * 1024
export const BURST_SECONDS_MAX = 5

/** Distinguishes a sustained high write rate from a burst. */
export class WriteLoad {
  #secondEndMs = -Infinity
  #bytes = 0
  /** The number of consecutive busy seconds before the current one. */
  #busySeconds = 0

  isSustained(nowMs: number): boolean {
    this.#advance(nowMs)
    return this.#busySeconds >= BURST_SECONDS_MAX
  }

  add(bytes: number, nowMs: number): void {
    this.#advance(nowMs)
    this.#bytes += bytes
  }

  #advance(nowMs: number): void {
    if (nowMs < this.#secondEndMs) return
    const continues = this.#bytes >= BUSY_BYTES_PER_SECOND && nowMs < this.#secondEndMs + SECOND_MS
    this.#busySeconds = continues ? this.#busySeconds + 1 : 0
    this.#secondEndMs = (continues ? this.#secondEndMs : nowMs) + SECOND_MS
    this.#bytes = 0
  }
}
