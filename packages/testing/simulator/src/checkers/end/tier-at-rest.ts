import type { MetadataDelta } from '@gregor/metadata'
import type { TierReport } from '@gregor/tier'
import { type BucketChange, type Checker, type ObservedCluster, type ObservedNode, Violation } from '../../types.ts'
import { keyOf } from '../partitions/histories.ts'
import { coveredFrom, segmentOf } from '../segment-objects.ts'
import { eventually } from './eventually.ts'

/** A re-elected leader may learn of its new epoch up to this long after the first node does. */
const HANDOVER_MS = 500

/**
 * O4: after the faults end, the bucket has all closed segments from the log start onward. O5: the bucket has no
 * segments below the log start offset.
 */
export class TierAtRest implements Checker {
  readonly #cluster: ObservedCluster
  /** Maps each existing object's key to the upload that created the object. */
  readonly #arrivals = new Map<string, BucketChange>()
  /** Each partition's latest leader epoch, and the earliest time at which any node knew that epoch. */
  readonly #leaderships = new Map<string, { readonly epoch: number; readonly sinceMs: number }>()

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster
  }

  applied(_: ObservedNode, { partitions }: MetadataDelta): void {
    for (const { after } of partitions) {
      const key = keyOf(after.topicId, after.partition)
      if (after.leaderEpoch <= (this.#leaderships.get(key)?.epoch ?? -1)) continue
      this.#leaderships.set(key, { epoch: after.leaderEpoch, sinceMs: this.#cluster.nowMs })
    }
  }

  bucketChanged(change: BucketChange): void {
    if (change.bytes === undefined) this.#arrivals.delete(change.key)
    else this.#arrivals.set(change.key, change)
  }

  atEnd(): Promise<void> {
    return eventually(this.#cluster, async () => {
      for (const node of this.#cluster.nodes) {
        for (const report of node.running?.tier?.reports() ?? []) await this.#check(node, report)
      }
    })
  }

  async #check({ id, running }: ObservedNode, { topic, topicId, partition, problems }: TierReport): Promise<void> {
    const name = `${topic}-${partition}, led by node ${id},`
    const key = keyOf(topicId, partition)
    const log = running!.logs.get(topicId, partition)!
    const problem = problems.find(({ activity }) => activity !== 'read')
    if (problem !== undefined) throw new Violation('O4', `${name} cannot ${problem.activity}: ${problem.message}`)
    const closed = (await log.tier.segments())
      .slice(0, -1)
      .findLast(({ endOffset }) => endOffset <= log.lastStableOffset)
    const objects = [...this.#arrivals.keys()].flatMap((one) => segmentOf(one) ?? [])
    const own = objects.filter(({ partitionKey }) => partitionKey === key)
    const firstMissing = coveredFrom(own, log.logStartOffset)
    if (firstMissing < Math.max(closed?.endOffset ?? 0, log.localStartOffset))
      throw new Violation('O4', `${name} has not uploaded offset ${firstMissing}`)
    const left = own.find((object) => object.endOffset <= log.logStartOffset && this.#isKnown(object.key, key, id))
    if (left !== undefined)
      throw new Violation('O5', `${name} starts at ${log.logStartOffset}, but the bucket still has ${left.key}`)
  }

  /**
   * Whether the leader must know about the object. A leader can discover other objects only by listing the bucket. That
   * listing happens after 15 minutes, which is longer than a simulation run.
   */
  #isKnown(objectKey: string, partitionKey: string, leaderId: number): boolean {
    const { nodeId, sentMs, arrivedMs, isLate } = this.#arrivals.get(objectKey)!
    const sinceMs = this.#leaderships.get(partitionKey)?.sinceMs ?? 0
    return arrivedMs < sinceMs || (nodeId === leaderId && sentMs >= sinceMs + HANDOVER_MS && !isLate)
  }
}
