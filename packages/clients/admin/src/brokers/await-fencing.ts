import { unlessFailed } from '@gregor/client'
import type { Session } from '../session.ts'
import { knownBroker } from './known.ts'

/** Longer than the default of `broker.session.timeout.ms`. */
const FENCING_WAIT_MS = 10_000
const POLL_MS = 100

/**
 * A broker that has just stopped counts as running until the controller fences it. This function waits for the fencing,
 * unless the broker still accepts connections. Returns whether the broker is fenced.
 */
export async function awaitFencing({ cluster, clock, pause, stopping }: Session, id: number): Promise<boolean> {
  if ((await unlessFailed(cluster.broker(id))) !== undefined) return false
  const deadlineMs = clock.monotonicMs() + FENCING_WAIT_MS
  while (!(await knownBroker(cluster, id)).fenced) {
    if (stopping.aborted || clock.monotonicMs() >= deadlineMs) return false
    await pause(POLL_MS)
  }
  return true
}
