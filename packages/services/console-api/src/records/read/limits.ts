import { SLICE_BYTES } from './slices.ts'

interface ThrottlePolicy {
  /** The fraction of a broker's time that all console readers combined may use. The rest is for Kafka clients. */
  readonly share: number
  /** How much work is allowed before throttling starts. */
  readonly burstMs: number
  readonly sliceBytes: number
}

/** The burst allowance is large enough to load one page without throttling. */
const alone: ThrottlePolicy = { share: 1 / 5, burstMs: 150, sliceBytes: SLICE_BYTES }
/** While producers are active, slices are read less often, so that the p99 produce latency is not affected. */
const withProducers: ThrottlePolicy = { ...alone, share: 1 / 30 }
/**
 * Searches run for a long time, so they are not allowed to burst. They use short time slices so that they have almost
 * no effect on latency.
 */
const searchWithProducers: ThrottlePolicy = { ...withProducers, burstMs: 0, sliceBytes: SLICE_BYTES / 4 }
/** If a slice takes longer than this to read, assume that the time was spent waiting rather than using the CPU. */
const SLICE_MS_MAX = 50

export interface Worked {
  readonly startMs: number
  readonly endMs: number
  readonly recordsIn: number
  /** True if the reader has a filter. A reader without a filter stops after one page. */
  readonly isSearch: boolean
}

export interface Pacing {
  readonly delayMs: number
  readonly sliceBytes: number
}

/** Throttles readers in proportion to the time it takes to read a slice, which is longer on a busy broker. */
export class Throttle {
  /** How much work readers may still do before they are delayed again. Negative if they have exceeded their share. */
  #creditMs = alone.burstMs
  #countedMs = -Infinity
  #recordsIn = 0

  /** Accounts for the cost of a finished slice and returns the throttling to apply to the next one. */
  after({ startMs, endMs, recordsIn, isSearch }: Worked): Pacing {
    const beside = isSearch ? searchWithProducers : withProducers
    const policy = recordsIn > this.#recordsIn ? beside : alone
    const earnedMs = Math.min(policy.burstMs, this.#creditMs + (endMs - this.#countedMs) * policy.share)
    this.#creditMs = earnedMs - Math.min(SLICE_MS_MAX, endMs - startMs)
    this.#countedMs = endMs
    this.#recordsIn = recordsIn
    return { delayMs: Math.max(0, -this.#creditMs / policy.share), sliceBytes: policy.sliceBytes }
  }
}

const SLOTS_MAX = 2

/** Limits long scans to one per user and two per broker. */
export class ScanSlots {
  readonly #byUser = new Map<string, object>()
  readonly #replaced = new WeakSet<object>()

  /** Acquires or renews a scan slot, or returns why the scan must stop. A new scan replaces the user's old one. */
  claim(user: string, scan: object): 'replaced' | 'busy' | undefined {
    if (this.#replaced.has(scan)) return 'replaced'
    const running = this.#byUser.get(user)
    if (running === undefined && this.#byUser.size >= SLOTS_MAX) return 'busy'
    if (running !== undefined && running !== scan) this.#replaced.add(running)
    this.#byUser.set(user, scan)
    return undefined
  }

  leave(user: string, scan: object): void {
    if (this.#byUser.get(user) === scan) this.#byUser.delete(user)
  }
}
