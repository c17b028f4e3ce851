import type { Clock } from '@gregor/base'

/** Locks and backoffs use the monotonic clock. `deliver-at` and `expires-at` use the wall clock. */
export interface Now {
  readonly monotonicMs: number
  readonly wallMs: number
}

export const nowOf = (clock: Clock): Now => ({ monotonicMs: clock.monotonicMs(), wallMs: clock.wallMs() })
