import { type History, SAMPLE_INTERVAL_MS as STEP_MS, type SeriesName } from '@gregor/admin/health'

const HOUR_MS = 3_600_000

type Values = (number | null)[]

/** Returns the sample times for the past hour. Omits the newest sample until all brokers have had time to report it. */
export function timesOf(histories: readonly History[], nowMs: number): number[] {
  const lastMs = Math.floor((nowMs - 3000) / STEP_MS) * STEP_MS
  const firstMs = Math.max(
    lastMs - HOUR_MS + 2 * STEP_MS,
    Math.min(...histories.map(({ timesMs }) => timesMs[0] ?? Infinity))
  )
  return Array.from({ length: Math.max(0, (lastMs - firstMs) / STEP_MS + 1) }, (_, index) => firstMs + index * STEP_MS)
}

/** Rounds to four significant digits, which is all that a chart shows. */
export function valuesAt(timesMs: readonly number[], history: History, name: SeriesName): Values {
  const byTime = new Map(history.timesMs.map((atMs, index) => [atMs, history.series[name]?.[index]?.toPrecision(4)]))
  return timesMs.map((atMs) => (byTime.get(atMs) === undefined ? null : Number(byTime.get(atMs))))
}

/** Combines the series of all brokers. The result has a gap only where every series has a gap. */
export function combined(lines: readonly Values[], combine: (values: number[]) => number): Values {
  return (lines[0] ?? []).map((_, index) => {
    const known = lines.flatMap((line) => line[index] ?? [])
    return known.length === 0 ? null : combine(known)
  })
}
