import type { Send } from '../checker/history.ts'

/** A time interval in the run, measured with the same clock as the history. */
export interface Stretch {
  readonly fromMs: number
  readonly toMs: number
}

/**
 * Returns the longest gap between consecutive acknowledgements in any partition, in milliseconds. Gaps that do not
 * overlap the interval are ignored.
 */
export function longestGap(acknowledged: ReadonlyMap<number, readonly number[]>, { fromMs, toMs }: Stretch): number {
  let longest = 0
  for (const times of acknowledged.values()) {
    for (const [at, time] of times.entries()) {
      const before = times[at - 1]
      if (before === undefined || time < fromMs || before > toMs) continue
      longest = Math.max(longest, time - before)
    }
  }
  return longest
}

/** Returns the sorted acknowledgement times of each partition. */
export function acknowledgementsOf(sends: readonly Send[]): Map<number, number[]> {
  const times = new Map<number, number[]>()
  for (const { partition, ack } of sends) {
    if (ack === undefined) continue
    const list = times.get(partition)
    if (list === undefined) times.set(partition, [ack.ms])
    else list.push(ack.ms)
  }
  for (const list of times.values()) list.sort((left, right) => left - right)
  return times
}
