import type { ShareGroupConfig } from '@gregor/config'
import { type RecordRange, sizeOf } from './record-range.ts'

const JITTER = 0.2
/** The multiples of this number have fractional parts that are evenly distributed between 0 and 1. */
const GOLDEN_RATIO = 0.618_033_988_749_895

/** The jitter depends on the offset, so that records that failed together are retried at different times. */
export function redeliveryDelayMs({ firstOffset, deliveryCount }: RecordRange, config: ShareGroupConfig): number {
  const factor = { none: 0, fixed: 1, linear: deliveryCount, exponential: 2 ** (deliveryCount - 1) }[
    config['share.release.backoff.mode']
  ]
  const longestMs = config['share.release.backoff.max.ms']
  const pauseMs = Math.min(longestMs, config['share.release.backoff.ms'] * (factor ?? 0))
  const spread = (((firstOffset + deliveryCount) * GOLDEN_RATIO) % 1) * 2 - 1
  return Math.min(longestMs, pauseMs * (1 + JITTER * spread))
}

/**
 * Returns the maximum number of records to deliver together with this range. A record that crashes its consumer must
 * not use up the attempts of other records in the same delivery. Once a record has used half of its attempts, each
 * further attempt delivers half as many records as the previous one. The last attempt delivers a single record.
 */
export function recordsPerAttempt(range: RecordRange, deliveryLimit: number): number {
  if (range.deliveryCount < Math.max(2, Math.ceil(deliveryLimit / 2))) return Infinity
  if (range.deliveryCount >= deliveryLimit - 1) return 1
  return Math.max(1, Math.floor((range.lock?.records ?? sizeOf(range)) / 2))
}
