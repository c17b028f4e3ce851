import type { Clock } from './ports.ts'

/**
 * Returns the milliseconds until the next tick, which is the next multiple of `everyMs` on the wall clock. Periodic
 * background work runs on ticks, so a node wakes up only once for all of that work. Messages between nodes also arrive
 * while the nodes are awake. The result is between 0.5 and 1.5 times `everyMs`, so a timer cannot fire twice for the
 * same tick, even if it fires early. A clock jump only shifts the ticks.
 */
export function untilNextTick(clock: Clock, everyMs: number): number {
  const delayMs = everyMs - (clock.wallMs() % everyMs)
  return delayMs < everyMs / 2 ? delayMs + everyMs : delayMs
}
