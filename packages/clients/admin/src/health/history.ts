type TrafficRate = 'bytesIn' | 'bytesOut' | 'recordsIn' | 'replicationIn'
type LoadRate = 'busy' | 'flushes' | 'slowFlushes' | 'turns' | 'lateTurns'
type FailureRate = 'failedProduces' | 'failedFetches' | 'damages' | 'droppedLetters'

/** The series whose values are per-second rates. Brokers of different versions send these names to each other. */
export type RateName = TrafficRate | LoadRate | FailureRate | 'isrShrinks' | 'elections' | 'uncleanElections'

export type LevelName = 'produceP99' | 'lagSeconds' | 'memory'

/** `free:PATH` is the free space of a log directory. */
export type SeriesName = RateName | LevelName | `free:${string}`

/** A broker's samples from the last hour, oldest first. */
export interface History {
  readonly timesMs: readonly number[]
  readonly series: Readonly<Partial<Record<SeriesName, readonly (number | null)[]>>>
}

export interface RecentHistory {
  /** The time on the broker's clock when it reported the history. */
  readonly clockMs: number
  readonly history: History
}

export const SAMPLE_INTERVAL_MS = 10_000
/** A forecast needs at least this much history. With less, it would react to every burst of writes. */
const FORECAST_PERIOD_MIN_MS = 1_800_000

export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0)

function samplesOf({ history, clockMs }: RecentHistory, name: SeriesName, minutes: number) {
  return history.timesMs.flatMap((atMs, index) => {
    const value = history.series[name]?.[index] ?? null
    return value === null || atMs <= clockMs - minutes * 60_000 ? [] : [{ atMs, value }]
  })
}

/** Counts the events in the last `minutes` minutes, and returns the time of the first one. */
export function eventsOf(
  past: RecentHistory,
  name: RateName,
  minutes: number
): { count: number; sinceMs: number | undefined } {
  const samples = samplesOf(past, name, minutes).filter(({ value }) => value > 0)
  const count = Math.round((sum(samples.map(({ value }) => value)) * SAMPLE_INTERVAL_MS) / 1000)
  return { count, sinceMs: samples[0]?.atMs }
}

/**
 * Estimates the time until the directory is full, using linear regression. Returns null if the directory is not
 * filling up or if there are too few samples.
 */
export function fullInMs(past: RecentHistory, dir: string): number | null {
  const samples = samplesOf(past, `free:${dir}`, 60)
  if (samples.length * SAMPLE_INTERVAL_MS < FORECAST_PERIOD_MIN_MS) return null
  const meanMs = sum(samples.map(({ atMs }) => atMs)) / samples.length
  const free = samples.at(-1)!.value
  const slope =
    sum(samples.map(({ atMs, value }) => (atMs - meanMs) * (value - free))) /
    sum(samples.map(({ atMs }) => (atMs - meanMs) ** 2))
  return slope < 0 ? free / -slope : null
}
