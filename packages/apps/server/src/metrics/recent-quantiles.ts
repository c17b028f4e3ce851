/** Smaller values (under a hundredth of a millisecond, or under a byte) are treated as 0. */
const SMALLEST = 0.01
/** The ratio between adjacent buckets. With this ratio, quantiles are accurate to within 5%. */
const GROWTH = 1.1
const LOG_GROWTH = Math.log(GROWTH)
const LOG_SMALLEST = Math.log(SMALLEST)
/** Enough buckets for values up to about ten billion. */
const BUCKETS = 1 + Math.ceil((Math.log(1e10) - LOG_SMALLEST) / LOG_GROWTH)
/** The representative value of each bucket, to four significant digits. */
const MIDDLES = Array.from({ length: BUCKETS }, (_, index) =>
  index === 0 ? 0 : Number((SMALLEST * GROWTH ** (index - 0.5)).toPrecision(4))
)
/** The half-life of a value's weight. This gives a window of about five minutes, as in Kafka's histograms. */
const HALF_LIFE_MS = 60_000
/** A histogram bucket whose weight is below this value is treated as empty. */
const NEGLIGIBLE = 0.001

/**
 * Tracks quantiles of recent values. Recording a value only increments a counter and does not read the clock. The
 * weights decay when the quantiles are read.
 */
export class RecentQuantiles {
  readonly #weights = new Float64Array(BUCKETS)
  #decayedMs: number | undefined

  observe(value: number): void {
    this.#weights[bucketOf(value)]!++
  }

  /** Returns the requested quantiles (0 to 1, ascending), or zeros if there are no recent observations. */
  read(parts: readonly number[], nowMs: number): number[] {
    this.#decay(nowMs)
    const total = this.#weights.reduce((sum, weight) => sum + weight, 0)
    let index = 0
    let below = this.#weights[0]!
    return parts.map((part) => {
      if (total === 0) return 0
      while (below < part * total && index < BUCKETS - 1) below += this.#weights[++index]!
      return MIDDLES[index]!
    })
  }

  #decay(nowMs: number): void {
    const elapsedMs = nowMs - (this.#decayedMs ?? nowMs)
    this.#decayedMs = nowMs
    if (elapsedMs <= 0) return
    const rest = 2 ** (-elapsedMs / HALF_LIFE_MS)
    for (let index = 0; index < BUCKETS; index++) {
      const weight = this.#weights[index]! * rest
      this.#weights[index] = weight < NEGLIGIBLE ? 0 : weight
    }
  }
}

function bucketOf(value: number): number {
  if (!(value > SMALLEST)) return 0
  return Math.min(BUCKETS - 1, 1 + Math.floor((Math.log(value) - LOG_SMALLEST) / LOG_GROWTH))
}
