import { KafkaError } from './errors.ts'
import type { ClientContext } from './context.ts'
import { COORDINATOR_PATIENCE_MS, RETRY_PAUSE_MS } from './coordinator-link.ts'

/** Repeats requests while a coordinator or a leader is not ready, as in a cluster whose internal topics are just being made. */
export async function patiently<Answer>(
  { clock, pause, stopping }: Pick<ClientContext, 'clock' | 'pause' | 'stopping'>,
  ask: () => Promise<Answer>
): Promise<Answer> {
  const endMs = clock.monotonicMs() + COORDINATOR_PATIENCE_MS
  for (;;) {
    try {
      return await ask()
    } catch (error) {
      // Without a code, no broker was reached: the user is told at once.
      const passes = error instanceof KafkaError && error.code !== undefined && error.retriable
      if (!passes || stopping.aborted || clock.monotonicMs() > endMs) throw error
    }
    await pause(RETRY_PAUSE_MS)
  }
}
