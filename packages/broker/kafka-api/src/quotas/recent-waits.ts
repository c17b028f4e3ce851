import { type QuotaWindows, RecentUse } from './recent-use.ts'

export class RecentWaits {
  /** The total throttle time in milliseconds, and the number of times that clients were throttled. */
  readonly #waited: RecentUse
  readonly #count: RecentUse

  constructor(windows: QuotaWindows) {
    this.#waited = new RecentUse(windows)
    this.#count = new RecentUse(windows)
  }

  /** A throttle time of 0 is not recorded. */
  add(waitMs: number, nowMs: number): void {
    if (waitMs <= 0) return
    this.#waited.add(waitMs, nowMs)
    this.#count.add(1, nowMs)
  }

  averageMs(nowMs: number): number {
    return this.#count.isOver(nowMs) ? 0 : this.#waited.perSecond(nowMs) / this.#count.perSecond(nowMs)
  }

  isOver(nowMs: number): boolean {
    return this.#count.isOver(nowMs)
  }
}
