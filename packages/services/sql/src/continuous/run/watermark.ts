import {
  believedMs,
  CLOCK_ERROR_MS_MAX,
  type RecentTimes,
  type SeenTimes,
  withSeen,
  zoneLeadMs
} from './event-times.ts'

/**
 * A partition may always run this far ahead of the others, so that partitions with similar event times are not
 * constantly paused and resumed.
 */
const LEAD_MS_MIN = 1000
/** A doubted time counts once its partition has been silent for this long, because no record has contradicted it. */
const DOUBT_MS = 10_000

export interface TimeRules {
  readonly latenessMs: number
  readonly idleMs: number | 'never'
}

interface Reached {
  readonly recent: RecentTimes
  /** The newest time that is supported by other records. */
  readonly believedMs: number
  /** The newest time that is not in the future. */
  readonly newestMs: number
}

interface PartitionTime {
  reached: Reached
  /** The partition's time counts only up to here, because older records are known to follow. */
  limitMs: number
  /** When the partition last had a record with a usable time. This and `silentUntilMs` are monotonic times. */
  heardAtMs: number
  silentUntilMs: number
  /**
   * Used if the partition is the output of another query. Holds the first and the latest watermark of that query since
   * the partition became idle.
   */
  upstream: { readonly firstMs: number; readonly latestMs: number } | undefined
}

export type StepTimes<Partition> = ReadonlyMap<Partition, SeenTimes>

/** The effect of a step on the watermark. It applies only if the step succeeds. */
export interface Advance<Partition> {
  readonly watermarkMs: number
  readonly reached: ReadonlyMap<Partition, Reached>
}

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
    const reached = { recent: [], believedMs: -Infinity, newestMs }
    const silence = { heardAtMs: nowMs, silentUntilMs: nowMs, upstream: undefined }
    this.#partitions.set(partition, { reached, limitMs: Infinity, ...silence })
    this.noteActivity(partition, nowMs)
  }

  newestOf(partition: Partition): number {
    return this.#partitions.get(partition)?.reached.newestMs ?? -Infinity
  }

  limit(partition: Partition, limitMs: number): void {
    this.#partitions.get(partition)!.limitMs = limitMs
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

  /** Returns the effect of a step with these times. A partition that has unread records never counts as silent. */
  after(times: StepTimes<Partition>, unread: (partition: Partition) => boolean, wallMs: number): Advance<Partition> {
    const reached = this.#reachedAfter(times, unread, wallMs)
    let leastMs = Infinity
    for (const [partition, time] of this.#partitions) {
      const silentMs = times.has(partition) || unread(partition) ? -Infinity : time.silentUntilMs - time.heardAtMs
      if (silentMs >= this.#idleMs) continue
      const own = reached.get(partition) ?? time.reached
      leastMs = Math.min(leastMs, time.limitMs, silentMs >= DOUBT_MS ? own.newestMs : own.believedMs)
    }
    const watermarkMs = leastMs === Infinity ? this.#byClock() : leastMs - this.#latenessMs
    return { watermarkMs: Math.max(this.#currentMs, watermarkMs), reached }
  }

  advance({ watermarkMs, reached }: Advance<Partition>, nowMs: number): void {
    this.#currentMs = Math.max(this.#currentMs, watermarkMs)
    for (const [partition, own] of reached) {
      this.#partitions.get(partition)!.reached = own
      this.noteActivity(partition, nowMs)
    }
  }

  /**
   * Returns the partitions to pause. They are compared only with partitions that have a backlog, because waiting for a
   * partition that has nothing to read could last forever.
   */
  runningAhead(hasBacklog: (partition: Partition) => boolean): Set<Partition> {
    const times = [...this.#partitions].map(([partition, { reached }]) => ({ partition, timeMs: reached.believedMs }))
    let leastMs = Infinity
    for (const { partition, timeMs } of times) if (hasBacklog(partition)) leastMs = Math.min(leastMs, timeMs)
    const limitMs = leastMs + Math.max(this.#latenessMs, LEAD_MS_MIN)
    return new Set(times.filter(({ timeMs }) => timeMs > limitMs).map(({ partition }) => partition))
  }

  #reachedAfter(times: StepTimes<Partition>, unread: (partition: Partition) => boolean, wallMs: number) {
    const all = [...this.#partitions].map(([partition, { reached: before }]) => {
      const seen = times.get(partition)
      return { partition, before, seen, recent: seen ? withSeen(before.recent, seen) : before.recent }
    })
    const presentMs = wallMs + zoneLeadMs(all.map(({ recent }) => recent))
    const latenessMs = this.#latenessMs
    const reached = new Map<Partition, Reached>()
    for (const { partition, before, seen, recent } of all) {
      if (seen === undefined) continue
      const reachedMs = Math.max(before.believedMs, this.#currentMs + latenessMs)
      const belief = { reachedMs, presentMs, latenessMs, hasUnread: unread(partition) }
      const believed = Math.max(before.believedMs, believedMs(recent, belief))
      const past = seen.lastMs.filter((timeMs) => timeMs <= presentMs + CLOCK_ERROR_MS_MAX)
      const newestMs = Math.max(before.newestMs, believed, Math.min(presentMs, Math.max(seen.newestMs, ...past)))
      reached.set(partition, { recent, believedMs: believed, newestMs })
    }
    return reached
  }

  /**
   * While all partitions are idle, event time advances at the rate of the clock. Jumping to the current wall-clock time
   * would make all replayed data late.
   */
  #byClock(): number {
    const { atMs, watermarkMs } = this.#lastActivity
    let startMs = watermarkMs
    let elapsedMs = Infinity
    for (const { reached, silentUntilMs, upstream } of this.#partitions.values()) {
      startMs = Math.max(startMs, reached.newestMs - this.#latenessMs)
      const ownMs = upstream === undefined ? silentUntilMs - atMs : upstream.latestMs - upstream.firstMs
      elapsedMs = Math.min(elapsedMs, silentUntilMs > atMs ? ownMs : 0)
    }
    return elapsedMs === Infinity ? startMs : startMs + Math.floor(elapsedMs)
  }
}
