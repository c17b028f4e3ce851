import type { ShareGroupConfig } from '@gregor/config'
import { type RecordRange, sizeOf } from './record-range.ts'

const JITTER = 0.2
/** Multiples of it, without their whole part, lie evenly between 0 and 1. */
const GOLDEN_RATIO = 0.618_033_988_749_895

/** The pause before the next try of a range. It varies with the offset, so that records which failed together spread out. */
export function backoffMs({ firstOffset, deliveryCount }: RecordRange, config: ShareGroupConfig): number {
  const factor = { none: 0, fixed: 1, linear: deliveryCount, exponential: 2 ** (deliveryCount - 1) }[
    config['share.release.backoff.mode']
  ]
  const longestMs = config['share.release.backoff.max.ms']
  const pauseMs = Math.min(longestMs, config['share.release.backoff.ms'] * (factor ?? 0))
  const spread = (((firstOffset + deliveryCount) * GOLDEN_RATIO) % 1) * 2 - 1
  return Math.min(longestMs, pauseMs * (1 + JITTER * spread))
}

/**
 * With how many records a range may be delivered. One record that makes its worker crash must not use up the deliveries of all
 * that came with it: from half of the limit on, each try has half as many records, and the last one is alone.
 */
export function recordsPerAttempt(range: RecordRange, deliveryLimit: number): number {
  if (range.deliveryCount < Math.max(2, Math.ceil(deliveryLimit / 2))) return Infinity
  if (range.deliveryCount >= deliveryLimit - 1) return 1
  return Math.max(1, Math.floor((range.lock?.records ?? sizeOf(range)) / 2))
}
