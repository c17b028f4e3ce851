import type { BrokerId } from '@gregor/base'
import { ConfigResourceType, type ConfigurationsImage } from './configurations-image.ts'
import type { BrokerConfig } from './broker-config.ts'

/** Kafka's ConfigSource codes, which DescribeConfigs uses to report where a value comes from. */
export const ConfigSource = {
  topic: 1,
  dynamicBroker: 2,
  dynamicDefaultBroker: 3,
  staticBroker: 4,
  default: 5,
  brokerLogger: 6,
  clientMetrics: 7,
  group: 8
} as const
export type ConfigSource = (typeof ConfigSource)[keyof typeof ConfigSource]

/** The sources of a broker's config values, most specific first. */
export interface BrokerConfigSources {
  readonly dynamic: ReadonlyMap<string, string>
  readonly dynamicDefault: ReadonlyMap<string, string>
  readonly static: ReadonlyMap<string, string>
}

/** Returns the sources for `broker`: its own dynamic values, the cluster-wide dynamic values, and its config file. */
export function brokerConfigSources(
  image: ConfigurationsImage,
  broker: BrokerId,
  config: BrokerConfig
): BrokerConfigSources {
  return {
    dynamic: image.configOverrides(ConfigResourceType.broker, String(broker)),
    dynamicDefault: image.configOverrides(ConfigResourceType.broker, ''),
    static: withSharedDefault(config.explicit, image)
  }
}

function withSharedDefault(file: ReadonlyMap<string, string>, image: ConfigurationsImage): ReadonlyMap<string, string> {
  const key = 'min.insync.racks'
  const shared = image.sharedMinInsyncRacks.get()
  if ((shared ?? '1') === (file.get(key) ?? '1')) return file
  const values = new Map(file)
  if (shared === undefined) values.delete(key)
  else values.set(key, shared)
  return values
}
