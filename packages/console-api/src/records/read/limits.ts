/** All readers of a broker's console together work this part of the time. The rest is left to its clients. */
const workShare = 1 / 5
/** Less while records arrive: a slice delays the requests that meet it, and few may do so if their p99 is to stay. */
const workShareBesideProducers = 1 / 30
/** So much work may be done without a rest: a page of records never waits. */
const burstMs = 150
/** A longer slice has waited for something, and has not worked. */
const sliceMsMax = 50

/** Makes readers rest in proportion to their work. A busy broker takes longer for a slice, so they rest longer there. */
export class Pace {
  /** Work that may be done without a rest; negative = it was done in advance. */
  #creditMs = burstMs
  #countedMs = -Infinity
  #recordsIn = 0

  /** Counts a slice, and returns how long to rest after it. `recordsIn`: how many the broker has taken so far. */
  restAfter(startMs: number, endMs: number, recordsIn: number): number {
    const share = recordsIn > this.#recordsIn ? workShareBesideProducers : workShare
    const earnedMs = Math.min(burstMs, this.#creditMs + (endMs - this.#countedMs) * share)
    this.#creditMs = earnedMs - Math.min(sliceMsMax, endMs - startMs)
    this.#countedMs = endMs
    this.#recordsIn = recordsIn
    return Math.max(0, -this.#creditMs / share)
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
