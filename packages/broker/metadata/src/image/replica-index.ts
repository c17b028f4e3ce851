import { type BrokerId, entryOf, type PartitionIndex, type TopicId } from '@gregor/base'
import { sameBrokers } from '../same-brokers.ts'
import type { PartitionImage } from '../types.ts'

type PartitionsByTopic = Map<TopicId, Set<PartitionIndex>>

/** Indexes partitions by broker, so that fencing a broker does not scan all topics. */
export class ReplicaIndex {
  #byBroker = new Map<BrokerId, PartitionsByTopic>()
  /** The brokers whose entries are shared with a clone. Such an entry is copied before it is changed. */
  #shared = new Set<BrokerId>()

  clone(): ReplicaIndex {
    const copy = new ReplicaIndex()
    copy.#byBroker = new Map(this.#byBroker)
    copy.#shared = new Set(this.#byBroker.keys())
    this.#shared = new Set(this.#byBroker.keys())
    return copy
  }

  update(before: PartitionImage | undefined, after: PartitionImage): void {
    if (before !== undefined) {
      if (sameBrokers(before.replicas, after.replicas)) return
      this.remove(before)
    }
    for (const broker of after.replicas) this.#partitionsOf(broker, after.topicId).add(after.partition)
  }

  remove(partition: PartitionImage): void {
    for (const broker of partition.replicas) {
      const topics = this.#writable(broker)
      const partitions = topics.get(partition.topicId)
      partitions?.delete(partition.partition)
      if (partitions?.size === 0) topics.delete(partition.topicId)
      if (topics.size === 0) this.#byBroker.delete(broker)
    }
  }

  *of(broker: BrokerId): Generator<readonly [TopicId, PartitionIndex]> {
    for (const [topicId, partitions] of this.#byBroker.get(broker) ?? []) {
      for (const partition of partitions) yield [topicId, partition]
    }
  }

  #partitionsOf(broker: BrokerId, topicId: TopicId): Set<PartitionIndex> {
    return entryOf(this.#writable(broker), topicId, () => new Set())
  }

  #writable(broker: BrokerId): PartitionsByTopic {
    const topics = entryOf(this.#byBroker, broker, (): PartitionsByTopic => new Map())
    if (!this.#shared.delete(broker)) return topics
    const copy = new Map(Array.from(topics, ([topicId, partitions]) => [topicId, new Set(partitions)]))
    this.#byBroker.set(broker, copy)
    return copy
  }
}
