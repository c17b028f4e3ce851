import { type QuotaWindows, RecentUse } from './recent-use.ts'

/** For how long clients were made to wait lately. */
export class RecentWaits {
  /** Milliseconds, and how often. */
  readonly #waited: RecentUse
  readonly #count: RecentUse

  constructor(windows: QuotaWindows) {
    this.#waited = new RecentUse(windows)
    this.#count = new RecentUse(windows)
  }

  /** No wait is none. */
  add(waitMs: number, nowMs: number): void {
    if (waitMs <= 0) return
    this.#waited.add(waitMs, nowMs)
    this.#count.add(1, nowMs)
  }

  /** The average wait, in milliseconds. */
  averageMs(nowMs: number): number {
    return this.#count.isOver(nowMs) ? 0 : this.#waited.perSecond(nowMs) / this.#count.perSecond(nowMs)
  }

  /** Whether nothing counts any more. */
  isOver(nowMs: number): boolean {
    return this.#count.isOver(nowMs)
  }
}
