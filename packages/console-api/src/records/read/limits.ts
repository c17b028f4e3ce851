/** All readers of a broker's console together work this part of the time. The rest is left to its clients. */
const workShare = 1 / 5
/** So much work may be done without a rest: a page of records never waits. */
const burstMs = 150
/** A longer slice has waited for something, and has not worked. */
const sliceMsMax = 50

/** Makes readers rest in proportion to their work. A busy broker takes longer for a slice, so they rest longer there. */
export class Pace {
  #restedAtMs = -Infinity

  /** Counts a slice, and returns how long to rest after it. */
  restAfter(startMs: number, endMs: number): number {
    const workMs = Math.min(sliceMsMax, endMs - startMs)
    this.#restedAtMs = Math.max(this.#restedAtMs, startMs - burstMs / workShare) + workMs / workShare
    return Math.max(0, this.#restedAtMs - endMs)
  }
}

const seatsMax = 2

/** Long scans need a seat: there is one for each user, and two in a broker. */
export class Seats {
  readonly #byUser = new Map<string, object>()
  readonly #replaced = new WeakSet<object>()

  /** Takes or keeps a seat, or says why the scan has to stop. The newer scan of a user takes the seat of the older. */
  claim(user: string, scan: object): 'replaced' | 'busy' | undefined {
    if (this.#replaced.has(scan)) return 'replaced'
    const seated = this.#byUser.get(user)
    if (seated === undefined && this.#byUser.size >= seatsMax) return 'busy'
    if (seated !== undefined && seated !== scan) this.#replaced.add(seated)
    this.#byUser.set(user, scan)
    return undefined
  }

  leave(user: string, scan: object): void {
    if (this.#byUser.get(user) === scan) this.#byUser.delete(user)
  }
}
