import type { Clock, Scheduler } from '@gregor/base'
import { HttpError, pause } from '@gregor/http'
import { errors } from '../core/errors.ts'
import { schemasTopic, Unavailable } from './schemas-log.ts'

export interface Time {
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly stopping: AbortSignal
}

/** Long enough for an election. */
const PATIENCE_MS = 15_000
const AGAIN_MS = 100

/** Repeats `attempt` while the leader is unavailable, so that clients need not notice a failover. */
export async function patiently<Value>(time: Time, attempt: () => Promise<Value>): Promise<Value> {
  const deadlineMs = time.clock.monotonicMs() + PATIENCE_MS
  for (;;) {
    try {
      return await attempt()
    } catch (error) {
      if (!(error instanceof Unavailable)) throw error
      if (time.stopping.aborted || time.clock.monotonicMs() > deadlineMs) {
        if (error.cause instanceof HttpError) throw error.cause
        throw errors.noLeader(
          `Topic ${schemasTopic} is not available: ${error.message}. Try again, or run \`gregor doctor\`.`
        )
      }
    }
    await pause(time.scheduler, AGAIN_MS)
  }
}
