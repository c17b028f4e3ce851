import { quorumState, type QuorumState } from '@gregor/admin/brokers'
import type { HttpNode, Part } from '@gregor/http'
import { asBroker } from '@gregor/runtime'
import { CachedValue } from '../vitals/cached-value.ts'
import type { LocalNode } from '../vitals/vitals.ts'
import type { QuorumView } from './responses.ts'
import { quorumView } from './view.ts'

/** The report is never cached, so that voter changes are visible immediately. */
export const leaderReport: Part<CachedValue<QuorumState>> = {
  open: (node) => new CachedValue(node, 0, () => asBroker(node, ({ cluster }) => quorumState(cluster)))
}

export async function readQuorum(node: HttpNode, local: LocalNode): Promise<QuorumView> {
  const report = local.knowsController() ? await node.part(leaderReport).get() : undefined
  // The leader may have been lost during the wait.
  return quorumView(node.metadata.image, local.knowsController() ? report?.value : undefined)
}
