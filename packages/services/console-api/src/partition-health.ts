import { type PartitionFacts, type PartitionHealth, partitionHealth } from '@gregor/admin/health'
import { brokerConfigSources, ConfigResourceType, oncePerOverrides, resolveTopicConfig } from '@gregor/config'
import type { HttpNode } from '@gregor/http'
import { type PartitionImage, requiredReplicas } from '@gregor/metadata'

type Node = Pick<HttpNode, 'metadata' | 'nodeId' | 'config'>

/** Looks up a topic's `min.insync.replicas`. Use the returned function for only one pass over the metadata. */
export function minIsrOf({ metadata: { image }, nodeId, config }: Node): (topic: string) => number {
  const sources = brokerConfigSources(image, nodeId, config)
  const resolve = oncePerOverrides((overrides) => resolveTopicConfig(overrides, sources))
  return (topic) => resolve(image.configOverrides(ConfigResourceType.topic, topic))['min.insync.replicas']
}

export function partitionFactsOf(node: Node): (partition: PartitionImage) => PartitionFacts {
  const minIsr = minIsrOf(node)
  return (image) => {
    const { topic, partition, leader, replicas, isr } = image
    const required = requiredReplicas(node.metadata.image, image)
    return { topic, partition, leader, replicas, isr, required, minIsr: minIsr(topic) }
  }
}

/** Classifies partitions in the same way as the health checks, so that all pages show the same counts. */
export function healthOf(node: Node): (partition: PartitionImage) => PartitionHealth {
  const factsOf = partitionFactsOf(node)
  return (partition) => partitionHealth(factsOf(partition))
}
