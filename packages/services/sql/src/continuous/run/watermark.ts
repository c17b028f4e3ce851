/** Event times that are more than this far ahead of the wall clock do not advance the watermark. */
export const FUTURE_MS_MAX = 3_600_000
/**
 * A partition may always run this far ahead of the others, so that partitions with similar event times are not
 * constantly paused and resumed.
 */
const LEAD_MS_MIN = 1000

export interface TimeRules {
  readonly latenessMs: number
  readonly idleMs: number | 'never'
}

interface PartitionTime {
  newestMs: number
  /** When the partition last had a record with a usable time. This and `silentUntilMs` are monotonic times. */
  heardAtMs: number
  silentUntilMs: number
  /**
   * Used if the partition is the output of another query. Holds the first and the latest watermark of that query since
   * the partition became idle.
   */
  upstream: { readonly firstMs: number; readonly latestMs: number } | undefined
}

/** The newest event time of each partition among the records of one step. */
export type StepTimes<Partition> = ReadonlyMap<Partition, number>

/** Decides how far event time has progressed. The watermark never decreases. */
export class Watermark<Partition> {
  readonly #latenessMs: number
  readonly #idleMs: number
  readonly #partitions = new Map<Partition, PartitionTime>()
  #currentMs: number
  /**
   * The last time that any partition was active, and the watermark at that time. While all partitions are idle, the
   * watermark advances from this point in real time.
   */
  #lastActivity: { readonly atMs: number; readonly watermarkMs: number }

  constructor({ latenessMs, idleMs }: TimeRules, savedMs = -Infinity) {
    this.#latenessMs = latenessMs
    this.#idleMs = idleMs === 'never' ? Infinity : idleMs
    this.#currentMs = savedMs
    this.#lastActivity = { atMs: -Infinity, watermarkMs: savedMs }
  }

  get currentMs(): number {
    return this.#currentMs
  }

  /** A new partition holds the watermark back until it has a record or becomes idle. */
  add(partition: Partition, nowMs: number, newestMs = -Infinity): void {
    this.#partitions.set(partition, { newestMs, heardAtMs: nowMs, silentUntilMs: nowMs, upstream: undefined })
    this.noteActivity(partition, nowMs)
  }

  newestOf(partition: Partition): number {
    return this.#partitions.get(partition)?.newestMs ?? -Infinity
  }

  /** Resets the partition's idle timer. */
  noteActivity(partition: Partition, nowMs: number): void {
    const time = this.#partitions.get(partition)!
    time.heardAtMs = time.silentUntilMs = nowMs
    this.#lastActivity = { atMs: nowMs, watermarkMs: this.#currentMs }
  }

  /**
   * Records that the partition had been read to its end at `untilMs`. Only idle time that is confirmed in this way
   * counts, so a frozen process or an unavailable leader does not cause windows to close. If another query writes the
   * partition, that query's watermark is used instead of the clock.
   */
  noteSilence(partition: Partition, untilMs: number, upstreamMs?: number): void {
    const time = this.#partitions.get(partition)!
    if (untilMs <= time.silentUntilMs) return
    const isSameSilence = time.silentUntilMs > this.#lastActivity.atMs
    const firstMs = (isSameSilence ? time.upstream?.firstMs : undefined) ?? upstreamMs
    time.upstream = upstreamMs === undefined ? undefined : { firstMs: firstMs!, latestMs: upstreamMs }
    time.silentUntilMs = untilMs
  }

  /** Returns the watermark after a step with these times. A partition that has unread records never counts as idle. */
  after(times: StepTimes<Partition>, unread: (partition: Partition) => boolean): number {
    let leastMs = Infinity
    for (const [partition, time] of this.#partitions) {
      const isIdle = time.silentUntilMs - time.heardAtMs >= this.#idleMs && !times.has(partition) && !unread(partition)
      if (!isIdle) leastMs = Math.min(leastMs, Math.max(time.newestMs, times.get(partition) ?? -Infinity))
    }
    return Math.max(this.#currentMs, leastMs === Infinity ? this.#byClock() : leastMs - this.#latenessMs)
  }

  advance(watermarkMs: number, times: StepTimes<Partition>, nowMs: number): void {
    this.#currentMs = Math.max(this.#currentMs, watermarkMs)
    for (const [partition, newestMs] of times) {
      const time = this.#partitions.get(partition)!
      time.newestMs = Math.max(time.newestMs, newestMs)
      this.noteActivity(partition, nowMs)
    }
  }

  /**
   * Returns the partitions to pause. They are compared only with partitions that have a backlog, because waiting for a
   * partition that has nothing to read could last forever.
   */
  runningAhead(hasBacklog: (partition: Partition) => boolean): Set<Partition> {
    let leastMs = Infinity
    for (const [partition, { newestMs }] of this.#partitions)
      if (hasBacklog(partition)) leastMs = Math.min(leastMs, newestMs)
    const limitMs = leastMs + Math.max(this.#latenessMs, LEAD_MS_MIN)
    return new Set([...this.#partitions.keys()].filter((partition) => this.newestOf(partition) > limitMs))
  }

  /**
   * While all partitions are idle, event time advances at the rate of the clock. Jumping to the current wall-clock time
   * would make all replayed data late.
   */
  #byClock(): number {
    const { atMs, watermarkMs } = this.#lastActivity
    let startMs = watermarkMs
    let elapsedMs = Infinity
    for (const { newestMs, silentUntilMs, upstream } of this.#partitions.values()) {
      startMs = Math.max(startMs, newestMs - this.#latenessMs)
      const ownMs = upstream === undefined ? silentUntilMs - atMs : upstream.latestMs - upstream.firstMs
      elapsedMs = Math.min(elapsedMs, silentUntilMs > atMs ? ownMs : 0)
    }
    return elapsedMs === Infinity ? startMs : startMs + Math.floor(elapsedMs)
  }
}
