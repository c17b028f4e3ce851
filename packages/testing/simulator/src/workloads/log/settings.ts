import type { Random } from '@gregor/base'

export interface LogWorkloadSettings {
  /** The numbers of idempotent producers, non-idempotent producers with acks=all, and producers with acks=1. */
  readonly idempotentProducers: number
  readonly allProducers: number
  readonly oneProducers: number
  /** The combined rate of all producers. */
  readonly batchesPerSecond: number
  readonly readers: number
  readonly queriesPerSecond: number
  readonly deletionsPerSecond: number
  /** Shorter values are padded to this size, so that a power failure can tear a record in the middle. */
  readonly valueBytesMin: number
  /** A batch is abandoned if it has no definite outcome after this long. */
  readonly deliveryTimeoutMs: number
}

/** Picks random defaults. The load is high enough for every fault to affect clients, but low enough for fast runs. */
export function drawLogSettings(random: Random): LogWorkloadSettings {
  const pick = (values: readonly number[]): number => values[random.int(values.length)]!
  return {
    idempotentProducers: pick([1, 2]),
    allProducers: 1,
    oneProducers: pick([0, 1]),
    batchesPerSecond: pick([10, 15, 30]),
    readers: pick([1, 2]),
    queriesPerSecond: 3,
    valueBytesMin: pick([0, 0, 0, 700]),
    deliveryTimeoutMs: pick([3_000, 8_000, 15_000]),
    deletionsPerSecond: pick([0, 0, 1])
  }
}
