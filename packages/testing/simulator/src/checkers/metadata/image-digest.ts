import type { BrokerId } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import type { BrokerRegistration, MetadataDelta, MetadataImage, PartitionImage, TopicImage } from '@gregor/metadata'
import { digestOfText } from '../digest.ts'

const TOPIC_RESOURCE = ConfigResourceType.topic

/**
 * An incremental hash of a metadata image. It is the sum of the hashes of the image's parts, so their order does not
 * matter. Applying a delta rehashes only the parts that the delta changes.
 */
export class ImageDigest {
  readonly #parts = new Map<string, number>()
  #sum = 0

  constructor(image: MetadataImage) {
    this.#put('cluster', digestOfText(image.clusterId ?? ''))
    for (const id of image.brokers.keys()) this.#putBroker(image, id)
    for (const { partitions } of image.topics.values())
      for (const partition of partitions) this.#putPartition(partition)
    for (const { name } of image.topics.values()) this.#putConfig(image, TOPIC_RESOURCE, name)
    this.#putAcls(image)
  }

  get value(): number {
    return this.#sum
  }

  apply(delta: MetadataDelta, image: MetadataImage): void {
    if (delta.clusterIdSet) this.#put('cluster', digestOfText(image.clusterId ?? ''))
    for (const topic of delta.removedTopics) this.#remove(topic)
    for (const { after } of delta.partitions) this.#putPartition(after)
    for (const id of delta.brokers) this.#putBroker(image, id)
    // Broker configs are compared only at the end, because an image cannot list which brokers have configs.
    for (const { type, name } of delta.configs) if (type === TOPIC_RESOURCE) this.#putConfig(image, type, name)
    if (delta.aclsChanged) this.#putAcls(image)
  }

  #remove({ name, partitions, id }: TopicImage): void {
    for (const { partition } of partitions) this.#put(`p ${id} ${partition}`, 0)
    this.#put(`c ${TOPIC_RESOURCE} ${name}`, 0)
  }

  #putPartition(partition: PartitionImage): void {
    this.#put(`p ${partition.topicId} ${partition.partition}`, digestOfText(textOfPartition(partition)))
  }

  #putBroker(image: MetadataImage, id: BrokerId): void {
    const broker = image.brokers.get(id)
    this.#put(`b ${id}`, broker === undefined ? 0 : digestOfText(textOfBroker(broker)))
  }

  #putConfig(image: MetadataImage, type: number, name: string): void {
    const values = [...image.configOverrides(type, name)].map(([key, value]) => `${key}=${value}`).sort()
    this.#put(`c ${type} ${name}`, values.length === 0 ? 0 : digestOfText(values.join('\n')))
  }

  #putAcls({ acls }: MetadataImage): void {
    this.#put('acls', acls.size === 0 ? 0 : digestOfText([...acls.keys()].sort().join('\n')))
  }

  #put(key: string, digest: number): void {
    // Keys are mixed into the hash, so that the sum changes if two parts swap their states.
    const part = digest === 0 ? 0 : digestOfText(key, digest)
    this.#sum = (this.#sum + part - (this.#parts.get(key) ?? 0) + 2 ** 32) % 2 ** 32
    if (part === 0) this.#parts.delete(key)
    else this.#parts.set(key, part)
  }
}

function textOfPartition({ topic, replicas, isr, elr, lastKnownElr, ...state }: PartitionImage): string {
  const members = `${replicas.join()};${isr.join()};${elr.join()};${lastKnownElr.join()}`
  return `${topic};${members};${state.leader};${state.leaderEpoch};${state.partitionEpoch}`
}

function textOfBroker({ incarnationId, epoch, fenced, inControlledShutdown }: BrokerRegistration): string {
  return `${incarnationId};${epoch};${fenced};${inControlledShutdown}`
}
