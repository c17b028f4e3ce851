/** The ratio between adjacent histogram buckets. It gives a precision of 10%. */
const LOG_GROWTH = Math.log(1.2)
/** Latencies below this value are rounded up to it. */
const LEAST_MS = 0.1
const BUCKETS = 80
/** Caps the total weight of the samples, so that new samples can still change the baseline. */
const WEIGHT_MAX = 20_000
/** Minimum number of samples for a valid baseline. */
const WEIGHT_MIN = 100
/** The fraction of requests that may be slower than usual. */
const SLOW_SHARE = 0.01
/**
 * If a check sees fewer slow requests than allowed, the unused allowance carries over for up to this many checks. This
 * absorbs normal latency spikes.
 */
const SPARE_VERDICTS = 10

/** Detects when the 99th percentile of produce latency is more than twice its baseline. */
export class UsualLatency {
  readonly #usual = new Float64Array(BUCKETS)
  #weight = 0
  /** Histogram of the requests since the last check. */
  readonly #recent = new Float64Array(BUCKETS)
  #recentCount = 0
  #spare = 0

  observe(latencyMs: number): void {
    this.#recent[bucketOf(latencyMs)]!++
    this.#recentCount++
  }

  /**
   * Whether produce latency has been more than twice the baseline since the last call. A single slow request is
   * ignored. The measured latencies are added to the baseline if `learn` is set or if the baseline needs more samples.
   */
  judge({ learn }: { readonly learn: boolean }): boolean {
    const isKnown = this.#weight >= WEIGHT_MIN
    const limit = bucketOf(2 * this.usualMs)
    let slow = 0
    if (isKnown) for (let bucket = limit + 1; bucket < BUCKETS; bucket++) slow += this.#recent[bucket]!
    const allowed = SLOW_SHARE * this.#recentCount
    const isSlow = slow > Math.max(1, allowed + this.#spare)
    this.#spare = learn || slow > 0 ? 0 : Math.min(SPARE_VERDICTS * allowed, this.#spare + allowed)
    if (learn || !isKnown) this.#learn()
    this.#recent.fill(0)
    this.#recentCount = 0
    return isSlow
  }

  /** Builds a new baseline from the requests since the last check. Returns false if there are too few requests. */
  renew(): boolean {
    if (this.#recentCount < WEIGHT_MIN) return false
    this.#usual.fill(0)
    this.#weight = 0
    this.judge({ learn: true })
    return true
  }

  /** The baseline 99th percentile, or 0 if unknown. */
  get usualMs(): number {
    let above = SLOW_SHARE * this.#weight
    for (let bucket = BUCKETS - 1; bucket >= 0; bucket--) {
      above -= this.#usual[bucket]!
      if (above < 0) return LEAST_MS * Math.exp(bucket * LOG_GROWTH)
    }
    return 0
  }

  #learn(): void {
    if (this.#recentCount === 0) return
    this.#weight += this.#recentCount
    const keep = Math.min(1, WEIGHT_MAX / this.#weight)
    for (let bucket = 0; bucket < BUCKETS; bucket++) {
      this.#usual[bucket] = (this.#usual[bucket]! + this.#recent[bucket]!) * keep
    }
    this.#weight *= keep
  }
}

/** Returns the first bucket whose value is at least the given latency. */
function bucketOf(latencyMs: number): number {
  if (!(latencyMs > LEAST_MS)) return 0
  return Math.min(BUCKETS - 1, Math.ceil(Math.log(latencyMs / LEAST_MS) / LOG_GROWTH - 1e-9))
}
