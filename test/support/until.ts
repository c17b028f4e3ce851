import { setTimeout as pause } from 'node:timers/promises'

/**
 * Waits until `condition` returns a truthy value, and returns that value. On timeout, throws an error that includes
 * `what`.
 */
export async function until<Value>(
  what: string,
  condition: () => Promise<Value> | Value,
  timeoutMs = 30_000
): Promise<NonNullable<Value>> {
  const deadline = performance.now() + timeoutMs
  for (;;) {
    const value = await condition()
    if (value) return value
    if (performance.now() > deadline) throw new Error(`gave up after ${timeoutMs} ms waiting until ${what}`)
    await pause(25)
  }
}
