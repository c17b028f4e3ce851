import type { BrokerConfigValues } from '@gregor/config'

export type QuotaSettings = Pick<BrokerConfigValues, 'quota.window.num' | 'quota.window.size.seconds'>

/** The windows over which a rate is measured: `quota.window.num` and `quota.window.size.seconds`. */
export interface QuotaWindows {
  readonly count: number
  readonly lengthMs: number
}

const SECOND_MS = 1000

export const quotaWindows = (settings: QuotaSettings): QuotaWindows => ({
  count: settings['quota.window.num'],
  lengthMs: settings['quota.window.size.seconds'] * SECOND_MS
})

/** The usage recorded in one window. The window starts at the first measurement. */
interface Sample {
  readonly startMs: number
  lastMs: number
  amount: number
}

/**
 * Recent quota usage, measured the same way as in Kafka. Each sample covers one window. A sample is dropped once it has
 * not been updated for the total length of all windows. The rate is averaged over at least (`quota.window.num` - 1)
 * windows, so with the default settings, a previously idle client can use ten seconds' worth of quota in one burst.
 */
export class RecentUse {
  readonly #windows: QuotaWindows
  /** Oldest first. */
  #samples: Sample[] = []

  constructor(windows: QuotaWindows) {
    this.#windows = windows
  }

  add(amount: number, nowMs: number): void {
    this.#forget(nowMs)
    const current = this.#samples.at(-1)
    if (current === undefined || nowMs - current.startMs >= this.#windows.lengthMs) {
      this.#samples.push({ startMs: nowMs, lastMs: nowMs, amount })
    } else {
      current.amount += amount
      current.lastMs = nowMs
    }
  }

  /** Returns the delay that would bring the client's rate down to `perSecond` if its usage increased by `more`. */
  waitMs(perSecond: number, nowMs: number, more = 0): number {
    return Math.max(Math.round(((this.#sum(nowMs) + more) / perSecond) * SECOND_MS - this.#spanMs(nowMs)), 0)
  }

  perSecond(nowMs: number): number {
    return (this.#sum(nowMs) / this.#spanMs(nowMs)) * SECOND_MS
  }

  isOver(nowMs: number): boolean {
    this.#forget(nowMs)
    return this.#samples.length === 0
  }

  #sum(nowMs: number): number {
    this.#forget(nowMs)
    let sum = 0
    for (const { amount } of this.#samples) sum += amount
    return sum
  }

  /** The time over which the rate is measured. */
  #spanMs(nowMs: number): number {
    const { count, lengthMs } = this.#windows
    const elapsedMs = nowMs - (this.#samples[0]?.startMs ?? nowMs)
    const missing = Math.max(count - 1 - Math.floor(elapsedMs / lengthMs), 0)
    return Math.max(elapsedMs + missing * lengthMs, 1)
  }

  #forget(nowMs: number): void {
    const { count, lengthMs } = this.#windows
    while (this.#samples.length > 0 && nowMs - this.#samples[0]!.lastMs >= count * lengthMs) this.#samples.shift()
  }
}
