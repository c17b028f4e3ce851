const DAY_MS = 86_400_000
/** A day, a week, a month, a quarter and a year. Their real lengths vary by less than a tenth. */
const calendarStepsMs = [1, 7, 30, 91, 365].map((days) => days * DAY_MS)
/** Times that share no coarser grid are those of single records, not of windows. */
const GRID_MS_MIN = 100

const commonDivisor = (a: number, b: number): number => (b === 0 ? Math.abs(a) : commonDivisor(b, a % b))

/**
 * Returns the longest distance across which two points are joined. A window without records has no row, so a line
 * across it would show traffic that never was. `timesMs` is ascending, and `windowMs` is the windows' length if known.
 */
export function joinedMsMax(timesMs: readonly number[], windowMs = Infinity): number {
  const distances = timesMs
    .slice(1)
    .map((ms, index) => ms - timesMs[index]!)
    .sort((a, b) => a - b)
  if (distances.length === 0) return 0
  const calendarMs = calendarStepsMs.findLast((ms) => 0.9 * ms <= distances[0]!)
  // Windows start at multiples of their length, which shows even if no two of them are adjacent.
  const gridMs = calendarMs ?? timesMs.reduce(commonDivisor)
  const usualMs = gridMs >= GRID_MS_MIN ? gridMs : 3 * distances[(distances.length - 1) >> 1]!
  return 1.5 * Math.min(usualMs, windowMs)
}
