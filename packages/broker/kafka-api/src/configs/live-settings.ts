import type { BrokerId } from '@gregor/base'
import {
  brokerValues,
  ConfigResourceType,
  ownListenerValues,
  type BrokerConfig,
  type BrokerConfigValues
} from '@gregor/config'
import type { MetadataImage } from '@gregor/metadata'
import type { MetadataSource } from '../ports.ts'

interface Options {
  readonly nodeId: BrokerId
  readonly config: BrokerConfig
  readonly metadata: MetadataSource
}

/** The current settings of this broker, including dynamic ones. */
export const liveSettings = ({ nodeId, config, metadata }: Options): (() => BrokerConfigValues) =>
  live(metadata, (image) => brokerValues(image, nodeId, config))

/** Returns only the settings that are overridden for one listener. */
export const liveListenerSettings = (
  { nodeId, config, metadata }: Options,
  listener: string
): (() => Partial<BrokerConfigValues>) =>
  live(metadata, (image) => ownListenerValues(image, { broker: nodeId, config, listener }))

/** Returns a getter that caches the values and re-reads them whenever they may have changed. */
function live<Values>(metadata: MetadataSource, read: (image: MetadataImage) => Values): () => Values {
  let values = read(metadata.image)
  metadata.onDelta(({ configs }, image) => {
    if (configs.some(({ type }) => type === ConfigResourceType.broker)) values = read(image)
  })
  return () => values
}
