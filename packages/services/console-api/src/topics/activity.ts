/** What was last seen of a partition. */
export interface Activity {
  readonly end: number
  readonly atMs: number
  readonly recordsPerSecond: number | undefined
  /** Undefined once the end has moved: finding it out reads from the log. */
  readonly lastWriteMs: number | undefined
}

/** A shorter time gives a jumpy rate, and a longer one says little about now. */
const rateMs = { min: 900, max: 60_000 }

/** Compares an end offset with the one before. So rates cost nothing while nobody looks. */
export function nextActivity(before: Activity | undefined, end: number, atMs: number): Activity {
  if (before === undefined || end < before.end)
    return { end, atMs, recordsPerSecond: undefined, lastWriteMs: undefined }
  const lastWriteMs = end === before.end ? before.lastWriteMs : undefined
  const elapsedMs = atMs - before.atMs
  if (elapsedMs < rateMs.min) return { ...before, lastWriteMs }
  const isTelling = elapsedMs <= rateMs.max || end === before.end
  return { end, atMs, lastWriteMs, recordsPerSecond: isTelling ? (1000 * (end - before.end)) / elapsedMs : undefined }
}
