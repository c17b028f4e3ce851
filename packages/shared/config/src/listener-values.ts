import type { BrokerId } from '@gregor/base'
import type { BrokerConfig } from './broker-config.ts'
import type { ConfigKey } from './config-key.ts'
import { parseConfigValue } from './config-value.ts'
import type { ConfigurationsImage } from './configurations-image.ts'
import { allBrokerKeys, type BrokerConfigValues } from './keys/broker-keys.ts'
import { inheritedNames, type ListenerScope, scopedName } from './listener-keys.ts'
import { brokerConfigSources } from './sources.ts'

const scopedKeys: readonly ConfigKey[] = [...allBrokerKeys.values()].filter(({ scope }) => scope !== undefined)

/**
 * Returns the values for a listener or one of its SASL mechanisms. Mechanism settings take precedence over listener
 * settings, which take precedence over broker settings.
 */
export function listenerValues({ values, explicit }: BrokerConfig, scope: ListenerScope): BrokerConfigValues {
  const changed: Record<string, unknown> = {}
  for (const key of scopedKeys) {
    const text = scopedNames(key, scope)
      .map((name) => explicit.get(name))
      .find((value) => value !== undefined)
    const parsed = text === undefined ? undefined : parseConfigValue(key, text)
    if (parsed?.ok === true) changed[key.name] = parsed.value
  }
  return { ...values, ...changed }
}

/**
 * Returns the effective values that are set specifically for a listener, whether they come from the config file or from
 * a dynamic config. A key that is not set for the listener is omitted, even if it is set for the broker.
 */
export function ownListenerValues(
  image: ConfigurationsImage,
  { broker, config, listener }: { readonly broker: BrokerId; readonly config: BrokerConfig; readonly listener: string }
): Partial<BrokerConfigValues> {
  const sources = brokerConfigSources(image, broker, config)
  const own: Record<string, unknown> = {}
  for (const key of scopedKeys) {
    const name = scopedName({ listener }, key.name)
    const changed = key.dynamic === true ? (sources.dynamic.get(name) ?? sources.dynamicDefault.get(name)) : undefined
    const text = changed ?? sources.static.get(name)
    const parsed = text === undefined ? undefined : parseConfigValue(key, text)
    if (parsed?.ok === true) own[key.name] = parsed.value
  }
  return own
}

/** Returns the name that the config file uses for this key, or undefined if the key is unset or empty. */
export function nameInForce({ explicit }: BrokerConfig, scope: ListenerScope, key: string): string | undefined {
  return inheritedNames(scopedName(scope, key)).find((name) => (explicit.get(name) ?? '').trim() !== '')
}

/** Returns the prefixed config names that set a key for this scope only, in order of precedence. */
function scopedNames({ name, scope }: ConfigKey, { listener, mechanism }: ListenerScope): string[] {
  const ofListener = scopedName({ listener }, name)
  if (scope !== 'mechanism' || mechanism === undefined) return [ofListener]
  return [scopedName({ listener, mechanism }, name), ofListener]
}
