import { type Clock, pause, type Scheduler } from '@gregor/base'
import { retry } from '@gregor/client'
import { HttpError, RETRY_TIMEOUT_MS } from '@gregor/http'
import { errors } from '../core/errors.ts'
import { schemasTopic, Unavailable } from './schemas-log.ts'

export interface Time {
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly stopping: AbortSignal
}

/** Retries `attempt` while the leader is unavailable, so that clients do not notice a failover. */
export async function retryUnavailable<Value>(time: Time, attempt: () => Promise<Value>): Promise<Value> {
  const { clock, scheduler, stopping } = time
  const context = { clock, stopping, retryTimeoutMs: RETRY_TIMEOUT_MS, pause: (ms: number) => pause(scheduler, ms) }
  try {
    return await retry(context, attempt, { retryIf: (error) => error instanceof Unavailable })
  } catch (error) {
    if (!(error instanceof Unavailable)) throw error
    if (error.cause instanceof HttpError) throw error.cause
    throw errors.noLeader(
      `Topic ${schemasTopic} is not available: ${error.message}. Try again, or run \`gregor doctor\`.`
    )
  }
}
