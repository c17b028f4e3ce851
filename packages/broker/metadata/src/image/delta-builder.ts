import { type BrokerId, entryOf, type TopicId } from '@gregor/base'
import type { MetadataDelta, PartitionImage, TopicImage } from '../types.ts'

interface PartitionChange {
  readonly before: PartitionImage | undefined
  after: PartitionImage
}

/**
 * Collects the changes that a batch of records makes. Each object appears once, with its state before and after the
 * batch.
 */
export class DeltaBuilder {
  readonly #partitions = new Map<TopicId, Map<number, PartitionChange>>()
  readonly #removedTopics = new Map<TopicId, TopicImage>()
  readonly #brokers = new Set<BrokerId>()
  readonly #configs = new Map<string, { readonly type: number; readonly name: string }>()
  readonly #quorumMembers = new Set<BrokerId>()
  #clusterIdSet = false
  #aclsChanged = false

  partition(before: PartitionImage | undefined, after: PartitionImage): void {
    const changes = entryOf(this.#partitions, after.topicId, () => new Map<number, PartitionChange>())
    const earlier = changes.get(after.partition)
    if (earlier === undefined) changes.set(after.partition, { before, after })
    else earlier.after = after
  }

  /** Omit a topic that was created in the same batch, because it was never visible. */
  removedTopic(topic: TopicImage): void {
    const changes = this.#partitions.get(topic.id)
    this.#partitions.delete(topic.id)
    const created = changes?.get(0)
    if (created !== undefined && created.before === undefined) return
    this.#removedTopics.set(topic.id, topic)
  }

  broker(id: BrokerId): void {
    this.#brokers.add(id)
  }

  config(type: number, name: string): void {
    this.#configs.set(`${type} ${name}`, { type, name })
  }

  hasConfig(type: number, name: string): boolean {
    return this.#configs.has(`${type} ${name}`)
  }

  clusterId(): void {
    this.#clusterIdSet = true
  }

  quorumMember(id: BrokerId): void {
    this.#quorumMembers.add(id)
  }

  acls(): void {
    this.#aclsChanged = true
  }

  build(): MetadataDelta {
    return {
      partitions: [...this.#partitions.values()].flatMap((changes) => [...changes.values()]),
      removedTopics: [...this.#removedTopics.values()],
      brokers: [...this.#brokers],
      configs: [...this.#configs.values()],
      clusterIdSet: this.#clusterIdSet,
      quorumMembers: [...this.#quorumMembers],
      aclsChanged: this.#aclsChanged
    }
  }
}
