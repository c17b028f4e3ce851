/** Linux doubles Kafka's default send buffer of 100 KiB. */
const SMALL_WINDOW_BYTES = 256 << 10
const SAMPLE_BYTES_MIN = 512 << 10
/** If the round-trip time is below this value, even a small TCP window allows more than 10 MB/s. */
const FAR_MS = 10
const SAMPLES_MIN = 3
const SAMPLES_VALID_MS = 30_000
/**
 * Between two responses, a connection is idle for one round trip. The pause is negligible if a response fills this many
 * TCP windows.
 */
const WINDOWS_PER_RESPONSE = 16
const RESPONSE_BYTES_MIN = 1 << 20

/** Estimates how many bytes a connection to one source broker carries in a round trip. */
export class TransferMeter {
  /** The duration of the fastest request. */
  roundTripMs = Infinity
  #windowBytes = 0
  #smallWindows = 0
  #sampledMs = 0

  get isFar(): boolean {
    return this.roundTripMs >= FAR_MS
  }

  /**
   * A larger response would not be any faster. It would only use more memory and make the recovery point lag further
   * behind.
   */
  get usefulResponseBytes(): number {
    return Math.max(RESPONSE_BYTES_MIN, this.isFar ? this.#windowBytes * WINDOWS_PER_RESPONSE : 0)
  }

  /** Returns the bytes per round trip if all recent transfers appear to be limited by a small socket buffer. */
  limitingWindowBytes(nowMs: number): number | undefined {
    return this.#smallWindows >= SAMPLES_MIN && nowMs - this.#sampledMs < SAMPLES_VALID_MS
      ? this.#windowBytes
      : undefined
  }

  addRequest(durationMs: number): void {
    this.roundTripMs = Math.min(this.roundTripMs, durationMs)
  }

  addFetch(bytes: number, durationMs: number, nowMs: number): void {
    this.addRequest(durationMs)
    if (bytes < SAMPLE_BYTES_MIN || durationMs === 0) return
    this.#windowBytes = (bytes * this.roundTripMs) / durationMs
    this.#smallWindows = this.isFar && this.#windowBytes <= SMALL_WINDOW_BYTES ? this.#smallWindows + 1 : 0
    this.#sampledMs = nowMs
  }
}
