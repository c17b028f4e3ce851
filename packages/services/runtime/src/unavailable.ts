import { pause } from '@gregor/base'
import { KafkaError, retry } from '@gregor/client'
import type { ServiceNode } from './service-node.ts'

/** How long a request waits for a leader or coordinator before it fails with 503. */
export const RETRY_TIMEOUT_MS = 15_000

/** The leader is unreachable or has changed. It is safe to retry. */
export class Unavailable extends Error {
  override readonly name = 'Unavailable'
}

/** Rethrows the failure of a Kafka request as `Unavailable`, and any other error unchanged. */
export function throwUnavailable(cause: unknown): never {
  throw cause instanceof KafkaError ? new Unavailable(cause.message, { cause }) : cause
}

/** Repeats `attempt` during an election, so that clients do not notice a failover. */
export function retryUnavailable<Value>(
  { clock, scheduler, stopping }: Pick<ServiceNode, 'clock' | 'scheduler' | 'stopping'>,
  attempt: () => Promise<Value>
): Promise<Value> {
  const context = { clock, stopping, retryTimeoutMs: RETRY_TIMEOUT_MS, pause: (ms: number) => pause(scheduler, ms) }
  return retry(context, attempt, { retryIf: (error) => error instanceof Unavailable })
}
