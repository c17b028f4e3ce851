/** How many of a partition's last records are compared with each other. */
export const RECENT_RECORDS = 128
/** Clocks that differ by less than this are not considered wrong. */
export const CLOCK_ERROR_MS_MAX = 60_000
/** No time zone is ahead of UTC by less than an hour. The difference allows for the delay before a record is sent. */
const ZONE_LEAD_MS_MIN = 45 * 60_000
const ZONE_RECORDS_MIN = 3

/** The event times of one partition in one step. */
export interface SeenTimes {
  /** The times of the last `RECENT_RECORDS` records, in offset order. */
  readonly lastMs: readonly number[]
  /** The newest time that is not ahead of the wall clock. */
  readonly newestMs: number
  /** The smallest amount by which an event time is ahead of its record's timestamp. */
  readonly leadMs: number
}

export type RecentTimes = readonly { readonly timeMs: number; readonly leadMs: number }[]

export const withSeen = (recent: RecentTimes, { lastMs, leadMs }: SeenTimes): RecentTimes =>
  [...recent, ...lastMs.map((timeMs) => ({ timeMs, leadMs }))].slice(-RECENT_RECORDS)

/**
 * Returns how far the event times may be ahead of the wall clock. If all records are ahead of their own timestamps by
 * an hour or more, their times are local times, and not those of a wrong clock.
 */
export function zoneLeadMs(partitions: readonly RecentTimes[]): number {
  let [leastMs, count] = [Infinity, 0]
  for (const recent of partitions) {
    count += recent.length
    for (const { leadMs } of recent) leastMs = Math.min(leastMs, leadMs)
  }
  return count >= ZONE_RECORDS_MIN && leastMs >= ZONE_LEAD_MS_MIN ? leastMs : 0
}

export interface Belief {
  /** The time that the partition is known to have reached. */
  readonly reachedMs: number
  /** The present. No time counts for more than this. */
  readonly presentMs: number
  readonly latenessMs: number
  /** Whether more records are waiting. They will show whether the last times are right. */
  readonly hasUnread: boolean
}

/**
 * Returns the newest time that the records around it support. A time is doubted if it would make most of the following
 * records late, or if it leaps ahead of most of the other records.
 */
export function believedMs(recent: RecentTimes, { reachedMs, presentMs, latenessMs, hasUnread }: Belief): number {
  const times = recent.map(({ timeMs }) => Math.min(timeMs, presentMs))
  const areMostBefore = (limitMs: number, others: readonly number[]): boolean =>
    2 * others.filter((timeMs) => timeMs < limitMs).length > others.length
  let bestMs = -Infinity
  for (let index = times.length - 1 - (hasUnread ? RECENT_RECORDS / 2 : 0); index >= 0; index--) {
    const timeMs = times[index]!
    if (timeMs <= bestMs || areMostBefore(timeMs - latenessMs, times.slice(index + 1))) continue
    const leapMs = timeMs - CLOCK_ERROR_MS_MAX
    if (leapMs <= reachedMs || !areMostBefore(leapMs, times.toSpliced(index, 1))) bestMs = timeMs
  }
  return bestMs
}
