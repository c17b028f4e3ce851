import { brokerConfigSources, ConfigResourceType, oncePerOverrides, resolveTopicConfig } from '@gregor/config'
import type { HttpNode } from '@gregor/http'
import { type PartitionImage, requiredReplicas } from '@gregor/metadata'

export type Health = 'offline' | 'underMinIsr' | 'underReplicated' | 'inSync'

type Node = Pick<HttpNode, 'metadata' | 'nodeId' | 'config'>

/** The `min.insync.replicas` of each topic, for one pass over the metadata. */
export function minIsrOf({ metadata: { image }, nodeId, config }: Node): (topic: string) => number {
  const sources = brokerConfigSources(image, nodeId, config)
  const resolve = oncePerOverrides((overrides) => resolveTopicConfig(overrides, sources))
  return (topic) => resolve(image.configOverrides(ConfigResourceType.topic, topic))['min.insync.replicas']
}

/** Every page judges partitions by this, so their counts agree. Replicas that a move adds are not missed. */
export function healthOf(node: Node): (partition: PartitionImage) => Health {
  const minIsr = minIsrOf(node)
  return (partition) => {
    if (partition.leader < 0) return 'offline'
    if (partition.isr.length >= requiredReplicas(node.metadata.image, partition)) return 'inSync'
    return partition.isr.length < minIsr(partition.topic) ? 'underMinIsr' : 'underReplicated'
  }
}
