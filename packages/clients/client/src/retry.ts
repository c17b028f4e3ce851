import type { ClientContext } from './context.ts'
import { ClusterUnreachableError, KafkaError } from './errors.ts'

export const RETRY_BACKOFF_MS = 100
const DEFAULT_TIMEOUT_MS = 30_000

/** Pass this signal for work that must finish after the caller has stopped, such as a final commit. */
export const neverAborted: AbortSignal = new AbortController().signal

export type RetryContext = Pick<ClientContext, 'clock' | 'pause' | 'stopping' | 'retryTimeoutMs'>

export interface RetryOptions {
  /** Cancels the retries. Defaults to the context's `stopping` signal. */
  readonly signal?: AbortSignal | undefined
  /** Defaults to `isTransient`. */
  readonly retryIf?: (error: unknown) => boolean
}

/** If no broker is reachable, the address is probably wrong or the cluster is down, so fail fast. */
export const isTransient = (error: unknown): error is KafkaError =>
  error instanceof KafkaError && error.retriable && !(error instanceof ClusterUnreachableError)

export const retryTimeoutMsOf = (context: Pick<RetryContext, 'retryTimeoutMs'>): number =>
  context.retryTimeoutMs ?? DEFAULT_TIMEOUT_MS

/** Retries while a leader or coordinator is unavailable. Throws the last error when the timeout expires. */
export async function retry<Value>(
  context: RetryContext,
  attempt: () => Promise<Value>,
  { signal = context.stopping, retryIf = isTransient }: RetryOptions = {}
): Promise<Value> {
  const deadlineMs = context.clock.monotonicMs() + retryTimeoutMsOf(context)
  for (;;) {
    try {
      return await attempt()
    } catch (error) {
      if (!retryIf(error) || context.clock.monotonicMs() > deadlineMs) throw error
      await context.pause(RETRY_BACKOFF_MS, signal)
      if (signal.aborted) throw error
    }
  }
}
