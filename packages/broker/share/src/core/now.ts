import type { Clock } from '@gregor/base'

/** Locks and pauses go by the monotonic clock, `deliver-at` and `expires-at` by the wall clock. */
export interface Now {
  readonly monotonicMs: number
  readonly wallMs: number
}

export const nowOf = (clock: Clock): Now => ({ monotonicMs: clock.monotonicMs(), wallMs: clock.wallMs() })
