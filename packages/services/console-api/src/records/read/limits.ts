import { SLICE_BYTES } from './slices.ts'

interface Gait {
  /** All readers of a broker's console together work this part of the time. The rest is left to its clients. */
  readonly share: number
  /** So much work may be done without a rest. */
  readonly burstMs: number
  readonly sliceBytes: number
}

/** A page of records never waits. */
const alone: Gait = { share: 1 / 5, burstMs: 150, sliceBytes: SLICE_BYTES }
/** While records arrive: a slice delays the requests that meet it, and few may do so if their p99 is to stay. */
const besideProducers: Gait = { ...alone, share: 1 / 30 }
/** A search lasts, so it must not show in any second: its slices delay a request by less than requests differ anyway. */
const searchBesideProducers: Gait = { ...besideProducers, burstMs: 0, sliceBytes: SLICE_BYTES / 4 }
/** A longer slice has waited for something, and has not worked. */
const SLICE_MS_MAX = 50

export interface Worked {
  readonly startMs: number
  readonly endMs: number
  /** How many records the broker has taken so far. */
  readonly recordsIn: number
  /** Whether the reader has a filter. Without one it ends with its page. */
  readonly isSearch: boolean
}

/** How a reader goes on. */
export interface Stride {
  readonly restMs: number
  readonly sliceBytes: number
}

/** Makes readers rest in proportion to their work. A busy broker takes longer for a slice, so they rest longer there. */
export class Pace {
  /** Work that may be done without a rest; negative = it was done in advance. */
  #creditMs = alone.burstMs
  #countedMs = -Infinity
  #recordsIn = 0

  /** Counts a slice. */
  after({ startMs, endMs, recordsIn, isSearch }: Worked): Stride {
    const beside = isSearch ? searchBesideProducers : besideProducers
    const gait = recordsIn > this.#recordsIn ? beside : alone
    const earnedMs = Math.min(gait.burstMs, this.#creditMs + (endMs - this.#countedMs) * gait.share)
    this.#creditMs = earnedMs - Math.min(SLICE_MS_MAX, endMs - startMs)
    this.#countedMs = endMs
    this.#recordsIn = recordsIn
    return { restMs: Math.max(0, -this.#creditMs / gait.share), sliceBytes: gait.sliceBytes }
  }
}

const SEATS_MAX = 2

/** Long scans need a seat: there is one for each user, and two in a broker. */
export class Seats {
  readonly #byUser = new Map<string, object>()
  readonly #replaced = new WeakSet<object>()

  /** Takes or keeps a seat, or says why the scan has to stop. The newer scan of a user takes the seat of the older. */
  claim(user: string, scan: object): 'replaced' | 'busy' | undefined {
    if (this.#replaced.has(scan)) return 'replaced'
    const seated = this.#byUser.get(user)
    if (seated === undefined && this.#byUser.size >= SEATS_MAX) return 'busy'
    if (seated !== undefined && seated !== scan) this.#replaced.add(seated)
    this.#byUser.set(user, scan)
    return undefined
  }

  leave(user: string, scan: object): void {
    if (this.#byUser.get(user) === scan) this.#byUser.delete(user)
  }
}
