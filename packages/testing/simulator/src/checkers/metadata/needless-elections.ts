import { NO_BROKER } from '@gregor/base'
import type { MetadataDelta, MetadataImage } from '@gregor/metadata'
import type { RaftMessage } from 'raft-ts'
import { type Checker, type ObservedCluster, type ObservedNode, Violation } from '../../types.ts'

/** E1: if slow processes are the only fault, no partition changes its leader and no controller election starts. */
export class NeedlessElections implements Checker {
  readonly #cluster: ObservedCluster

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster
  }

  raftSent({ id }: ObservedNode, { type, term }: RaftMessage): void {
    if (!this.#cluster.onlySlow || type !== 'vote') return
    throw new Violation(
      'E1',
      `node ${id} started a controller election in term ${term}, although the current controller was only slow`
    )
  }

  applied(_node: ObservedNode, { partitions }: MetadataDelta, _image: MetadataImage): void {
    if (!this.#cluster.onlySlow) return
    for (const { before, after } of partitions) {
      if (before === undefined || before.leader === NO_BROKER || before.leader === after.leader) continue
      const { topic, partition, leaderEpoch } = after
      const leaders = `from ${before.leader} to ${after.leader} in epoch ${leaderEpoch}`
      throw new Violation('E1', `${topic}-${partition} moved ${leaders}, although its leader was only slow`)
    }
  }
}
