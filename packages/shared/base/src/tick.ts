import type { Clock } from './ports.ts'

/**
 * How long to wait for the next beat, in ms: the next multiple of `everyMs` of the wall clock. Periodic work that nobody waits
 * for runs on beats, so that a node wakes up once for all of it, and messages between nodes arrive while they are awake. The
 * result is between half of `everyMs` and one and a half, so that a timer that fires early does not fire twice. A jump of the
 * clock only shifts the beat.
 */
export function untilNextTick(clock: Clock, everyMs: number): number {
  const delayMs = everyMs - (clock.wallMs() % everyMs)
  return delayMs < everyMs / 2 ? delayMs + everyMs : delayMs
}
