import { type BrokerConfigSources, ConfigResourceType, resolveTopicEntry, topicKeys } from '@gregor/config'
import type { MetadataImage, TopicImage } from '../types.ts'

export type ConfigTexts = Readonly<Record<string, string>>

/** Everything that is needed to recreate a tiered topic, except for the objects in the bucket. */
export interface TopicManifest {
  readonly name: string
  readonly partitions: number
  readonly replicationFactor: number
  readonly configs: ConfigTexts
  /** The retention settings that the topic inherits. The broker defaults may change before the topic is restored. */
  readonly inherited: ConfigTexts
}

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
