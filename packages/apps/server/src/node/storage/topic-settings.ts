import type { BrokerId } from '@gregor/base'
import {
  type BrokerConfig,
  ConfigResourceType,
  brokerConfigSources,
  brokerValues,
  oncePerOverrides,
  resolveTopicConfig
} from '@gregor/config'
import type { LogConfig } from '@gregor/log'
import type { MetadataImage } from '@gregor/metadata'

/** Returns a topic's effective log config. Topics with the same overrides share one object. */
export function topicSettings(options: {
  readonly image: MetadataImage
  readonly nodeId: BrokerId
  readonly config: BrokerConfig
}): (topic: string) => LogConfig {
  const { image, nodeId, config } = options
  let sources = brokerConfigSources(image, nodeId, config)
  const resolver = (): ((overrides: ReadonlyMap<string, string>) => LogConfig) =>
    oncePerOverrides((overrides) => ({
      ...resolveTopicConfig(overrides, sources),
      'producer.id.expiration.ms': brokerValues(image, nodeId, config)['producer.id.expiration.ms']
    }))
  let settingsOf = resolver()
  return (topic) => {
    const now = brokerConfigSources(image, nodeId, config)
    // The whole map is replaced whenever an override changes, so comparing references is enough.
    const isOverridden = now.dynamic !== sources.dynamic || now.dynamicDefault !== sources.dynamicDefault
    if (isOverridden || now.static.get('min.insync.racks') !== sources.static.get('min.insync.racks'))
      settingsOf = resolver()
    sources = now
    return settingsOf(image.configOverrides(ConfigResourceType.topic, topic))
  }
}
