// Timeouts for the SQL and connect suites. Tasks and queries run at a low priority, so a busy machine can make them
// twenty times slower. These timeouts only detect hangs.
import { until as untilWithin } from '../../support/until.ts'

/** The limit for one wait or one command. A failed job may back off for a whole minute before it restarts. */
export const WAIT_MS = 180_000
/** The limit for one test. It equals `testTimeout` of both suites in scripts/test.mjs. */
export const TEST_MS = 600_000
/** Broker settings for tests whose queries take more than a moment. */
export const patientQueries = { 'sql.query.timeout.ms': String(WAIT_MS) }

export function until<Value>(
  what: string,
  condition: () => Promise<Value> | Value,
  timeoutMs = WAIT_MS
): Promise<NonNullable<Value>> {
  return untilWithin<Value>(what, condition, timeoutMs)
}

/**
 * Repeats the assertions until they hold, and throws their last error on timeout. A single check of a job is not
 * enough, because its state is unknown and its lag is null whenever a process is slow to respond.
 */
export async function eventually(assert: () => Promise<void> | void): Promise<void> {
  let last: unknown
  const holds = async (): Promise<boolean> => {
    try {
      await assert()
      return true
    } catch (error) {
      last = error
      return false
    }
  }
  await until('the assertions hold', holds).catch(() => Promise.reject(last))
}
