/** The ratio of neighbouring buckets: a latency is known to 10 %. */
const LOG_GROWTH = Math.log(1.2)
/** Smaller latencies count as this one. */
const LEAST_MS = 0.1
const BUCKETS = 80
/** More do not weigh more, so that what is usual can change. */
const WEIGHT_MAX = 20_000
/** With fewer, nobody knows what is usual. */
const WEIGHT_MIN = 100
/** The share of requests that may take longer than usual. */
const SLOW_SHARE = 0.01
/** Up to so many verdicts in a row without a slow request save their share: a machine has hiccups without any copy. */
const SPARE_VERDICTS = 10

/** Tells when produce requests take over twice as long as usual, by their 99th percentile. */
export class UsualLatency {
  readonly #usual = new Float64Array(BUCKETS)
  #weight = 0
  /** Requests since the last verdict. */
  readonly #recent = new Float64Array(BUCKETS)
  #recentCount = 0
  #spare = 0

  observe(latencyMs: number): void {
    this.#recent[bucketOf(latencyMs)]!++
    this.#recentCount++
  }

  /**
   * Whether producers have waited over twice as long as usual since the last call. One slow request alone is chance. With `learn`
   * these requests count as usual from now on; they do in any case until enough are known.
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

  /** Takes the requests since the last verdict as usual, and forgets all before them. Returns false while they are too few. */
  renew(): boolean {
    if (this.#recentCount < WEIGHT_MIN) return false
    this.#usual.fill(0)
    this.#weight = 0
    this.judge({ learn: true })
    return true
  }

  /** The usual 99th percentile; 0 = not known. */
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

/** The first bucket whose value is not below the latency. */
function bucketOf(latencyMs: number): number {
  if (!(latencyMs > LEAST_MS)) return 0
  return Math.min(BUCKETS - 1, Math.ceil(Math.log(latencyMs / LEAST_MS) / LOG_GROWTH - 1e-9))
}
