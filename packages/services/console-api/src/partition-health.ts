import { type PartitionFacts, type PartitionHealth, partitionHealth, withoutBrokers } from '@gregor/admin/health'
import { siteRuleOf, staying } from '@gregor/base'
import {
  brokerConfigSources,
  ConfigResourceType,
  oncePerOverrides,
  resolveTopicConfig,
  type TopicConfigValues
} from '@gregor/config'
import type { HttpNode, Part } from '@gregor/http'
import { type PartitionImage, requiredReplicas } from '@gregor/metadata'
import { CachedValue } from './vitals/cached-value.ts'
import { silentPeersOf } from './vitals/silent-peers.ts'
import type { LocalNode } from './vitals/vitals.ts'

type Node = Pick<HttpNode, 'metadata' | 'nodeId' | 'config'>

/** Looks up a topic's configs. Use the returned function for only one pass over the metadata. */
export function topicConfigsOf({ metadata: { image }, nodeId, config }: Node): (topic: string) => TopicConfigValues {
  const sources = brokerConfigSources(image, nodeId, config)
  const resolve = oncePerOverrides((overrides) => resolveTopicConfig(overrides, sources))
  return (topic) => resolve(image.configOverrides(ConfigResourceType.topic, topic))
}

export function partitionFactsOf(node: Node): (partition: PartitionImage) => PartitionFacts {
  const configsOf = topicConfigsOf(node)
  return (image) => {
    const { topic, partition, leader, replicas, isr } = image
    const required = requiredReplicas(node.metadata.image, image)
    const { 'min.insync.replicas': minIsr, 'min.insync.racks': minSites } = configsOf(topic)
    const placement = node.metadata.image.reassignment(image.topicId, partition) ?? staying(replicas)
    const sites = siteRuleOf(node.metadata.image, minSites, placement)
    return { topic, partition, leader, replicas, isr, required, minIsr, minSites, sites }
  }
}

const silentPeers: Part<CachedValue<number[]>> = {
  open: (node) => new CachedValue(node, 2000, () => silentPeersOf(node))
}

/** Returns the failed brokers that the metadata still lists as alive, because there is no controller to fence them. */
export async function unfencedFailures(node: HttpNode, local: LocalNode): Promise<readonly number[]> {
  return local.knowsController() ? [] : ((await node.part(silentPeers).get()).value ?? [])
}

/**
 * Classifies partitions in the same way as the health checks, so that all pages show the same counts. `failed` is the
 * result of `unfencedFailures`.
 */
export function healthOf(node: Node, failed: readonly number[]): (partition: PartitionImage) => PartitionHealth {
  const factsOf = partitionFactsOf(node)
  return (partition) => partitionHealth(withoutBrokers(failed, factsOf(partition), { hasController: false }))
}
