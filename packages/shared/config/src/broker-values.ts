import type { BrokerId } from '@gregor/base'
import type { ConfigKey } from './config-key.ts'
import { parseConfigValue } from './config-value.ts'
import type { ConfigurationsImage } from './configurations-image.ts'
import type { BrokerConfig } from './broker-config.ts'
import { brokerKeys, type BrokerConfigValues, limitedBrokerKeys } from './keys/broker-keys.ts'
import { brokerConfigSources } from './sources.ts'

const keysByName: ReadonlyMap<string, ConfigKey> = new Map<string, ConfigKey>(Object.entries(brokerKeys))

/** Returns a broker's effective config: the values from its file, overridden by dynamic configs. */
export function brokerValues(image: ConfigurationsImage, broker: BrokerId, config: BrokerConfig): BrokerConfigValues {
  const { dynamic, dynamicDefault } = brokerConfigSources(image, broker, config)
  if (dynamic.size === 0 && dynamicDefault.size === 0) return config.values
  const changed: Record<string, unknown> = {}
  for (const [name, text] of [...dynamicDefault, ...dynamic]) {
    const key = keysByName.get(name)
    const parsed = key?.dynamic === true ? parseConfigValue(key, text) : undefined
    if (parsed?.ok === true) changed[name] = parsed.value
  }
  // The limits may have changed since the value was set, or may differ from the controller's.
  for (const { name, least, most } of limitedBrokerKeys) {
    const value = changed[name]
    if (typeof value === 'number') changed[name] = Math.min(Math.max(value, config.values[least]), config.values[most])
  }
  return { ...config.values, ...changed }
}
