import type { Session } from '@gregor/admin'
import { KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'

/** How long a request waits for a leader or a coordinator before it fails with 503. */
export const PATIENCE_MS = 15_000
export const RETRY_PAUSE_MS = 100

/** Repeats Kafka requests while a leader or a coordinator changes. */
export async function retrying<Value>(
  { clock, pause, stopping }: Session,
  attempt: () => Promise<Value>
): Promise<Value> {
  const deadline = clock.monotonicMs() + PATIENCE_MS
  for (;;) {
    try {
      return await attempt()
    } catch (error) {
      const passes = error instanceof KafkaError && (error.retriable || error.code === ErrorCode.STALE_MEMBER_EPOCH)
      if (!passes || stopping.aborted || clock.monotonicMs() > deadline) throw error
    }
    await pause(RETRY_PAUSE_MS)
  }
}
