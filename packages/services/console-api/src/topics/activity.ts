export interface Activity {
  readonly end: number
  readonly atMs: number
  readonly recordsPerSecond: number | undefined
  /** Finding this value requires reading the log, so it is cached until the end offset changes. */
  readonly lastWriteMs: number | undefined
}

/** A shorter interval gives a noisy rate, and a longer interval gives a stale one. */
const rateMs = { min: 900, max: 60_000 }

/** Derives the rate from the previous end offset. This way, there is no overhead while nobody is using the console. */
export function nextActivity(before: Activity | undefined, end: number, atMs: number): Activity {
  if (before === undefined || end < before.end)
    return { end, atMs, recordsPerSecond: undefined, lastWriteMs: undefined }
  const lastWriteMs = end === before.end ? before.lastWriteMs : undefined
  const elapsedMs = atMs - before.atMs
  if (elapsedMs < rateMs.min) return { ...before, lastWriteMs }
  const isMeaningful = elapsedMs <= rateMs.max || end === before.end
  const recordsPerSecond = isMeaningful ? (1000 * (end - before.end)) / elapsedMs : undefined
  return { end, atMs, lastWriteMs, recordsPerSecond }
}
