import { setTimeout as pause } from 'node:timers/promises'

const PAUSE_MS_MIN = 25
const PAUSE_MS_MAX = 250

/**
 * Waits until `condition` returns a truthy value, and returns that value. On timeout, throws an error that includes
 * `what`. An asynchronous condition usually sends requests to a broker, so it is checked less often as the wait grows.
 */
export async function until<Value>(
  what: string,
  condition: () => Promise<Value> | Value,
  timeoutMs = 30_000
): Promise<NonNullable<Value>> {
  const startMs = performance.now()
  for (;;) {
    const result = condition()
    const value = await result
    if (value) return value
    const waitedMs = performance.now() - startMs
    if (waitedMs > timeoutMs) throw new Error(`gave up after ${timeoutMs} ms waiting until ${what}`)
    await pause(Math.max(PAUSE_MS_MIN, result === value ? 0 : Math.min(PAUSE_MS_MAX, waitedMs / 20)))
  }
}
