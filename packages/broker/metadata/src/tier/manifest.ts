import { type BrokerConfigSources, ConfigResourceType, resolveTopicEntry, topicKeys } from '@gregor/config'
import type { MetadataImage, TopicImage } from '../types.ts'
import type { ConfigTexts, TopicManifest } from './types.ts'

const retentionKeys = [
  'cleanup.policy',
  'retention.ms',
  'retention.bytes',
  'local.retention.ms',
  'local.retention.bytes'
] as const

export function isTieredTopic(image: Pick<MetadataImage, 'configOverrides'>, name: string): boolean {
  return image.configOverrides(ConfigResourceType.topic, name).get('remote.storage.enable') === 'true'
}

export function manifestOf(image: MetadataImage, topic: TopicImage, sources: BrokerConfigSources): TopicManifest {
  const { id, name, partitions } = topic
  const { partition, replicas } = partitions[0]!
  const configs = Object.fromEntries(image.configOverrides(ConfigResourceType.topic, name))
  return {
    name,
    partitions: partitions.length,
    replicationFactor: (image.reassignment(id, partition)?.target ?? replicas).length,
    configs,
    inherited: inheritedRetention(configs, sources)
  }
}

/** Returns the retention settings that a topic with `configs` inherits from the brokers. */
export function inheritedRetention(configs: ConfigTexts, sources: BrokerConfigSources): ConfigTexts {
  return Object.fromEntries(
    retentionKeys
      .filter((name) => configs[name] === undefined)
      .map((name) => [name, resolveTopicEntry(topicKeys[name], new Map(), sources).value ?? ''])
  )
}
