import type { PartitionIndex, TopicId } from '@gregor/base'
import type { Reassignment, ReassignmentRecord } from '../reassignment.ts'

/** The partitions that are being reassigned. This state is rare, so it is not stored with every partition. */
export class Reassignments {
  readonly #byTopic = new Map<TopicId, Map<PartitionIndex, Reassignment>>()

  get all(): ReadonlyMap<TopicId, ReadonlyMap<PartitionIndex, Reassignment>> {
    return this.#byTopic
  }

  apply({ topicId, partition, reassignment }: ReassignmentRecord): void {
    const moving = this.#byTopic.get(topicId)
    if (reassignment !== undefined) {
      if (moving === undefined) this.#byTopic.set(topicId, new Map([[partition, reassignment]]))
      else moving.set(partition, reassignment)
    } else if (moving?.delete(partition) === true && moving.size === 0) this.#byTopic.delete(topicId)
  }

  removeTopic(topicId: TopicId): void {
    this.#byTopic.delete(topicId)
  }
}
