/** Smaller values count as 0: a hundredth of a millisecond, or less than a byte. */
const LEAST = 0.01
/** The ratio of neighbouring buckets: quantiles are accurate to 5 %. */
const GROWTH = 1.1
const LOG_GROWTH = Math.log(GROWTH)
const LOG_LEAST = Math.log(LEAST)
/** Enough for values up to about ten thousand million. */
const BUCKETS = 1 + Math.ceil((Math.log(1e10) - LOG_LEAST) / LOG_GROWTH)
/** The value of each bucket, to four digits. */
const MIDDLES = Array.from({ length: BUCKETS }, (_, index) =>
  index === 0 ? 0 : Number((LEAST * GROWTH ** (index - 0.5)).toPrecision(4))
)
/** Older values lose half their weight, so that about five minutes count, as in Kafka's histograms. */
const HALF_LIFE_MS = 60_000
/** A bucket with less weight than this counts as empty. */
const NEGLIGIBLE = 0.001

/**
 * Quantiles of recent values, without reading a clock for each value: an observation is an increment, and the weights are
 * reduced when the quantiles are read.
 */
export class RecentQuantiles {
  readonly #weights = new Float64Array(BUCKETS)
  #fadedMs: number | undefined

  observe(value: number): void {
    this.#weights[bucketOf(value)]!++
  }

  /** The quantiles (0 to 1, ascending) of the observations; 0 when there are no recent ones. */
  read(parts: readonly number[], nowMs: number): number[] {
    this.#fade(nowMs)
    const total = this.#weights.reduce((sum, weight) => sum + weight, 0)
    let index = 0
    let below = this.#weights[0]!
    return parts.map((part) => {
      if (total === 0) return 0
      while (below < part * total && index < BUCKETS - 1) below += this.#weights[++index]!
      return MIDDLES[index]!
    })
  }

  #fade(nowMs: number): void {
    const elapsedMs = nowMs - (this.#fadedMs ?? nowMs)
    this.#fadedMs = nowMs
    if (elapsedMs <= 0) return
    const rest = 2 ** (-elapsedMs / HALF_LIFE_MS)
    for (let index = 0; index < BUCKETS; index++) {
      const weight = this.#weights[index]! * rest
      this.#weights[index] = weight < NEGLIGIBLE ? 0 : weight
    }
  }
}

function bucketOf(value: number): number {
  if (!(value > LEAST)) return 0
  return Math.min(BUCKETS - 1, 1 + Math.floor((Math.log(value) - LOG_LEAST) / LOG_GROWTH))
}
