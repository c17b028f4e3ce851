import { unlessFailed } from '@gregor/client'
import type { Session } from '../session.ts'
import { knownBroker } from './known.ts'
import { poll } from './poll.ts'

/** Longer than the default of `broker.session.timeout.ms`. */
const FENCING_WAIT_MS = 10_000

/**
 * A broker that has just stopped counts as running until the controller fences it. This function waits for the fencing,
 * unless the broker still accepts connections. Returns whether the broker is fenced.
 */
export async function awaitFencing(session: Session, id: number): Promise<boolean> {
  const { cluster } = session
  if ((await unlessFailed(cluster.broker(id))) !== undefined) return false
  const broker = await poll(session, {
    timeoutMs: FENCING_WAIT_MS,
    read: () => knownBroker(cluster, id),
    isDone: ({ fenced }) => fenced
  })
  return broker.fenced
}
