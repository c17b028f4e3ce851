import type { History, RateName, SeriesName, Vitals } from './vitals.ts'

const STEP_MS = 10_000
const HOUR_MS = 3_600_000
/** A forecast from less than this would follow every burst. */
const TREND_MS = 1_800_000

type Past = Pick<Vitals, 'history' | 'clockMs'>
type Values = (number | null)[]

interface Sample {
  readonly atMs: number
  readonly value: number
}

export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0)

function samplesOf({ history, clockMs }: Past, name: SeriesName, withinMs = HOUR_MS): Sample[] {
  return history.timesMs.flatMap((atMs, index) => {
    const value = history.series[name]?.[index] ?? null
    return value === null || atMs <= clockMs - withinMs ? [] : [{ atMs, value }]
  })
}

/** How often something happened in the last minutes, and when first. */
export function eventsOf(past: Past, name: RateName, minutes: number): { count: number; sinceMs: number | undefined } {
  const samples = samplesOf(past, name, minutes * 60_000).filter(({ value }) => value > 0)
  return { count: Math.round((sum(samples.map(({ value }) => value)) * STEP_MS) / 1000), sinceMs: samples[0]?.atMs }
}

/** When a log dir will be full, by a line through the last hour. Null if it does not fill, or it is too early to say. */
export function fullInMs(past: Past, dir: string): number | null {
  const samples = samplesOf(past, `free:${dir}`)
  if (samples.length * STEP_MS < TREND_MS) return null
  const meanMs = sum(samples.map(({ atMs }) => atMs)) / samples.length
  const free = samples.at(-1)!.value
  const slope =
    sum(samples.map(({ atMs, value }) => (atMs - meanMs) * (value - free))) /
    sum(samples.map(({ atMs }) => (atMs - meanMs) ** 2))
  return slope < 0 ? free / -slope : null
}

/** The steps of the last hour from the first sample on. The newest is left out while some brokers may not have told it. */
export function timesOf(histories: readonly History[], nowMs: number): number[] {
  const lastMs = Math.floor((nowMs - 3000) / STEP_MS) * STEP_MS
  const firstMs = Math.max(
    lastMs - HOUR_MS + 2 * STEP_MS,
    Math.min(...histories.map(({ timesMs }) => timesMs[0] ?? Infinity))
  )
  return Array.from({ length: Math.max(0, (lastMs - firstMs) / STEP_MS + 1) }, (_, index) => firstMs + index * STEP_MS)
}

/** Four digits are all that a chart shows. */
export function valuesAt(timesMs: readonly number[], history: History, name: SeriesName): Values {
  const byTime = new Map(history.timesMs.map((atMs, index) => [atMs, history.series[name]?.[index]?.toPrecision(4)]))
  return timesMs.map((atMs) => (byTime.get(atMs) === undefined ? null : Number(byTime.get(atMs))))
}

/** One line of those of all brokers. It has a gap only where all have one. */
export function combined(lines: readonly Values[], combine: (values: number[]) => number): Values {
  return (lines[0] ?? []).map((_, index) => {
    const known = lines.flatMap((line) => line[index] ?? [])
    return known.length === 0 ? null : combine(known)
  })
}
