/** Roughly the length of Kafka's rate windows. */
const MEAN_MS = 10_000

/** A moving average of bytes per second that gives more weight to recent bytes. */
export class RecentRate {
  #bytesPerSecond = 0
  #atMs: number

  constructor(nowMs: number) {
    this.#atMs = nowMs
  }

  add(bytes: number, nowMs: number): void {
    this.#bytesPerSecond = this.read(nowMs) + (1000 * bytes) / MEAN_MS
    this.#atMs = nowMs
  }

  read(nowMs: number): number {
    return Math.max(0, this.#bytesPerSecond * Math.exp((this.#atMs - nowMs) / MEAN_MS))
  }
}
