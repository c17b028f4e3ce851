import { setTimeout as pause } from 'node:timers/promises'

const SECONDS_MAX = 120

/** Retries `attempt` until it resolves with a truthy value. Errors are ignored. Rejects after two minutes. */
export async function eventually(attempt) {
  let reason = 'the condition was never true'
  for (const deadline = performance.now() + SECONDS_MAX * 1000; performance.now() < deadline; await pause(10)) {
    try {
      if (await attempt()) return
    } catch (error) {
      reason = error.message
    }
  }
  throw new Error(`timed out after ${SECONDS_MAX} s: ${reason}`)
}
