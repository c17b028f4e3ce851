import { type BrokerConfigSources, ConfigResourceType, resolveTopicEntry, topicKeys } from '@gregor/config'
import type { MetadataImage, TopicImage } from '../types.ts'

export type ConfigTexts = Readonly<Record<string, string>>

/** All that is needed besides its objects to make a tiered topic anew. */
export interface TopicManifest {
  readonly name: string
  readonly partitions: number
  readonly replicationFactor: number
  readonly configs: ConfigTexts
  /** How long it keeps records by the brokers' defaults, which may be others when it comes back. */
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

/** The configs of retention that a topic with `configs` takes from the brokers. */
export function inheritedRetention(configs: ConfigTexts, sources: BrokerConfigSources): ConfigTexts {
  return Object.fromEntries(
    retentionKeys
      .filter((name) => configs[name] === undefined)
      .map((name) => [name, resolveTopicEntry(topicKeys[name], new Map(), sources).value ?? ''])
  )
}
