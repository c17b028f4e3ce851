import { type Address, Cluster, ifAllowed, unlessFailed } from '@gregor/client'
import { DescribeClusterApi } from '@gregor/protocol/messages/describe-cluster'
import type { Session } from '../session.ts'
import { quorumState } from './quorum-state.ts'

const WAIT_MS = 2000

/**
 * Returns the failed brokers that the metadata still lists as leaders and as in sync, because there is no controller to
 * fence them. The list is empty if the caller may not describe the quorum.
 */
export async function unfencedFailures(session: Session): Promise<number[]> {
  const { address } = await session.cluster.any()
  return (await succeeds(session, address, (own) => ifAllowed(quorumState(own)))) ? [] : silentBrokers(session)
}

/** Returns the partition as it will be once the failed brokers are fenced, but without a new leader. */
export const withoutFailed = <Partition extends { readonly leader: number; readonly isr: readonly number[] }>(
  partition: Partition,
  failed: readonly number[]
): Partition => ({
  ...partition,
  leader: failed.includes(partition.leader) ? -1 : partition.leader,
  isr: partition.isr.filter((id) => !failed.includes(id))
})

/** Returns the unfenced brokers that do not respond. */
export async function silentBrokers(session: Session): Promise<number[]> {
  const brokers = [...(await session.cluster.brokers()).values()]
  const ask = (own: Cluster) => own.request(DescribeClusterApi, { includeClusterAuthorizedOperations: false })
  const responded = await Promise.all(brokers.map((broker) => succeeds(session, broker, ask)))
  return brokers.filter((_, index) => !responded[index]).map(({ id }) => id)
}

/** Uses a connection of its own, because a request that waits for a controller would hold up the later ones. */
async function succeeds(session: Session, address: Address, ask: (own: Cluster) => Promise<unknown>): Promise<boolean> {
  const done = new AbortController()
  const own = new Cluster({ bootstrap: [address], dial: (to) => session.cluster.options.dial(to, done.signal) })
  try {
    const answered = unlessFailed(ask(own).then(() => true))
    return (await Promise.race([answered, session.pause(WAIT_MS, done.signal)])) === true
  } finally {
    done.abort()
    own.close()
  }
}
