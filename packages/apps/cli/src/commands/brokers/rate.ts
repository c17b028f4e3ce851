import type { DrainRate } from './drain-text.ts'

export interface Sample {
  readonly atMs: number
  readonly bytes: number
}

/** The rate fluctuates as replicas start and finish copying, so it is averaged over this window. */
const AVERAGE_MS = 30_000

export function rateOf(samples: readonly Sample[]): DrainRate {
  const last = samples.at(-1)
  const first = samples.find(({ atMs }) => last !== undefined && last.atMs - atMs <= AVERAGE_MS)
  const copied = (first?.bytes ?? 0) - (last?.bytes ?? 0)
  if (first === undefined || last === undefined || copied <= 0 || last.bytes === 0) {
    return { bytesPerSecond: null, secondsLeft: null }
  }
  const bytesPerSecond = (copied * 1000) / (last.atMs - first.atMs)
  return { bytesPerSecond: Math.round(bytesPerSecond), secondsLeft: Math.round(last.bytes / bytesPerSecond) }
}
